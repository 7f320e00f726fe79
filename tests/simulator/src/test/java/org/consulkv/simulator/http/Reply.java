package org.consulkv.simulator.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.ErrorHeaders;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The response to a [Request], or the reason why there is none.
///
/// @param status that of HTTP, [#NOT_SENT] or [#LOST]
/// @param headerLines each with its line end
/// @param body empty for a stream, whose parts come from [HttpCall#read]
public record Reply(int status, String headerLines, Bytes body) {
  /// There was no connection.
  public static final int NOT_SENT = 0;

  /// The connection was closed, or the caller has timed out.
  public static final int LOST = -1;

  private static final int EXCERPT_CHARS = 160;
  private static final ObjectMapper JSON = new ObjectMapper();

  public static Reply none(int status, String reason) {
    return new Reply(status, "", Bytes.utf8(reason));
  }

  public boolean isOk() {
    return status == 200;
  }

  /// Whether a write is known to have had no effect. After any other failure it may have had one,
  /// or may still have one.
  public boolean hadNoEffect() {
    return status == NOT_SENT || header(ErrorHeaders.EFFECT).equals("none");
  }

  /// The value of a header; empty if it is missing.
  public String header(String name) {
    String prefix = name + ": ";
    return headerLines
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst()
        .orElse("");
  }

  /// The header `X-Consul-Index`, which must be present.
  public long index() {
    return Long.parseUnsignedLong(header("X-Consul-Index"));
  }

  public String text() {
    return body.toUtf8();
  }

  public JsonNode json() {
    return json(text());
  }

  /// Parses a body, or an event of a stream.
  public static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (JacksonException e) {
      throw new IllegalStateException("no JSON: " + excerpt(Bytes.utf8(text)), e);
    }
  }

  /// The start of a body on one line, or the length of a binary one.
  static String excerpt(Bytes body) {
    String text = new String(body.shared(), 0, Math.min(body.length(), EXCERPT_CHARS), UTF_8);
    return text.indexOf(0) >= 0 ? "(" + body.length() + " bytes)" : text.replace('\n', ' ');
  }

  @Override
  public String toString() {
    return (status == NOT_SENT ? "not sent:" : status == LOST ? "lost:" : status)
        + " "
        + excerpt(body);
  }
}
