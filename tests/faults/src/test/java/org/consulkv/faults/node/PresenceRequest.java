package org.consulkv.faults.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A heartbeat with `?presence`, on a connection of its own.
///
/// Threading: one thread opens and reads it; any thread may close it.
public final class PresenceRequest implements AutoCloseable {
  private final Socket socket = new Socket();
  private @Nullable BufferedReader lines;

  /// Sends the request, and returns when the agent has accepted it.
  ///
  /// @param path including its query
  /// @throws IOException also if the status is not 200
  public void open(Node agent, String path, String token) throws IOException {
    socket.connect(
        new InetSocketAddress(agent.settings().host().address(), agent.settings().ports().http()));
    String request =
        """
        PUT %s HTTP/1.1\r
        Host: agent\r
        X-Consul-Token: %s\r
        Content-Length: 0\r
        \r
        """
            .formatted(path, token);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    String status = String.valueOf(lines.readLine());
    if (!status.startsWith("HTTP/1.1 200")) {
      throw new IOException(agent.settings().name() + " responded with " + status);
    }
  }

  /// Returns when the agent has ended the response.
  public void awaitEnd() throws IOException {
    String line;
    do {
      line = Objects.requireNonNull(lines).readLine();
    } while (line != null && !line.equals("0")); // "0" is the last chunk
  }

  /// Closes the connection, as the kernel does for a killed process.
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
