package org.consulkv.simulator.machine;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The links between hosts. Each direction of a link can be cut by itself. Packets may be lost,
/// late and reordered; a [Socket] hides that, as TCP does.
///
/// Threading: confined to the simulation's thread.
public final class Network {
  private static final long MIN_LATENCY_NANOS = 50_000;
  private static final long JITTER_NANOS = 450_000;

  private final World world;
  private final SimulationRandom random;
  private final Map<InetAddress, Host> hosts = new HashMap<>();
  private final Set<Link> cut = new HashSet<>();
  private final Set<Port> blocked = new HashSet<>();
  private Quality quality = Quality.PERFECT;
  private long disturbedUntilNanos;

  /// When the last message that was late arrives.
  private long lateUntilNanos;

  private record Link(Host from, Host to) {}

  private record Port(Host client, int number) {}

  /// The faults of all links that are not cut.
  ///
  /// @param lossRate the share of packets that are lost
  /// @param delayRate the share of packets, and of messages on connections, that are late
  /// @param maxDelay the longest time by which they are late; more than a millisecond
  public record Quality(double lossRate, double delayRate, Duration maxDelay) {
    public static final Quality PERFECT = new Quality(0, 0, Duration.ofSeconds(1));
  }

  Network(World world, SimulationRandom random) {
    this.world = world;
    this.random = random;
  }

  /// Adds a host at the next free address.
  public Host addHost(String name) {
    var host = new Host(world, name, InetAddress.ofLiteral("10.0.0." + (hosts.size() + 1)));
    hosts.put(host.address(), host);
    return host;
  }

  /// Drops all packets in this direction.
  public void cut(Host from, Host to) {
    cut.add(new Link(from, to));
  }

  /// Repairs all links that are cut.
  public void reconnect() {
    cut.clear();
  }

  /// Drops the packets of all connections from a host to this port of any host, as a firewall does.
  public void block(Host client, int port) {
    blocked.add(new Port(client, port));
  }

  public void unblock(Host client, int port) {
    blocked.remove(new Port(client, port));
  }

  boolean isBlocked(Host client, int port) {
    return !blocked.isEmpty() && blocked.contains(new Port(client, port));
  }

  public void setQuality(Quality changed) {
    disturb(quality.maxDelay());
    quality = changed;
  }

  /// Reports that a message on a working link was lost, or may be late by this time.
  public void disturb(Duration delay) {
    disturbedUntilNanos = Math.max(disturbedUntilNanos, world.nowNanos() + delay.toNanos());
  }

  /// Whether links that are not cut lose or delay messages, or a late one may still be on its way.
  public boolean isDisturbed() {
    return !quality.equals(Quality.PERFECT) || world.nowNanos() < disturbedUntilNanos;
  }

  /// Whether packets in this direction can arrive.
  public boolean reaches(Host from, Host to) {
    return to.isOn() && (cut.isEmpty() || !cut.contains(new Link(from, to)));
  }

  long latencyNanos(Host from, Host to) {
    long usual = MIN_LATENCY_NANOS + random.below(JITTER_NANOS);
    if (from.equals(to) || !random.chance(quality.delayRate())) {
      return usual;
    }
    long late = usual + random.between(Duration.ofMillis(1), quality.maxDelay()).toNanos();
    lateUntilNanos = Math.max(lateUntilNanos, world.nowNanos() + late);
    return late;
  }

  /// Whether no late message has been on its way since this time of the [World].
  public boolean isPromptSince(long nanos) {
    return lateUntilNanos <= nanos;
  }

  /// Sends a packet to whichever process listens on the port when it arrives.
  ///
  /// @param delivery gets the service of the port, as an event of its process
  public <T> void sendPacket(
      Host from, InetSocketAddress to, Class<T> service, Consumer<T> delivery) {
    Host target = hosts.get(to.getAddress());
    if (target != null && reaches(from, target) && !random.chance(quality.lossRate())) {
      world
          .scheduler()
          .after(
              latencyNanos(from, target),
              () ->
                  target
                      .listener(to.getPort())
                      .ifPresent(it ->
                          it.process().run(() -> delivery.accept(service.cast(it.service())))));
    }
  }

  /// Opens a connection. The future completes in the calling process. It fails with a
  /// [ConnectException] if no process listens on the port, and with a [SocketTimeoutException] if
  /// the host does not respond.
  public CompletableFuture<Socket> connect(
      SimulatedProcess from, InetSocketAddress to, Duration timeout) {
    var connected = new CompletableFuture<Socket>();
    Host target = hosts.get(to.getAddress());
    if (target != null
        && reaches(from.host(), target)
        && reaches(target, from.host())
        && !isBlocked(from.host(), to.getPort())) {
      long roundTripNanos = latencyNanos(from.host(), target) + latencyNanos(target, from.host());
      if (roundTripNanos < timeout.toNanos()) {
        from.after(
            Duration.ofNanos(roundTripNanos),
            () ->
                target
                    .listener(to.getPort())
                    .ifPresentOrElse(
                        listener ->
                            connected.complete(Socket.connect(from, listener, to.getPort())),
                        () ->
                            connected.completeExceptionally(
                                new ConnectException("connection refused"))));
        return connected;
      }
    }
    from.after(
        timeout,
        () -> connected.completeExceptionally(new SocketTimeoutException("connection timed out")));
    return connected;
  }
}
