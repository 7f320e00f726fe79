package org.consulkv.applications.timed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.Arrays;
import javax.net.SocketFactory;

/// The least HTTP/1.1 on a kept socket.
///
/// Threading: one request at a time; any thread may close it.
final class BareConnection {
  private final Socket socket;
  private final InputStream input;
  private final String headers;
  private String index = "0";

  BareConnection(Target target, SocketFactory sockets) throws IOException {
    socket = sockets.createSocket(target.url().getHost(), target.url().getPort());
    socket.setTcpNoDelay(true);
    input = new BufferedInputStream(socket.getInputStream());
    headers =
        " HTTP/1.1\r\nHost: "
            + target.url().getAuthority()
            + (target.isSecure() ? "\r\nX-Consul-Token: " + target.secret() : "")
            + "\r\nContent-Length: ";
  }

  /// Returns the body of the answer, and fails unless its status is 200.
  ///
  /// @param request the method and the target
  String call(String request, byte[] body) throws IOException {
    byte[] head = (request + headers + body.length + "\r\n\r\n").getBytes(ISO_8859_1);
    byte[] message = Arrays.copyOf(head, head.length + body.length);
    System.arraycopy(body, 0, message, head.length, body.length);
    socket.getOutputStream().write(message);
    String status = line();
    int length = -1;
    for (String header = line(); !header.isEmpty(); header = line()) {
      if (header.regionMatches(true, 0, "Content-Length: ", 0, 16)) {
        length = Integer.parseInt(header.substring(16));
      } else if (header.regionMatches(true, 0, "X-Consul-Index: ", 0, 16)) {
        index = header.substring(16);
      }
    }
    String answer = new String(length < 0 ? chunks() : input.readNBytes(length), ISO_8859_1);
    if (!status.startsWith("HTTP/1.1 200")) {
      throw new IOException(request + ": " + status + ": " + answer);
    }
    return answer;
  }

  /// The index of the last answer that had one.
  String index() {
    return index;
  }

  private byte[] chunks() throws IOException {
    var all = new ByteArrayOutputStream();
    int size;
    do {
      size = Integer.parseInt(line(), 16);
      all.write(input.readNBytes(size));
      input.skipNBytes(2);
    } while (size > 0);
    return all.toByteArray();
  }

  private String line() throws IOException {
    var line = new StringBuilder();
    for (int next = input.read(); next != '\r'; next = input.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      line.append((char) next);
    }
    input.skipNBytes(1);
    return line.toString();
  }

  void close() throws IOException {
    socket.close();
  }
}
