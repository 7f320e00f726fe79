package org.consulkv.protocol.socket;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.net.Ascii;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// Reads the head of an HTTP/1 response, and finds the end of its body.
///
/// Threading: confined to one thread.
public final class ResponseReader {
  private static final int MAX_HEADERS = 256;

  /// A greater `Content-Length` is not trusted with an allocation before its bytes arrive.
  private static final int TRUSTED_BYTES = 4 << 20;

  private final Connection connection;
  private final Request request;
  private final List<String> headers = new ArrayList<>(16);
  private final Body body;
  private String statusLine = "";
  private int status = 100;

  /// The `Content-Length`, or [Body#UNTIL_END]; -1 for chunks.
  private final long length;

  ResponseReader(Connection connection, Request request) throws IOException {
    this.connection = connection;
    this.request = request;
    LineReader in = connection.reader;
    while (status < 200) {
      statusLine = in.line();
      status = status(statusLine);
      headers.clear();
      for (String line = in.line(); !line.isEmpty(); line = in.line()) {
        headers.add(line);
        if (headers.size() > MAX_HEADERS) {
          throw new IOException("malformed HTTP response: too many headers");
        }
      }
    }
    length = length();
    body = new Body(in, length < 0, Math.max(0, length));
  }

  public int status() {
    return status;
  }

  /// Whether the body has arrived with the head, so that [#whole] does not wait.
  public boolean isComplete() {
    return length == connection.reader.buffered();
  }

  /// Returns a response that reads its body from the connection, and closes that.
  public Response streaming() {
    return new Response(request, connection, status, headers, body);
  }

  /// Reads the body, and returns a response that needs the connection no longer.
  public Response whole() throws IOException {
    if (length < 0 || length > TRUSTED_BYTES) {
      return new Response(request, status, headers, body.readAllBytes());
    }
    byte[] bytes = new byte[(int) length];
    body.readNBytes(bytes, 0, bytes.length);
    return new Response(request, status, headers, bytes);
  }

  /// Whether the connection may carry a further request after [#whole].
  public boolean allowsAnother() {
    return statusLine.startsWith("HTTP/1.1 ")
        && length != Body.UNTIL_END
        && connection.reader.buffered() == 0
        && !Ascii.lower(Response.header(headers, "Connection")).contains("close");
  }

  /// For how long the peer keeps an idle connection, if it says so in the header `Keep-Alive`.
  Duration announcedIdleTime(Duration otherwise) {
    String header = Response.header(headers, "Keep-Alive");
    return header.isEmpty() || !header.matches("(.*\\W)?timeout=\\d{1,6}(\\D.*)?")
        ? otherwise
        : Duration.ofSeconds(Long.parseLong(header.replaceFirst(".*timeout=(\\d+).*", "$1")));
  }

  private static int status(String line) throws IOException {
    int space = line.indexOf(' ');
    boolean isValid = line.startsWith("HTTP/1.") && line.length() >= space + 4;
    int status = 0;
    for (int i = space + 1; isValid && i < space + 4; i++) {
      int digit = line.charAt(i) - '0';
      isValid = digit >= 0 && digit <= 9;
      status = status * 10 + digit;
    }
    if (!isValid) {
      throw new IOException("malformed HTTP response \"" + line + "\"");
    }
    return status;
  }

  private long length() throws IOException {
    if (status == 204 || status == 304 || request.method().equals("HEAD")) {
      return 0;
    } else if (Ascii.same(Response.header(headers, "Transfer-Encoding"), "chunked")) {
      return -1;
    }
    String header = Response.header(headers, "Content-Length");
    return header.isEmpty() ? Body.UNTIL_END : contentLength(header);
  }

  private static long contentLength(String header) throws IOException {
    long length = -1;
    try {
      length = Long.parseLong(header);
    } catch (NumberFormatException e) {
      // Reported like a negative number.
    }
    if (length < 0) {
      throw new IOException("malformed HTTP response: bad Content-Length \"" + header + '"');
    }
    return length;
  }
}
