package org.consulkv.checks.probe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.result.OutputBuffer;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpResponseParserTest {
  private final HttpResponseParser parser = new HttpResponseParser(false, new OutputBuffer(4096));

  private boolean read(String text) {
    return parser.read(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "HTTP/1.1 200 OK~Content-Length: 2~~hi|true|hi",
        "HTTP/1.1 200 OK~Content-Length: 9~~hi|false|hi",
        "HTTP/1.1 200 OK~~hi|false|hi",
        "HTTP/1.1 200~~hi|false|hi",
        "HTTP/1.0 200 OK~a b : c~ folded~: no name~~hi|false|hi",
        "HTTP/1.1 200 OK~Content-Length: 2~Content-Length: 2~~hi|true|hi",
        "HTTP/1.1 200 OK~Transfer-Encoding: chunked~Content-Length: 99~~2~hi~1;x=y~!~0~~|true|hi!",
        "HTTP/1.1 200 OK~Content-Length: 1~Transfer-Encoding: chunked~~2~hi~0~~|true|hi",
        "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2~hi~what~more|true|hi",
        "HTTP/1.1 100 Continue~~HTTP/1.1 200 OK~Content-Length: 2~~hi|true|hi",
      })
  void readsTheBodyUntilTheFirstError(String lines, boolean complete, String body) {
    for (String end : new String[] {"\r\n", "\n"}) {
      HttpResponseParser one = new HttpResponseParser(false, new OutputBuffer(4096));
      String text = lines.replace("~", end);
      assertThat(one.read(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8))).isEqualTo(complete);
      assertThat(one.status().orElseThrow().code()).isEqualTo(200);
      assertThat(one.body()).isEqualTo(body);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"204 No Content", "304 Not Modified", "101 Switching Protocols"})
  void expectsNoBodyForStatusesWithoutOne(String status) {
    assertThat(read("HTTP/1.1 " + status + "\r\n\r\n")).isTrue();
    assertThat(parser.status().orElseThrow().text()).isEqualTo(status);
  }

  @Test
  void keepsLittleOfALongStatusAndLocation() {
    String filler = "x".repeat(60_000);
    read("HTTP/1.1 302 " + filler + "\r\nLocation: /" + filler + "\r\n\r\n");
    assertThat(parser.status().orElseThrow().text()).startsWith("302 x").hasSizeLessThan(300);
    assertThat(parser.location().orElseThrow()).hasSizeLessThan(8192);
  }

  @Test
  void skipsHeadersOfAnyLength() {
    assertThat(read("HTTP/1.1 302 Found\r\nX: " + "x".repeat(300_000) + "\r\nLocation: /ü\r\n"))
        .isFalse();
    assertThat(parser.location()).contains("/ü");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SSH-2.0-OpenSSH_9.6", "HTTP/1.1 OK", "HTTP/1.1 20 OK", "200 OK", ""})
  void rejectsAMalformedStatusLine(String line) {
    assertThatExceptionOfType(ProbeException.class)
        .isThrownBy(() -> read(line + "\r\n"))
        .withMessage("malformed HTTP response \"" + line + "\"");
  }

  @SeededTest
  void readsTheSameResponseInPartsOfAnySize(Gen gen) {
    String lines = "HTTP/1.1 200 Fine~X: y^Transfer-Encoding: chunked~~5~hello~2;e~, ~5^world^0~";
    String text = lines.replace("~", "\r\n").replace('^', '\n');
    boolean complete = false;
    for (int at = 0; at < text.length(); ) {
      int end = Math.min(text.length(), at + 1 + gen.below(gen.size()));
      complete = read(text.substring(at, end));
      at = end;
    }
    assertThat(complete).isTrue();
    assertThat(parser.status().orElseThrow().text()).isEqualTo("200 Fine");
    assertThat(parser.body()).isEqualTo("hello, world");
  }

  /// A probe that times out is evaluated by this status.
  @Test
  void hasNoStatusBeforeTheEndOfTheFinalHeaders() {
    for (char next : "HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 200 OK\r\nX: y\r\n\r\n".toCharArray()) {
      assertThat(parser.status()).isEmpty();
      read(String.valueOf(next));
    }
    assertThat(parser.status()).isPresent();
  }
}
