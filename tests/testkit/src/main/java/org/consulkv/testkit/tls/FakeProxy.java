package org.consulkv.testkit.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;

/// A forward proxy for HTTP and SOCKS 5. It connects every tunnel to the requested port of this
/// machine, refuses `CONNECT` to port 1, and answers other requests itself with `true`.
///
/// Threading: thread-safe.
public final class FakeProxy implements AutoCloseable {
  private final ServerSocket listener;
  private final List<String> heads = new CopyOnWriteArrayList<>();

  public FakeProxy() throws IOException {
    this(ServerSocketFactory.getDefault());
  }

  private FakeProxy(ServerSocketFactory sockets) throws IOException {
    listener = sockets.createServerSocket(0, 5, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
  }

  /// A proxy that clients reach with TLS.
  public static FakeProxy withTls(Identity identity) throws IOException, GeneralSecurityException {
    return new FakeProxy(identity.context().getServerSocketFactory());
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /// The request line and headers of each request.
  public List<String> heads() {
    return List.copyOf(heads);
  }

  private void serve() {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        answer(client);
      } catch (IOException _) {
        // The client or the test has ended; tests check what the client reports.
      }
    }
  }

  private void answer(Socket client) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = client.getInputStream().read();
      if (next < 0) {
        throw new EOFException();
      }
      if (next == 5 && head.isEmpty()) {
        answerSocks(client);
        return;
      }
      head.append((char) next);
    }
    heads.add(head.toString());
    String[] words = head.toString().split(" ", 3);
    if (!words[0].equals("CONNECT")) {
      write(client, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntrue");
    } else if (words[1].endsWith(":1")) {
      write(client, "HTTP/1.1 403 Forbidden\r\n\r\n");
    } else {
      int port = Integer.parseInt(words[1].substring(words[1].lastIndexOf(':') + 1));
      tunnel(client, port, "HTTP/1.1 200 Connection established\r\n\r\n");
    }
  }

  /// Supports only host names, and no authentication.
  private void answerSocks(Socket client) throws IOException {
    var in = new DataInputStream(client.getInputStream());
    in.skipNBytes(in.readUnsignedByte());
    write(client, "\5\0");
    in.skipNBytes(4);
    heads.add("SOCKS " + new String(in.readNBytes(in.readUnsignedByte()), ISO_8859_1));
    tunnel(client, in.readUnsignedShort(), "\5\0\0\1\0\0\0\0\0\0");
  }

  private static void tunnel(Socket client, int port, String reply) throws IOException {
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
      write(client, reply);
      Thread.ofVirtual().start(() -> copy(server, client));
      copy(client, server);
    }
  }

  private static void write(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException _) {
      // One side has closed the tunnel.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
