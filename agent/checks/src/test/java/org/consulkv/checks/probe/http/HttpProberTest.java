package org.consulkv.checks.probe.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.BodySample;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Probes of servers that send exactly the given bytes.
class HttpProberTest {
  private final SingleProbe probes = new SingleProbe();
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private final BlockingQueue<Socket> connections = new LinkedBlockingQueue<>();
  private final ServerSocket server = listen();

  private static ServerSocket listen() {
    try {
      return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new IllegalStateException("cannot listen", e);
    }
  }

  /// Accepts one connection for each response.
  private String serve(boolean close, String... responses) {
    Thread.startVirtualThread(() -> {
      try {
        for (String response : responses) {
          Socket socket = server.accept();
          connections.add(socket);
          requests.add(head(socket.getInputStream()));
          OutputStream out = socket.getOutputStream();
          out.write(response.getBytes(StandardCharsets.UTF_8));
          out.flush();
          if (close) {
            socket.close();
          }
        }
      } catch (IOException e) {
        requests.add("failed: " + e.getMessage());
      }
    });
    return "http://127.0.0.1:" + server.getLocalPort();
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("the request was cut off");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  @AfterEach
  void stop() throws IOException {
    probes.close();
    server.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }

  private CheckResult get(String url) {
    return probes.result(new CheckDefinitionBuilder().http(url).build());
  }

  private String request() throws InterruptedException {
    return String.valueOf(requests.poll(30, TimeUnit.SECONDS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 200 OK\r\n\r\n",
        "HTTP/1.1 404 Not Found\r\n\r\nNo page /ready?full=1&amp;api_key=secret",
        "HTTP/1.1 302 Found\r\nLocation: http://a b/?next=secret\r\n\r\n",
        "no HTTP"
      })
  void sendsTheCredentialsOfItsUrlButKeepsThemOutOfTheOutput(String response)
      throws InterruptedException {
    String origin = serve(true, response);

    CheckResult result = get(origin.replace("//", "//secret@") + "/ready?full=1&api_key=secret");

    assertThat(request()).startsWith("GET /ready?full=1&api_key=secret ");
    assertThat(result.output()).contains(origin + "/ready?...").doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "api_key=0123456789abcdef, Unauthorized, unknown key 0123456789abcdef",
    "0123456789abcdef, Unauthorized, no page /ready?0123456789abcdef",
    "api_key=abcdef, No page /ready?api_key=abcdef, sorry"
  })
  void keepsAKeyThatTheResponseQuotesOutOfTheOutput(String query, String reason, String body) {
    String origin = serve(true, "HTTP/1.1 401 " + reason + "\r\n\r\n" + body + " for payments");

    CheckResult result = get(origin + "/ready?" + query + "&service=payments");

    assertThat(result.output()).endsWith(" for payments").doesNotContain("abcdef");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://a b/?key=a \"secret", "ftp://me:secret@h", "h:80/#secret"})
  void keepsTheCredentialsOfAMalformedUrlOutOfTheOutput(String url) {
    assertThat(get(url).output()).startsWith("Get ").doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "200 OK~Content-Length: 100~~short|CRITICAL|200 OK (body is incomplete) Output: short",
        "200 OK~Content-Length: 100~~|CRITICAL|(body is incomplete)",
        "429 Busy~Content-Length: 100~~short|CRITICAL|(body is incomplete)",
        "200 OK~Transfer-Encoding: chunked~~5~sh|CRITICAL|(body is incomplete)",
        "200 OK~Transfer-Encoding: chunked~~2~up~|CRITICAL|(body is incomplete)",
        "200 OK~Transfer-Encoding: chunked~~2~up~x~|CRITICAL|(body is incomplete)",
        "200 OK~Content-Length: 100~Transfer-Encoding: chunked~~5~short~0~~|PASSING|Output: short",
        "200 OK~Content-Length: 999999~~FILL|PASSING|200 OK Output",
        "204 No Content~Content-Length: 100~~|PASSING|204",
        "200 OK~~short|PASSING|200 OK Output: short",
      })
  void isCriticalIfTheStartOfTheBodyIsIncomplete(
      String response, CheckStatus status, String output) {
    String body = response.replace("~", "\n").replace("FILL", "x".repeat(BodySample.LIMIT_BYTES));
    CheckResult result = get(serve(true, "HTTP/1.1 " + body));
    assertThat(result.status()).isEqualTo(status);
    assertThat(result.output()).contains(output);
  }

  @Test
  void isCriticalWithoutAStatusLine() {
    String url = serve(true, "", "SSH-2.0\r\n");
    assertThat(get(url)).isEqualTo(CheckResult.critical("Get \"" + url + "\": EOF"));
    assertThat(get(url))
        .isEqualTo(
            CheckResult.critical("Get \"" + url + "\": malformed HTTP response \"SSH-2.0\""));
  }

  @ParameterizedTest
  @CsvSource({
    "Content-Length: 9~~half, CRITICAL",
    "Transfer-Encoding: chunked~~4~half~, CRITICAL",
    "~half, PASSING"
  })
  void isCriticalIfABodyHangsBeforeItsAnnouncedEnd(String response, CheckStatus status) {
    String url = serve(false, "HTTP/1.1 200 OK\n" + response.replace("~", "\n"));
    CheckDefinition check = new CheckDefinitionBuilder().http(url).build();
    Prober prober = probes.prober(check);
    CompletableFuture<CheckResult> result = new CompletableFuture<>();
    Prober.Running running = prober.start(result::complete);
    CheckResult nothing = prober.timedOut(Duration.ofSeconds(1));

    Await.until(
        Duration.ofSeconds(20),
        () -> running.timedOut(nothing).output().endsWith("half"),
        () -> "half a body: " + running.timedOut(nothing));
    assertThat(running.timedOut(nothing).status()).isEqualTo(status);
    assertThat(result).isNotDone();
    running.cancel();
  }

  @ParameterizedTest
  @CsvSource({"401,PASSING", "302,PASSING", "200,CRITICAL", "429,CRITICAL"})
  void passesOnlyWithAnExpectedCodeAndDoesNotFollowIt(int code, CheckStatus status) {
    String url = serve(true, "HTTP/1.1 " + code + " X\nLocation: http://127.0.0.1:1/\n\n");
    CheckResult result =
        probes.result(
            new CheckDefinitionBuilder().http(url).expectStatus(List.of(302, 401)).build());
    assertThat(result.status()).isEqualTo(status);
    assertThat(result.output().contains("(expected status 302, 401)"))
        .isEqualTo(status == CheckStatus.CRITICAL);
  }

  /// `~` is the end of a line, and `FILL` is as long as the limit.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "200 OK~~all up|u.$|down|PASSING|200 OK Output: all up",
        "200 OK~~größe|^gr..e$|''|PASSING|größe",
        "200 OK~Transfer-Encoding: chunked~~1~u~1~p~0~~|up|down|PASSING|Output: up",
        "200 OK~~up ~down|up|down|CRITICAL|(body matches `down`)",
        "200 OK~~starting|up|''|CRITICAL|(body does not match `up`)",
        "204 No Content~~|up|''|CRITICAL|(body does not match `up`)",
        "204 No Content~~|''|down|PASSING|204",
        "500 Error~~up|up|''|CRITICAL|500 Error Output: up",
        "429 Busy~~down|''|down|WARNING|429 Busy Output: down",
        "200 OK~~FILL|''|down|PASSING|200 OK Output",
        "200 OK~~upFILL|up|''|PASSING|200 OK Output",
        "200 OK~~FILLup|up|''|CRITICAL|(body is longer than 256 KiB, and does not match `up`)",
        "200 OK~~FILLdown|''|down|CRITICAL|(body is longer than 256 KiB, and may match `down`)",
        "200 OK~Content-Length: 9~~up|up|''|CRITICAL|(body is incomplete)",
        "200 OK~Content-Length: 9~~up|''|down|CRITICAL|(body is incomplete)",
        "200 OK~Transfer-Encoding: chunked~~2~up~|''|down|CRITICAL|(body is incomplete",
        "200 OK~Transfer-Encoding: chunked~~2~up~x~|''|down|CRITICAL|(body is incomplete",
        "200 OK~X: y|''|down|CRITICAL|unexpected EOF",
        "200 OK~Content-Encoding: gzip~~xyz|''|down|CRITICAL|(body is compressed",
      })
  void searchesTheBody(
      String response, String expect, String reject, CheckStatus status, String output) {
    String url =
        serve(
            true,
            "HTTP/1.1 "
                + response.replace("~", "\n").replace("FILL", "x".repeat(BodySample.LIMIT_BYTES)));
    CheckResult result =
        probes.result(
            new CheckDefinitionBuilder().http(url).expectBody(expect).rejectBody(reject).build());
    assertThat(result.output()).contains(output);
    assertThat(result.status()).isEqualTo(status);
  }

  @Test
  void searchesOnlyTheBodyOfTheLastRedirect() {
    String url = serve(true, "HTTP/1.1 302 Found\nLocation: /b\n\ndown", "HTTP/1.1 200 OK\n\nup");
    CheckDefinition check = new CheckDefinitionBuilder().http(url).rejectBody("down").build();
    assertThat(probes.result(check).status()).isEqualTo(CheckStatus.PASSING);
  }

  @Test
  void returnsTheMemoryOfEachBody() {
    String response = "HTTP/1.1 200 OK\n\ndown" + "x".repeat(BodySample.LIMIT_BYTES - 4);
    int count = 70; // more than fit into the shared memory
    String url = serve(true, Collections.nCopies(count, response).toArray(String[]::new));
    Prober prober =
        probes.prober(
            new CheckDefinitionBuilder().http(url).expectBody("^down").rejectBody("up").build());
    for (int i = 0; i < count; i++) {
      assertThat(SingleProbe.result(prober).status()).isEqualTo(CheckStatus.PASSING);
    }
  }

  @Test
  void failsIfABodyWithAPatternTimesOut() {
    String url = serve(false, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf");
    Prober prober =
        probes.prober(new CheckDefinitionBuilder().http(url).rejectBody("down").build());
    Prober.Running running = prober.start(_ -> {});
    CheckResult nothing = prober.timedOut(Duration.ofSeconds(1));
    Await.until(
        Duration.ofSeconds(20),
        () -> running.timedOut(nothing).output().endsWith("half"),
        () -> "half a body");
    assertThat(running.timedOut(nothing).status()).isEqualTo(CheckStatus.CRITICAL);
    running.cancel();
  }

  @Test
  void escapesPathsAndSendsQueriesUnchanged() throws InterruptedException {
    String ok = "HTTP/1.1 200 OK\r\n\r\n";
    String url = serve(true, ok, ok, "HTTP/1.1 302 Found\r\nLocation: /c d \r\n\r\n", ok);
    assertThat(get(url + "/a b").status()).isEqualTo(CheckStatus.PASSING);
    assertThat(request()).startsWith("GET /a%20b HTTP/1.1\r\n");
    assertThat(get(url + "/?q=up{job=\"x\"}").status()).isEqualTo(CheckStatus.PASSING);
    assertThat(request()).startsWith("GET /?q=up{job=\"x\"} HTTP/1.1\r\n");
    assertThat(get(url).status()).isEqualTo(CheckStatus.PASSING);
    assertThat(request()).startsWith("GET / HTTP/1.1\r\n");
    assertThat(request()).startsWith("GET /c%20d HTTP/1.1\r\n");
  }

  @ParameterizedTest
  @CsvSource({"POST,true", "PUT,true", "PATCH,true", "GET,false", "DELETE,false"})
  void sendsAContentLengthForMethodsWithABody(String method, boolean announced)
      throws InterruptedException {
    String url = serve(true, "HTTP/1.1 200 OK\r\n\r\n");
    probes.result(new CheckDefinitionBuilder().http(url).method(method).build());
    assertThat(request().contains("\r\nContent-Length: 0\r\n")).isEqualTo(announced);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "HTTP/1.1 200 OK|unexpected EOF",
        "HTTP/1.1 200 OK~|unexpected EOF",
        "HTTP/1.1 200 OK~X: y~|unexpected EOF",
        "HTTP/1.1 429 Busy~X|unexpected EOF",
        "HTTP/1.1 100 Continue~~|unexpected EOF",
        "HTTP/1.1 103 Hints~~HTTP/1.1 200 OK~|unexpected EOF",
        "HTTP/1.1 302 Found~Location: /b~|unexpected EOF",
        "HTTP/1.1 200 OK~no colon~~|malformed MIME header line",
        "HTTP/1.1 200 OK~ a: b~~|malformed MIME header initial line",
        "HTTP/1.1 200 OK~Transfer-Encoding: foo~~x|unsupported transfer encoding",
        "HTTP/1.1 200 OK~Transfer-Encoding: gzip, chunked~~0~~|unsupported transfer encoding",
        "HTTP/1.1 200 OK~Content-Length: x~~|bad Content-Length",
        "HTTP/1.1 200 OK~Content-Length: 1~Content-Length: 2~~ab|multiple Content-Length",
      })
  void isCriticalIfTheHeadersAreIncompleteOrMalformed(String response, String reason) {
    CheckResult result = get(serve(true, response.replace("~", "\r\n")));
    assertThat(result.status()).isEqualTo(CheckStatus.CRITICAL);
    assertThat(result.output()).contains(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "[::]", "[::ffff:0.0.0.0]", ""})
  void reachesAnIpv4ServiceAtTheUnspecifiedAddress(String host) throws InterruptedException {
    String url = serve(true, "HTTP/1.1 200 OK\r\n\r\n").replace("127.0.0.1", host);
    String address = host + ":" + server.getLocalPort();
    assertThat(get(url).status()).isEqualTo(CheckStatus.PASSING);
    assertThat(request()).contains("\r\nHost: " + address + "\r\n");
    assertThat(probes.result(new CheckDefinitionBuilder().tcp(address).build()).status())
        .isEqualTo(CheckStatus.PASSING);
  }

  @Test
  void writesHeaderNamesInTheirUsualCase() throws InterruptedException {
    get(serve(true, "HTTP/1.1 200 OK\r\n\r\n").replace("//", "//u:p@"));
    assertThat(request().lines())
        .containsExactly(
            "GET / HTTP/1.1",
            "Host: 127.0.0.1:" + server.getLocalPort(),
            "User-Agent: Consul Health Check",
            "Accept: text/plain, text/*, */*",
            "Authorization: Basic dTpw",
            "Connection: close",
            "");
  }

  @Test
  void trimsTheValuesOfHeaders() throws InterruptedException {
    Map<String, List<String>> headers = Map.of("A", List.of(" b c\t", "d\n"), "E", List.of(" "));
    String url = serve(true, "HTTP/1.1 200 OK\r\n\r\n");
    CheckResult result =
        probes.result(new CheckDefinitionBuilder().http(url).header(headers).build());
    assertThat(result.status()).isEqualTo(CheckStatus.PASSING);
    assertThat(request().lines()).contains("A: b c", "A: d", "E: ");
  }

  @Test
  void sendsConfiguredHeadersAsWrittenInPlaceOfItsOwn() throws InterruptedException {
    Map<String, List<String>> headers =
        Map.of(
            "host", List.of("a.example", "b.example"),
            "user-agent", List.of("mine"),
            "Accept", List.of(),
            "x-KEY", List.of("1", "2"),
            "Connection", List.of("Upgrade"),
            "Content-Length", List.of("5"));
    String url = serve(true, "HTTP/1.1 200 OK\r\n\r\n");
    probes.result(new CheckDefinitionBuilder().http(url).header(headers).build());
    assertThat(request().lines())
        .startsWith("GET / HTTP/1.1", "Host: a.example")
        .containsOnlyOnce("user-agent: mine", "x-KEY: 1", "x-KEY: 2", "Connection: Upgrade")
        .contains("Accept: text/plain, text/*, */*", "Connection: close")
        .hasSize(9);
  }
}
