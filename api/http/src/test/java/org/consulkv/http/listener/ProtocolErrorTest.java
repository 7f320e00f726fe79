package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtocolErrorTest {
  private final EchoApplication application = new EchoApplication();
  private final HttpListener listener = start();

  private HttpListener start() {
    try {
      return HttpListener.start(
          EchoApplication.config(EchoApplication.loopback(), 200), application, null);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void close() {
    listener.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\0\1\2\3\r\n\r\n",
        "GET\r\n\r\n",
        "GET /\r\n\r\n",
        "GET / HTTP/x\r\nHost: x\r\n\r\n",
        "GET / HTTP/1.1\r\nHost x\r\n\r\n",
        "GET / HTTP/1.1\r\nHost: x\r\n: empty\r\n\r\n",
        "GET / HTTP/1.1\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: abc\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
      })
  void closesOnlyTheConnectionOfAMalformedRequest(String request) throws IOException {
    try (RawClient good = RawClient.to(listener.addresses().getFirst());
        RawClient bad = RawClient.to(listener.addresses().getFirst())) {
      assertThat(good.get("/a").answer().status()).isEqualTo(200);
      Answer answer = bad.send(request).answer();
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.text()).startsWith("400 Bad Request");
      assertThat(bad.ended()).isTrue();
      assertThat(good.get("/b").answer().status()).isEqualTo(200);
    }
  }

  @Test
  void answersTheRequestsBeforeAMalformedOne() throws IOException {
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      client.send("GET /good HTTP/1.1\r\nHost: x\r\n\r\nBAD\r\n\r\n");
      assertThat(client.answer().text()).isEqualTo("GET /good ");
      assertThat(client.answer().status()).isEqualTo(400);
      assertThat(client.ended()).isTrue();
    }
  }

  @Test
  void returns431ForTooManyHeaders() throws IOException {
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      client.send("GET / HTTP/1.1\r\nHost: x\r\nBig: " + "x".repeat(20_000) + "\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo(431);
    }
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      client.send("GET /" + "x".repeat(20_000) + " HTTP/1.1\r\nHost: x\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo(431);
    }
  }

  @Test
  void returns505ForAnUnknownVersion() throws IOException {
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      client.send("GET / HTTP/3.0\r\nHost: x\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo(505);
    }
  }
}
