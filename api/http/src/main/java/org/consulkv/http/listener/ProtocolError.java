package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import org.consulkv.server.engine.error.ErrorKind;

/// Responses to requests that no handler sees. The connection, or the stream of HTTP/2, is closed
/// after each.
enum ProtocolError implements RequestHandler {
  /// `OPTIONS *` names no resource, and serves as a ping (RFC 9110, section 9.3.7).
  NO_RESOURCE(200, ""),
  BAD_REQUEST(400, "400 Bad Request"),
  MISSING_HOST(400, "400 Bad Request: missing required Host header"),
  MALFORMED_HOST(400, "400 Bad Request: malformed Host header"),
  TOO_MANY_HOSTS(400, "400 Bad Request: too many Host headers"),
  EXPECTATION_FAILED(417, ""),
  HEADERS_TOO_LARGE(
      431,
      "431 Request Header Fields Too Large: more than "
          + HttpLimits.HEADER_FIELDS
          + " fields, or more bytes than"
          + " http_config.max_header_bytes"),
  UNSUPPORTED_VERSION(505, "505 HTTP Version Not Supported: unsupported protocol version"),
  TOO_MANY_STREAMS(
      429,
      "Your IP has too many concurrent requests: HTTP/2 streams count towards"
          + " limits.http_max_conns_per_client if their token has no permissions, or if the memory"
          + " for streams is used up");

  /// The response to a client with too many connections, sent before it makes a request.
  static final byte[] TOO_MANY_CONNECTIONS = tooManyConnections();

  private final int status;
  private final String message;

  ProtocolError(int status, String message) {
    this.status = status;
    this.message = message;
  }

  /// The response to a request whose head could not be decoded.
  static ProtocolError unreadable(Throwable cause) {
    return cause instanceof TooLongHttpHeaderException || cause instanceof TooLongHttpLineException
        ? HEADERS_TOO_LARGE
        : BAD_REQUEST;
  }

  static boolean versionKnown(HttpRequest request) {
    HttpVersion version = request.protocolVersion();
    return version.protocolName().equals("HTTP") && version.majorVersion() == 1;
  }

  @Override
  public long bodyLimit() {
    return 0;
  }

  @Override
  public void handle(Exchange exchange) {
    Response reply = message.isEmpty() ? Response.of(status) : Response.text(status, message);
    if (this == TOO_MANY_STREAMS) {
      reply.errorKind(ErrorKind.TOO_MANY_CONNECTIONS);
    }
    exchange.send(reply.bare().close());
  }

  private static byte[] tooManyConnections() {
    String body =
        "Your IP is issuing too many concurrent connections, please rate limit your calls\n";
    String head =
        "HTTP/1.1 429 Too Many Requests\r\nContent-Type: text/plain\r\nContent-Length: "
            + body.length()
            + "\r\n"
            + ErrorHeaders.lines(ErrorKind.TOO_MANY_CONNECTIONS, ErrorHeaders.Effect.NONE)
            + "Connection: close\r\n\r\n";
    return (head + body).getBytes(ISO_8859_1);
  }
}
