package org.consulkv.testkit.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Sends each TCP connection to a random backend, like kube-proxy. It has no health checks: a
/// connection to a backend that is down is closed, so clients must retry.
///
/// Threading: thread-safe; each direction of a connection has a virtual thread.
public final class RandomBalancer implements AutoCloseable {
  private final ServerSocket listener;
  private final List<InetSocketAddress> backends;
  private final Random random = new Random(1);
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

  /// Listens on a free port of the loopback address.
  public RandomBalancer(List<InetSocketAddress> backends) throws IOException {
    this.backends = List.copyOf(backends);
    listener = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  public URI uri() {
    return URI.create("http://127.0.0.1:" + port());
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        InetSocketAddress backend = backends.get(random.nextInt(backends.size()));
        clients.add(client);
        Thread.ofVirtual().start(() -> connect(client, backend));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void connect(Socket client, InetSocketAddress backend) {
    try (client;
        var server = new Socket(backend.getAddress(), backend.getPort())) {
      Thread.ofVirtual().start(() -> copy(server, client));
      copy(client, server);
    } catch (IOException _) {
      // The backend is down, which the client learns from its closed connection.
    } finally {
      clients.remove(client);
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed the connection, and now the other one is closed too.
    }
  }

  /// Stops listening, and closes all connections.
  @Override
  public void close() throws IOException {
    listener.close();
    dropConnections();
  }

  /// Closes the open connections, so that clients that keep theirs reach another backend.
  public void dropConnections() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }
}
