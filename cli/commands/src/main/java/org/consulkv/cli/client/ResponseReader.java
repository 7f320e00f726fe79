package org.consulkv.cli.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.net.Ascii;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// Reads the head of an HTTP/1 response, and finds the end of its body.
final class ResponseReader {
  private static final int MAX_HEADERS = 256;

  private ResponseReader() {}

  /// Returns a response that needs its connection no longer, and has [Response.Source#NONE], if it
  /// has arrived in one piece and allows a further request. After an error, it allows none, because
  /// a load balancer may find a better agent.
  static Response read(Connection connection, Request request) throws IOException {
    LineReader in = new LineReader(connection);
    String statusLine = "";
    int status = 100;
    List<String> headers = new ArrayList<>();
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
    InputStream body = body(status, headers, in);
    if ((status == 200 || status == 404)
        && isPersistent(statusLine, headers)
        && Response.header(headers, "Content-Length").equals(Integer.toString(in.buffered()))) {
      var whole = new ByteArrayInputStream(in.readNBytes(in.buffered()));
      return new Response(request, Response.Source.NONE, status, headers, whole);
    }
    return new Response(request, connection, status, headers, body);
  }

  private static boolean isPersistent(String statusLine, List<String> headers) {
    return statusLine.startsWith("HTTP/1.1 ")
        && !Ascii.lower(Response.header(headers, "Connection")).contains("close")
        && Response.header(headers, "Transfer-Encoding").isEmpty();
  }

  private static int status(String line) throws IOException {
    int space = line.indexOf(' ');
    if (!line.startsWith("HTTP/1.") || line.length() < space + 4) {
      throw new IOException("malformed HTTP response \"" + line + "\"");
    }
    int status = 0;
    for (int i = space + 1; i < space + 4; i++) {
      status = status * 10 + (line.charAt(i) - '0');
    }
    return status;
  }

  private static InputStream body(int status, List<String> headers, LineReader in)
      throws IOException {
    if (Response.header(headers, "Transfer-Encoding").equals("chunked")) {
      return new Body(in, true, 0);
    }
    String length = Response.header(headers, "Content-Length");
    if (!length.isEmpty()) {
      return new Body(in, false, contentLength(length));
    }
    return new Body(in, false, status == 204 || status == 304 ? 0 : Body.UNTIL_END);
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
