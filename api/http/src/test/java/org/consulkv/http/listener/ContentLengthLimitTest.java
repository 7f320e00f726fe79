package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ContentLengthLimitTest {
  private static final String TOO_LONG = "0,".repeat(HttpLimits.CONTENT_LENGTH_CHARS / 2) + "0";

  @AutoClose private final HttpListener listener;

  ContentLengthLimitTest() throws IOException {
    listener =
        HttpListener.start(
            EchoApplication.config(EchoApplication.loopback(), 200), new EchoApplication(), null);
  }

  @Test
  void refusesALongListInHttp1() throws IOException {
    String request = "PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: %s\r\n\r\n";
    try (RawClient client = RawClient.to(listener.addresses().getFirst())) {
      assertThat(client.send(request.formatted("0,0")).answer().status()).isEqualTo(200);
      assertThat(client.send(request.formatted(TOO_LONG)).answer().status()).isEqualTo(400);
    }
  }

  @Test
  void resetsOnlyTheStreamWithALongListInHttp2() throws IOException {
    try (var client = new RawHttp2Client(listener.addresses().getFirst(), 65_535)) {
      assertThat(client.request("PUT", "/a", true, "content-length", TOO_LONG).awaitReset())
          .isEqualTo(Http2Error.PROTOCOL_ERROR.code());
      assertThat(client.request("PUT", "/a", true, "content-length", "0,0").status())
          .isEqualTo(200);
    }
  }
}
