package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StrictRequestDecoderTest {
  private static final String HOST = "\r\nHost: x\r\n\r\n";

  private final AtomicInteger handled = new AtomicInteger();
  private final HttpListener listener = start();

  private HttpListener start() {
    RequestHandlers counting =
        (head, client) ->
            new RequestHandler() {
              @Override
              public long bodyLimit() {
                return 0;
              }

              @Override
              public void handle(Exchange exchange) {
                handled.incrementAndGet();
                exchange.send(Response.of(200));
              }
            };
    try {
      return HttpListener.start(
          EchoApplication.config(EchoApplication.loopback(), 200), counting, null);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterAll
  void close() {
    listener.close();
  }

  static List<String> malformedHeads() {
    List<String> heads = new ArrayList<>();
    for (int c : IntStream.concat(IntStream.range(0, ' '), IntStream.of(0x7f)).toArray()) {
      if (c == '\n') {
        continue; // ends the line
      }
      String control = Character.toString(c);
      heads.add("DELETE /a?recurse&x=" + control + "y HTTP/1.1" + HOST);
      heads.add("DELETE /a" + control + "b?recurse HTTP/1.1" + HOST);
      heads.add("DELETE" + control + "/a?recurse HTTP/1.1" + HOST);
      heads.add("DELETE /a?recurse" + control + "HTTP/1.1" + HOST);
      if (c != '\r') {
        heads.add(control + "DELETE /a?recurse HTTP/1.1" + HOST);
      }
      if (c != '\t' && c != '\r') {
        heads.add("DELETE /a HTTP/1.1\r\nX: a" + control + "b" + HOST);
      }
    }
    Stream.of(
            " DELETE /a HTTP/1.1\r\nHost: x",
            "DELETE  /a HTTP/1.1\r\nHost: x",
            "DELETE /a  HTTP/1.1\r\nHost: x",
            "DELETE /a b HTTP/1.1\r\nHost: x",
            "DELETE /a HTTP/1.1\r\nHost: x\r\nHost: y",
            "DELETE /a HTTP/1.1\r\nHost: x\r\nHost: x",
            "DELETE /a HTTP/1.1\r\nHost: x\r\nhost: y",
            "DELETE /a HTTP/1.0\r\nHost: x\r\nHost: y",
            "DELETE /a HTTP/1.1\r\nHost: x y",
            "DELETE /a HTTP/1.1\r\nHost: x/y",
            "DELETE /a HTTP/1.1\r\nHost: x\r\nA B: c",
            "DELETE /a HTTP/1.1\r\nHost: x\r\nA : c")
        .forEach(head -> heads.add(head + "\r\n\r\n"));
    return heads;
  }

  @ParameterizedTest
  @MethodSource("malformedHeads")
  void refusesAMalformedHeadBeforeCallingTheHandler(String head) throws IOException {
    int before = handled.get();
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      RawClient.Answer answer = client.send(head).answer();
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.text()).startsWith("400 Bad Request");
      assertThat(client.ended()).isTrue();
    }
    assertThat(handled.get()).as("handled requests").isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Transfer-Encoding: gzip",
        "Transfer-Encoding: xchunked",
        "Transfer-Encoding: chunked, gzip",
        "Transfer-Encoding: chunked\r\nTransfer-Encoding: gzip",
        "Content-Length: +5",
        "Content-Length: 0x5",
        "Content-Length: 5 5",
        "Content-Length: 5, 6",
        "Content-Length: 5\r\nContent-Length: 6",
        "Content-Length: 99999999999999999999",
      })
  void refusesABodyWhoseLengthIsUnclear(String header) throws IOException {
    int before = handled.get();
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      String head = "PUT /a HTTP/1.1\r\nHost: x\r\n" + header + "\r\n\r\n";
      assertThat(client.send(head + "5\r\nhello\r\n0\r\n\r\n").answer().status()).isEqualTo(400);
    }
    assertThat(handled.get()).as("handled requests").isEqualTo(before);
  }

  @Test
  void acceptsWhatClientsSend() throws IOException {
    int before = handled.get();
    List<String> heads =
        List.of(
            "GET /a?b=c%00%7F HTTP/1.1\r\nHost: [::1]:8500\r\n\r\n",
            "\r\nGET /\u00e9?b=\u00ff HTTP/1.1\r\nHost: a-b.c_d:1\r\nX: a\tb\r\n\r\n",
            "PUT / HTTP/1.1\r\nHost:\r\nContent-Length: 1\r\n\r\nx",
            "\r\n\r\nGET / HTTP/1.1\r\nHost: x\r\n\r\n",
            "GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      client.send(String.join("", heads)); // in one piece
      for (String head : heads) {
        assertThat(client.answer().status()).as(head).isEqualTo(200);
      }
      for (String head : heads) {
        for (int i = 0; i < head.length(); i++) {
          client.send(head.substring(i, i + 1));
        }
        assertThat(client.answer().status()).as(head).isEqualTo(200);
      }
    }
    assertThat(handled.get()).as("handled requests").isEqualTo(before + 2 * heads.size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /a HTTP/1.0\n\n",
        "GET /a HTTP/1.1\nHost: x\n\n",
        "GET /a HTTP/1.2\r\nHost: x\r\n\r\n",
        "GET /a HTTP/1.1\r\nHost: x\r\nExpect:\r\n\r\n",
        "GET /a HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n",
      })
  void acceptsWhatTheServerOfGoAccepts(String head) throws IOException {
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      assertThat(client.send(head).answer().status()).isEqualTo(200);
    }
  }

  @Test
  void answersOptionsForTheWholeServerItself() throws IOException {
    int before = handled.get();
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      assertThat(client.send("OPTIONS * HTTP/1.0\r\n\r\n").answer().status()).isEqualTo(200);
    }
    assertThat(handled).hasValue(before);
  }

  @Test
  void refusesDifferentLengthsAlsoInHttp10() throws IOException {
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      String request = "PUT /a HTTP/1.0\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab";
      assertThat(client.send(request).answer().status()).isEqualTo(400);
    }
  }

  /// Proxies disagree on where such a chunk ends.
  @ParameterizedTest
  @ValueSource(strings = {"1\na\r\n", "1;x\na\r\n", "1\r\na\n", "1\r\nabc\r\n"})
  void refusesChunksWhoseLinesDoNotEndProperly(String chunk) throws IOException {
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      String request = "PUT /a HTTP/1.1\r\nTransfer-Encoding: chunked" + HOST + chunk + "0\r\n\r\n";
      assertThat(client.send(request).answer().status()).isEqualTo(400);
    }
  }
}
