package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;

/// An HTTP request that is sent as it is, over a connection of its own.
///
/// @param headers further lines, each with its line end
record Request(String method, String target, String headers, String body) {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int KEPT_BYTES = 2048;

  /// @param status 0 if there was no response
  /// @param text the beginning of the body, or the reason why there was no response
  record Response(int status, String text) {
    boolean isSuccess() {
      return status >= 200 && status < 300;
    }
  }

  Request(String method, String target, String body) {
    this(method, target, "", body);
  }

  /// Sends the request and reads the whole response.
  ///
  /// @param token empty for none
  Response send(int port, String token) {
    return send(port, token, false);
  }

  /// @param endless whether to disconnect after the status line
  Response send(int port, String token, boolean endless) {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      write(socket.getOutputStream(), token);
      InputStream in = socket.getInputStream();
      String start =
          new String(in.readNBytes(endless ? "HTTP/1.1 200".length() : KEPT_BYTES), ISO_8859_1);
      if (!start.startsWith("HTTP/1.")) {
        return new Response(0, "closed without a response");
      }
      if (!endless) {
        in.transferTo(OutputStream.nullOutputStream());
      }
      return new Response(
          Integer.parseInt(start.substring(9, 12)), start.substring(start.indexOf("\r\n\r\n") + 4));
    } catch (IOException e) {
      return new Response(0, e.toString());
    }
  }

  private void write(OutputStream out, String token) throws IOException {
    byte[] content = body.getBytes(UTF_8);
    String head =
        "%s %s HTTP/1.0\r\nHost: localhost\r\nX-Consul-Token: %s\r\nContent-Length: %d\r\n%s\r\n"
            .formatted(method, target, token, content.length, headers);
    try {
      out.write(head.getBytes(UTF_8));
      out.write(content);
    } catch (SocketException _) {
      // The server refused the request before its end, and may have sent the reason.
    }
  }
}
