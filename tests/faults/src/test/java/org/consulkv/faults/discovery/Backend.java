package org.consulkv.faults.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.jspecify.annotations.Nullable;

/// Imitates one run of a program that is registered for discovery. Its port identifies it in every
/// kind of answer.
///
/// Threading: one thread controls it. Heartbeats and presence requests have virtual threads.
final class Backend implements AutoCloseable {
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

  private final int port = FreePort.next();
  private final Node agent;
  private final String heartbeatPath;
  private final Supplier<String> token;
  private @Nullable HttpServer server;
  private @Nullable PresenceLoop presence;
  private volatile boolean hung;
  private volatile boolean closed;

  Backend(Node agent, String heartbeatPath, Supplier<String> token) {
    this.agent = agent;
    this.heartbeatPath = heartbeatPath;
    this.token = token;
  }

  int port() {
    return port;
  }

  /// Starts to respond to HTTP checks.
  void listen(String address) {
    try {
      server = HttpServer.create(new InetSocketAddress(address, port), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext(
        "/",
        exchange -> {
          if (!hung) {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
          }
        });
    server.start();
  }

  /// Starts to send heartbeats. As in a real program, the next one makes up for one that fails.
  void sendHeartbeats() {
    Client client = agent.client().withToken(token);
    Thread.startVirtualThread(() -> {
      while (!closed) {
        if (!hung) {
          client.put(heartbeatPath, "", HEARTBEAT_INTERVAL.multipliedBy(3));
        }
        LockSupport.parkNanos(HEARTBEAT_INTERVAL.toNanos());
      }
    });
  }

  /// Opens a presence request with the current token, and then closes the former one.
  void holdPresence() {
    PresenceLoop former = presence;
    presence = new PresenceLoop();
    Thread.startVirtualThread(presence);
    awaitPresence();
    if (former != null) {
      former.close();
    }
  }

  /// Waits until the agent holds the presence request, if there is one.
  void awaitPresence() {
    PresenceLoop loop = presence;
    if (loop != null) {
      Await.until(
          TimeLimits.HANG, () -> loop.held, () -> heartbeatPath + " is accepted: " + loop.lastLine);
    }
  }

  /// Makes it stop responding and sending heartbeats, or continue.
  void setHung(boolean value) {
    hung = value;
  }

  /// Closes all its sockets, as the kernel does for a killed process.
  @Override
  public void close() {
    closed = true;
    if (server != null) {
      server.stop(0);
      server = null;
    }
    if (presence != null) {
      presence.close();
      presence = null;
    }
  }

  /// Holds a presence request, and opens it again whenever the agent ends it.
  private final class PresenceLoop implements Runnable {
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean ended;
    private volatile boolean held;
    private volatile String lastLine = "";

    @Override
    public void run() {
      while (!ended) {
        try (var socket = new Socket()) {
          open.add(socket);
          if (!ended) {
            hold(socket);
          }
        } catch (IOException e) {
          lastLine = e.toString(); // the agent is down, or close() was called
        }
        held = false;
        open.clear();
        LockSupport.parkNanos(Deployment.RETRY_DELAY.toNanos());
      }
    }

    private void hold(Socket socket) throws IOException {
      socket.connect(
          new InetSocketAddress(
              agent.settings().host().address(), agent.settings().ports().http()));
      String request =
          """
          PUT %s?presence HTTP/1.1\r
          Host: agent\r
          X-Consul-Token: %s\r
          Content-Length: 0\r
          \r
          """
              .formatted(heartbeatPath, token.get());
      socket.getOutputStream().write(request.getBytes(UTF_8));
      var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      String line = lines.readLine();
      lastLine = String.valueOf(line);
      held = lastLine.startsWith("HTTP/1.1 200");
      while (held && line != null && !line.equals("0")) { // "0" is the last chunk
        line = lines.readLine();
      }
    }

    void close() {
      ended = true;
      for (Socket socket : open) {
        try {
          socket.close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }
}
