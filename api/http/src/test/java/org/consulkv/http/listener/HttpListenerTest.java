package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.rpc.SocketTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("org.consulkv.rpc.SocketTransport#available")
class HttpListenerTest {
  @Parameter SocketTransport transport = SocketTransport.NIO;

  private final EchoApplication application = new EchoApplication();
  private HttpListener listener = start(200);

  private HttpListener start(int maxConnections) {
    try {
      return HttpListener.start(
          EchoApplication.config(EchoApplication.loopback(), maxConnections),
          application,
          transport,
          null);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void useTheTransport() {
    listener.close();
    listener = start(200);
  }

  @AfterEach
  void close() {
    listener.close();
  }

  private SocketAddress address() {
    return listener.addresses().getFirst();
  }

  private RawClient client() throws IOException {
    return RawClient.to(address());
  }

  @Test
  void neverServesPlainHttpWhereTlsIsExpected() throws IOException {
    ListenerConfig secure = config(List.of(), List.of(EchoApplication.loopback()));
    try (HttpListener withoutCertificates =
            HttpListener.start(secure, application, transport, null);
        RawClient client = RawClient.to(withoutCertificates.addresses().getFirst())) {
      assertThatThrownBy(() -> client.get("/a").answer()).isInstanceOf(IOException.class);
    }
  }

  /// Each round of a busy loop can take half a second.
  @Test
  void aClientBehindManyNewConnectionsWaitsOnlyAFewRoundsOfTheLoop() throws Exception {
    EventLoop loop = listener.loop();
    List<RawClient> clients = new ArrayList<>();
    var rounds = new CompletableFuture<Integer>();
    try {
      Callable<Boolean> connectWhileBusy =
          () -> {
            while (clients.size() < 190) {
              clients.add(client());
            }
            clients.getLast().get("/park");
            countRoundsUntilParked(loop, 0, rounds);
            return true;
          };
      var _ = loop.submit(connectWhileBusy).sync();

      assertThat(rounds.get(20, TimeUnit.SECONDS)).isLessThan(10);
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  /// A scheduled task runs after the next poll.
  private void countRoundsUntilParked(EventLoop loop, int past, CompletableFuture<Integer> rounds) {
    if (application.parked.isEmpty()) {
      var _ =
          loop.schedule(() -> countRoundsUntilParked(loop, past + 1, rounds), 0, TimeUnit.SECONDS);
    } else {
      rounds.complete(past);
    }
  }

  @Test
  void answersManyRequestsOfOneConnection() throws IOException {
    try (RawClient client = client()) {
      assertThat(client.get("/a").answer().text()).isEqualTo("GET /a ");
      Answer second = client.put("/b", "body").answer();
      assertThat(second.text()).isEqualTo("PUT /b body");
      assertThat(second.header("X-Test")).isEqualTo("yes");
      assertThat(second.header("Vary")).isEqualTo("Accept-Encoding");
    }
  }

  @Test
  void answersPipelinedRequestsInOrderEvenIfTheFirstTakesLong() throws Exception {
    try (RawClient client = client()) {
      client.get("/park").put("/b", "hi").get("/c");
      application.parked.take().send(Response.text(200, "at last"));
      assertThat(client.answer().text()).isEqualTo("at last");
      assertThat(client.answer().text()).isEqualTo("PUT /b hi");
      assertThat(client.answer().text()).isEqualTo("GET /c ");
    }
  }

  @Test
  void keepsTheOrderOfThousandsOfPipelinedRequests() throws Exception {
    try (RawClient client = client()) {
      int count = 5000;
      var sender =
          Thread.ofVirtual()
              .start(() -> {
                try {
                  for (int i = 0; i < count; i++) {
                    client.get(i % 50 == 0 ? "/big/" + i : "/" + i);
                  }
                } catch (IOException e) {
                  throw new AssertionError(e);
                }
              });
      for (int i = 0; i < count; i++) {
        Answer answer = client.answer();
        assertThat(answer.bytes()).hasSize(i % 50 == 0 ? 100_000 : answer.bytes().length);
        if (i % 50 != 0) {
          assertThat(answer.text()).isEqualTo("GET /" + i + " ");
        }
      }
      sender.join();
    }
  }

  @Test
  void readsAChunkedBody() throws IOException {
    try (RawClient client = client()) {
      client.send("PUT /c HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n");
      client.send("6;ext=1\r\n world\r\n0\r\nTrailer: x\r\n\r\n");
      assertThat(client.answer().text()).isEqualTo("PUT /c hello world");
      assertThat(client.get("/after").answer().text()).isEqualTo("GET /after ");
    }
  }

  @Test
  void sends100ContinueForAnExpectedBody() throws IOException {
    try (RawClient client = client()) {
      client.send(
          "PUT /e HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo(100);
      assertThat(client.send("abc").answer().text()).isEqualTo("PUT /e abc");
    }
  }

  @Test
  void refusesATooLongBodyInsteadOf100Continue() throws IOException {
    try (RawClient client = client()) {
      client.send(
          "PUT /e HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 100001\r\n\r\n");
      Answer answer = client.answer();
      assertThat(answer.status()).isEqualTo(413);
      assertThat(answer.text()).isEqualTo("too large: 100001");
      assertThat(client.ended()).isTrue();
    }
  }

  @Test
  void keepsTheConnectionAfterATooLongBody() throws IOException {
    try (RawClient client = client()) {
      assertThat(client.put("/l", "x".repeat(100_001)).answer().text())
          .isEqualTo("too large: 100001");
      assertThat(client.get("/next").answer().status()).isEqualTo(200);
    }
  }

  @Test
  void refusesAnEnormousBodyWithoutReadingIt() throws IOException {
    try (RawClient client = client()) {
      client.send("PUT /l HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999\r\n\r\nxxx");
      assertThat(client.answer().text()).isEqualTo("too large: 99999999999");
      assertThat(client.ended()).isTrue();
    }
  }

  @Test
  void compressesLongResponsesIfTheClientAcceptsIt() throws IOException {
    try (RawClient client = client()) {
      client.send("GET /big HTTP/1.1\r\nHost: x\r\nAccept-Encoding: deflate, gzip;q=0.5\r\n\r\n");
      Answer answer = client.answer();
      assertThat(answer.header("Content-Encoding")).isEqualTo("gzip");
      assertThat(new GZIPInputStream(new ByteArrayInputStream(answer.bytes())).readAllBytes())
          .hasSize(100_000);
      client.send("GET /big HTTP/1.1\r\nHost: x\r\nAccept-Encoding: gzip;q=0\r\n\r\n");
      assertThat(client.answer().header("Content-Encoding")).isEmpty();
      client.send("GET /small HTTP/1.1\r\nHost: x\r\nAccept-Encoding: gzip\r\n\r\n");
      assertThat(client.answer().header("Content-Encoding")).isEmpty();
    }
  }

  @Test
  void closesTheConnectionIfTheClientRequestsIt() throws IOException {
    try (RawClient client = client()) {
      client.send("GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
      assertThat(client.answer().header("Connection")).isEqualTo("close");
      assertThat(client.ended()).isTrue();
    }
    try (RawClient client = client()) {
      client.send("GET /a HTTP/1.0\r\n\r\n");
      assertThat(client.answer().text()).isEqualTo("GET /a ");
      assertThat(client.ended()).isTrue();
    }
  }

  @Test
  void answersAClientThatClosedItsHalf() throws IOException {
    try (java.net.Socket socket = new java.net.Socket()) {
      socket.connect(address());
      socket.getOutputStream().write("GET /a HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(ISO_8859_1));
      socket.shutdownOutput();
      assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
          .endsWith("GET /a ");
    }
  }

  @Test
  void notifiesAPendingResponseWhenTheClientDisconnects() throws Exception {
    try (RawClient client = client()) {
      client.get("/park/gone");
      application.parked.take();
    }
    assertThat(application.disconnected.poll(10, TimeUnit.SECONDS)).isEqualTo("GET /park/gone ");
  }

  @Test
  void aWriteWhoseBodyWasFreedDoesNotLookEmpty() throws Exception {
    try (RawClient client = client()) {
      client.put("/park/write", "value");
      Exchange exchange = application.parked.take();

      assertThat(exchange.loop().submit(exchange::bodyLength).get()).isEqualTo(5);
    }
  }

  @Test
  void notifiesAPendingResponseThatIsSetAfterTheClientDisconnected() throws Exception {
    Exchange exchange;
    try (RawClient client = client()) {
      client.get("/park/gone");
      exchange = application.parked.take();
    }
    assertThat(application.disconnected.poll(10, TimeUnit.SECONDS)).isEqualTo("GET /park/gone ");

    exchange.loop().execute(() -> application.park(exchange, "late"));

    assertThat(application.disconnected.poll(10, TimeUnit.SECONDS)).isEqualTo("late");
  }

  private ListenerConfig config(List<ListenAddress> addresses, List<ListenAddress> tlsAddresses) {
    ListenerConfig tcp = EchoApplication.config(EchoApplication.loopback(), 200);
    return new ListenerConfig(
        addresses,
        tlsAddresses,
        tcp.handshakeTimeout(),
        tcp.headerTimeout(),
        tcp.timeouts(),
        tcp.unixSockets(),
        tcp.maxConnectionsPerClient(),
        tcp.maxHeaderBytes(),
        tcp.responseHeaders(),
        tcp.loops(),
        tcp.input(),
        tcp.streams());
  }

  @Test
  void removesItsUnixSocketsWhenItStops(@TempDir Path folder) throws IOException {
    ListenAddress http = new ListenAddress.Unix(folder.resolve("http.sock"));
    ListenAddress https = new ListenAddress.Unix(folder.resolve("https.sock"));
    HttpListener listening =
        HttpListener.start(config(List.of(http), List.of(https)), application, transport, null);
    assertThat(folder.resolve("http.sock")).exists();
    assertThat(folder.resolve("https.sock")).exists();

    listening.close();

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void keepsAFileAtTheAddressOfAUnixSocket(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("data"), "important");
    List<ListenAddress> addresses =
        List.of(EchoApplication.loopback(), new ListenAddress.Unix(file));

    assertThatThrownBy(
            () -> HttpListener.start(config(addresses, List.of()), application, transport, null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the file exists and is not a socket");

    assertThat(file).hasContent("important");
  }

  @Test
  void answersBlockingQueriesAndClosesConnectionsWhenItStops() throws Exception {
    try (RawClient waiting = client();
        RawClient idle = client()) {
      assertThat(idle.get("/a").answer().status()).isEqualTo(200);
      waiting.get("/park");
      application.parked.take();
      listener.stop(Duration.ofSeconds(10));
      Answer answer = waiting.answer();
      assertThat(answer.text()).isEqualTo("hurried");
      assertThat(answer.header("Connection")).isEqualTo("close");
      assertThat(waiting.ended()).isTrue();
      assertThat(idle.ended()).isTrue();
    }
  }

  @Test
  void answersTheNextRequestOfAnIdleConnectionWhileItDrains() throws Exception {
    Thread draining;
    try (RawClient busy = client()) {
      assertThat(busy.get("/a").answer().status()).isEqualTo(200);
      listener.drain(Duration.ZERO);
      draining = Thread.startVirtualThread(() -> listener.drain(Duration.ofMinutes(5)));

      Answer last = busy.get("/b").answer();
      assertThat(last.status()).isEqualTo(200);
      assertThat(last.header("Connection")).isEqualTo("close");
    }
    assertThat(draining.join(Duration.ofSeconds(20))).as("ends with the last connection").isTrue();
  }

  @Test
  void refusesMoreConnectionsOfOneClientThanAllowed() throws IOException {
    listener.close();
    listener = start(2);
    try (RawClient first = client();
        RawClient second = client()) {
      assertThat(first.get("/1").answer().status()).isEqualTo(200);
      assertThat(second.get("/2").answer().status()).isEqualTo(200);
      try (RawClient third = client()) {
        assertThat(third.answer().status()).isEqualTo(429);
        assertThat(third.ended()).isTrue();
      }
      assertThat(first.get("/1").answer().status()).isEqualTo(200);
      listener.connectionsPerClient(3);
      try (RawClient third = client()) {
        assertThat(third.get("/3").answer().status()).isEqualTo(200);
      }
    }
  }

  @Test
  void keepsOnlySomeRefusedConnectionsOpen() throws IOException {
    listener.close();
    listener = start(1);
    try (RawClient admitted = client()) {
      assertThat(admitted.get("/1").answer().status()).isEqualTo(200);
      int open = 0;
      while (open < 5000 && staysOpenAfterRefusal()) {
        open++;
      }
      assertThat(open).isBetween(HttpLimits.MAX_LINGERING_REFUSALS, 4999);
    }
  }

  /// A closed socket answers the first write with a reset, so the second one fails.
  private boolean staysOpenAfterRefusal() throws IOException {
    try (RawClient refused = client()) {
      assertThat(refused.answer().status()).isEqualTo(429);
      assertThat(refused.ended()).isTrue();
      try {
        refused.send("a").send("b");
        return true;
      } catch (SocketException reset) {
        return false;
      }
    }
  }
}
