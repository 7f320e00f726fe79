package org.consulkv.simulator.machine;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/// One end of a TCP connection. A message is a task that runs in the process at the other end, so
/// the protocols above need no framing.
///
/// Messages arrive in order. While the link is cut they are sent again and again, so they can
/// arrive long after their sender has given up, or has ended. A message for a socket that no longer
/// exists is answered with a reset.
///
/// Threading: confined to the simulation's thread.
public final class Socket {
  private static final long FIRST_RETRY_NANOS = Duration.ofMillis(200).toNanos();
  private static final long MAX_RETRY_NANOS = Duration.ofSeconds(4).toNanos();

  private final SimulatedProcess process;
  private final Object service;
  private final Host client;
  private final int serverPort;

  /// The actions of the other kernel for the messages that have not left this host.
  private final Queue<Runnable> unsent = new ArrayDeque<>();

  private Socket peer = this;
  private Runnable onClose = () -> {};
  private long lastDueNanos;
  private long lastArrivalNanos;
  private boolean isOpen = true;

  private Socket(SimulatedProcess process, Object service, Host client, int serverPort) {
    this.client = client;
    this.serverPort = serverPort;
    this.process = process;
    this.service = service;
    process.sockets.add(this);
  }

  static Socket connect(SimulatedProcess client, Host.Listener server, int port) {
    var socket = new Socket(client, server.service(), client.host(), port);
    socket.peer = new Socket(server.process(), server.service(), client.host(), port);
    socket.peer.peer = socket;
    return socket;
  }

  /// The service of the port that has accepted the connection. Use it only within a message.
  public <T> T service(Class<T> type) {
    return type.cast(service);
  }

  /// The other end. Use it only within a message.
  public Socket peer() {
    return peer;
  }

  public SimulatedProcess process() {
    return process;
  }

  /// False when this process has closed it, or has read that the other one has.
  public boolean isOpen() {
    return isOpen;
  }

  /// The time since the last message reached this host, which a paused process reads later.
  public Duration sinceLastArrival() {
    return Duration.ofNanos(process.world().nowNanos() - lastArrivalNanos);
  }

  /// Sets the action that runs when the other end has closed or reset the connection.
  public void onClose(Runnable action) {
    onClose = action;
  }

  /// Does nothing if this socket is closed.
  public void send(Runnable message) {
    if (isOpen) {
      transmit(() -> peer.arrived(message));
    }
  }

  private void arrived(Runnable message) {
    if (!isOpen) {
      transmit(peer::closeArrived);
      return;
    }
    lastArrivalNanos = process.world().nowNanos();
    process.run(() -> {
      if (isOpen) {
        message.run();
      }
    });
  }

  /// Closes the connection after the messages that were sent.
  public void close() {
    if (isOpen) {
      release();
      transmit(peer::closeArrived);
    }
  }

  /// Closes the connection, and drops the messages that have not left this host.
  public void reset() {
    unsent.clear();
    close();
  }

  /// Ends with the host, without notifying the other end.
  void vanish() {
    unsent.clear();
    release();
  }

  private void closeArrived() {
    process.run(() -> {
      if (isOpen) {
        vanish();
        onClose.run();
      }
    });
  }

  private void release() {
    isOpen = false;
    process.sockets.remove(this);
  }

  private void transmit(Runnable arrival) {
    unsent.add(arrival);
    if (unsent.size() == 1) {
      flush(FIRST_RETRY_NANOS);
    }
  }

  private void flush(long retryNanos) {
    World world = process.world();
    Host from = process.host();
    Host to = peer.process.host();
    if (!from.isOn()) {
      unsent.clear();
    } else if (world.network().reaches(from, to)
        && !world.network().isBlocked(client, serverPort)) {
      while (!unsent.isEmpty()) {
        lastDueNanos =
            Math.max(lastDueNanos, world.nowNanos() + world.network().latencyNanos(from, to));
        world.scheduler().after(lastDueNanos - world.nowNanos(), unsent.remove());
      }
    } else if (!unsent.isEmpty()) {
      world.scheduler().after(retryNanos, () -> flush(Math.min(2 * retryNanos, MAX_RETRY_NANOS)));
    }
  }
}
