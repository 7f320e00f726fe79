package org.consulkv.protocol.socket;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.consulkv.net.HttpProxy;
import org.consulkv.protocol.http.Request;

/// Writes an HTTP/1.1 request: a short one with a single call, so that it is one packet.
final class RequestWriter {
  private static final int PART_BYTES = 64 * 1024;

  private RequestWriter() {}

  static void write(Request request, String location, List<String> headers, Connection connection)
      throws IOException {
    byte[] head = head(request, location, headers, connection.route);
    byte[] body = request.body();
    Request.Upload upload = request.upload();
    if (body != null && body.length < PART_BYTES) {
      byte[] both = Arrays.copyOf(head, head.length + body.length);
      System.arraycopy(body, 0, both, head.length, body.length);
      connection.write(both);
      return;
    }
    connection.write(head);
    if (upload != null) {
      writeBody(upload.bytes().get(), connection);
    } else if (body != null) {
      writeBody(new ByteArrayInputStream(body), connection);
    }
  }

  private static byte[] head(Request request, String location, List<String> headers, Route route) {
    HttpProxy forwarder = route.forwarder();
    var head = new StringBuilder(256).append(request.method());
    head.append(forwarder == null ? " " : " http://" + route.target().authority());
    head.append(location).append(" HTTP/1.1\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    if (forwarder != null) {
      head.append(forwarder.authorizationLine());
    }
    byte[] body = request.body();
    Request.Upload upload = request.upload();
    if (upload != null || body != null || !request.method().equals("GET")) {
      long length = upload != null ? upload.length() : body == null ? 0 : body.length;
      head.append("Content-Length: ").append(length).append("\r\n");
    }
    return head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  /// The agent may refuse a large body and close the connection before it has read everything. Its
  /// response is still valid.
  private static void writeBody(InputStream source, Connection connection) throws IOException {
    byte[] part = new byte[PART_BYTES];
    int length = source.read(part);
    while (length >= 0 && connection.writePart(part, length)) {
      length = source.read(part);
    }
  }
}
