package org.consulkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An HTTP server that answers `true` and keeps its connections, unless a test says otherwise.
///
/// Threading: thread-safe; each connection has a thread.
final class ScriptedPeer implements AutoCloseable {
  private static final Pattern LENGTH = Pattern.compile("(?i)Content-Length: (\\d+)");

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final List<String> heads = new CopyOnWriteArrayList<>();
  private final Queue<Reaction> reactions = new ConcurrentLinkedQueue<>();

  enum Reaction {
    ANSWER("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntrue"),
    ANNOUNCE_NO_IDLE_TIME(
        "HTTP/1.1 200 OK\r\nKeep-Alive: timeout=0, max=9\r\nContent-Length: 4\r\n\r\ntrue"),
    INVALID_STATUS("HTTP/1.1 1:0 OK\r\nContent-Length: 4\r\n\r\ntrue"),
    HANG(""),
    HANG_IN_BODY("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntr"),
    CLOSE("");

    private final String response;

    Reaction(String response) {
      this.response = response;
    }
  }

  ScriptedPeer() throws IOException {
    Thread.ofPlatform().daemon().start(this::accept);
  }

  URI address() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  void next(Reaction reaction) {
    reactions.add(reaction);
  }

  List<String> heads() {
    return heads;
  }

  int connections() {
    return sockets.size();
  }

  /// On loopback, the client's kernel has the close when this returns.
  void disconnect() throws IOException {
    for (Socket socket : sockets) {
      if (!socket.isOutputShutdown() && !socket.isClosed()) {
        socket.shutdownOutput();
      }
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        sockets.add(socket);
        Thread.ofPlatform().daemon().start(() -> serve(socket));
      }
    } catch (IOException _) {
      // The test has closed the listener.
    }
  }

  private void serve(Socket socket) {
    try {
      InputStream in = socket.getInputStream();
      var head = new StringBuilder();
      for (int next = in.read(); next >= 0; next = in.read()) {
        if (head.append((char) next).toString().endsWith("\r\n\r\n")) {
          Matcher length = LENGTH.matcher(head);
          in.skipNBytes(length.find() ? Long.parseLong(length.group(1)) : 0);
          Reaction reaction = Objects.requireNonNullElse(reactions.poll(), Reaction.ANSWER);
          heads.add(head.toString());
          head.setLength(0);
          socket.getOutputStream().write(reaction.response.getBytes(ISO_8859_1));
          if (reaction == Reaction.CLOSE) {
            socket.close();
          }
        }
      }
    } catch (IOException _) {
      // One of the two sides has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
