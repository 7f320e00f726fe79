package org.consulkv.faults.discovery;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.PresenceRequest;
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
  private final Supplier<Destination> destination;
  private final String heartbeatPath;
  private final Supplier<String> token;
  private @Nullable HttpServer server;
  private @Nullable PresenceLoop presence;
  private volatile boolean hung;
  private volatile boolean closed;

  /// @param destination is asked for each request
  Backend(Supplier<Destination> destination, String heartbeatPath, Supplier<String> token) {
    this.destination = destination;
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
    Thread.startVirtualThread(() -> {
      while (!closed) {
        if (!hung) {
          destination.get().put(token.get(), heartbeatPath, "", HEARTBEAT_INTERVAL.multipliedBy(3));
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

  /// Closes the presence request and opens another one at once. Behind a balancer, the loss and the
  /// new request race to the leader.
  void reconnect() {
    awaitPresence();
    Objects.requireNonNull(presence).close();
    holdPresence();
  }

  /// Keeps the open presence request, if there is one, but opens no further one.
  void stopReconnecting() {
    awaitPresence();
    if (presence != null) {
      presence.ended = true;
    }
  }

  /// Waits until an agent holds the presence request, and returns it. Empty without presence.
  Optional<Node> awaitPresence() {
    return Optional.ofNullable(presence).map(PresenceLoop::awaitHolder);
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
    private final Set<PresenceRequest> open = ConcurrentHashMap.newKeySet();
    private volatile boolean ended;
    private volatile @Nullable Node holder;
    private volatile String lastError = "no response";

    @Override
    public void run() {
      while (!ended) {
        try (var request = new PresenceRequest()) {
          open.add(request);
          if (!ended) {
            Destination to = destination.get();
            request.open(to.agent(), to.path(heartbeatPath + "?presence"), token.get());
            holder = to.agent();
            request.awaitEnd();
          }
        } catch (IOException e) {
          lastError = e.toString(); // the agent is down or has refused, or close() was called
        }
        holder = null;
        open.clear();
        LockSupport.parkNanos(Deployment.RETRY_DELAY.toNanos());
      }
    }

    Node awaitHolder() {
      var seen = new AtomicReference<@Nullable Node>();
      Await.until(
          TimeLimits.HANG,
          () -> seen.updateAndGet(_ -> holder) != null,
          () -> heartbeatPath + " is accepted: " + lastError);
      return Objects.requireNonNull(seen.get());
    }

    void close() {
      ended = true;
      open.forEach(PresenceRequest::close);
    }
  }
}
