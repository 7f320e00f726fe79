package org.consulkv.runtime.bootstrap;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.server.engine.peer.ServerReport;
import org.consulkv.state.StateVersion;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// Servers without a log in virtual time, with a network that can be partitioned.
final class BootstrapSimulation {
  private static final Duration DELAY = Duration.ofMillis(5);

  final VirtualTime time = new VirtualTime();
  final Map<String, SimulatedServer> all = new LinkedHashMap<>();

  /// Pairs of servers that cannot reach each other, as `a|b`.
  final TreeSet<String> cut = new TreeSet<>();

  /// Slow connections, as `from>to`.
  final TreeSet<String> slow = new TreeSet<>();

  /// Servers whose log does not return its members yet.
  final TreeSet<String> withoutLog = new TreeSet<>();

  /// Servers that the pool knows to be alive, but that do not answer calls yet.
  final TreeSet<String> starting = new TreeSet<>();

  private final SeededRandomSource randomSource;

  BootstrapSimulation(long seed) {
    randomSource = new SeededRandomSource(seed);
  }

  SimulatedServer start(String id, int expect) {
    SimulatedServer one = new SimulatedServer(id, expect, all.size() + 1);
    all.put(id, one);
    one.start();
    return one;
  }

  boolean reaches(String a, String b) {
    return a.equals(b) || !cut.contains(a.compareTo(b) < 0 ? a + "|" + b : b + "|" + a);
  }

  void cut(String a, String b) {
    cut.add(a.compareTo(b) < 0 ? a + "|" + b : b + "|" + a);
  }

  /// The clusters that accept commands, with their voters.
  Map<String, List<String>> serving() {
    Map<String, List<String>> serving = new TreeMap<>();
    for (SimulatedServer one : all.values()) {
      if (one.serves) {
        serving.put(one.file, one.peers().stream().map(Peer::id).sorted().toList());
      }
    }
    return serving;
  }

  SimulatedServer one(String id) {
    return requireNonNull(all.get(id));
  }

  /// A server with the contents of its disk.
  final class SimulatedServer implements BootstrapState, BootstrapClient {
    final String id;
    final int expect;
    boolean running = true;
    String file = "";
    boolean bootstrap;
    boolean serves;
    private boolean deposed;
    private final List<Peer> log = new ArrayList<>();
    private final InetSocketAddress address;
    private BootstrapVote vote = new BootstrapVote(time);
    private ClusterBootstrap clusterBootstrap;

    SimulatedServer(String id, int expect, int number) {
      this.id = id;
      this.expect = expect;
      try {
        address =
            new InetSocketAddress(
                InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) number}), 8300);
      } catch (UnknownHostException e) {
        throw new IllegalStateException(e);
      }
      clusterBootstrap = clusterBootstrap();
    }

    private ClusterBootstrap clusterBootstrap() {
      return new ClusterBootstrap(id, expect, this::seen, this, vote, this, time, randomSource);
    }

    void start() {
      clusterBootstrap.startRound();
    }

    /// Called when gossip reports another server.
    void startRound() {
      clusterBootstrap.startRound();
    }

    void kill() {
      running = false;
      serves = false;
      clusterBootstrap.close();
    }

    void restart() {
      running = true;
      vote = new BootstrapVote(time);
      clusterBootstrap = clusterBootstrap();
      serves = !log.isEmpty() && !bootstrap;
      start();
    }

    private List<ServerInfo> seen() {
      return all.values().stream()
          .map(other ->
              new ServerInfo(
                  other.id,
                  other.id,
                  "dc1",
                  other.address,
                  other.running && reaches(id, other.id),
                  true,
                  other.expect,
                  false,
                  "1",
                  new TreeMap<>()))
          .toList();
    }

    @Override
    public String cluster() {
      return file;
    }

    @Override
    public boolean isBootstrapping() {
      return bootstrap;
    }

    @Override
    public List<Peer> peers() {
      if (withoutLog.contains(id)) {
        throw new IllegalStateException("the log is not started");
      }
      return log;
    }

    @Override
    public boolean leads() {
      return !log.isEmpty() && !deposed;
    }

    /// Another server becomes the leader and adds a server.
    void follows(String takenIn) {
      deposed = true;
      log.add(new Peer(takenIn, "", true));
    }

    @Override
    public void startCluster(String cluster) {
      file = cluster;
      bootstrap = true;
      log.add(new Peer(id, "", true));
    }

    @Override
    public CompletableFuture<Void> put(Peer peer) {
      return to(peer.id(), _ -> log.add(peer)).thenAccept(_ -> {});
    }

    @Override
    public void serve() {
      bootstrap = false;
      serves = true;
    }

    @Override
    public CompletableFuture<ServerReport> report(InetSocketAddress server) {
      return to(
          name(server),
          other ->
              new ServerReport(
                  other.id,
                  0,
                  other.log.size(),
                  Duration.ZERO,
                  "",
                  other.file,
                  "",
                  other.expect,
                  0,
                  StateVersion.latest(),
                  Duration.ZERO,
                  Duration.ZERO));
    }

    @Override
    public CompletableFuture<Boolean> vote(InetSocketAddress server, String candidate) {
      return to(name(server), other -> other.file.isEmpty() && other.vote.give(candidate));
    }

    @Override
    public CompletableFuture<Void> release(InetSocketAddress server, String candidate) {
      return to(
              name(server),
              other -> {
                other.vote.release(candidate);
                return true;
              })
          .thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<Boolean> adopt(InetSocketAddress server, String cluster) {
      return to(
          name(server),
          other -> {
            if (other.file.isEmpty()) {
              other.file = cluster;
            }
            return other.file.equals(cluster);
          });
    }

    private String name(InetSocketAddress server) {
      return all.values().stream()
          .filter(one -> one.address.equals(server))
          .map(one -> one.id)
          .findFirst()
          .orElseThrow();
    }

    /// Calls another server. The call fails if one of the two has stopped when it arrives.
    private <T> CompletableFuture<T> to(
        String target, java.util.function.Function<SimulatedServer, T> question) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      time.after(
          slow.contains(id + ">" + target) ? DELAY.multipliedBy(2) : DELAY,
          () -> {
            SimulatedServer other = all.get(target);
            if (running
                && other != null
                && other.running
                && !starting.contains(target)
                && reaches(id, target)) {
              answer.complete(question.apply(other));
            } else {
              time.after(
                  starting.contains(target) ? Duration.ZERO : Duration.ofSeconds(2),
                  () -> answer.completeExceptionally(new IllegalStateException("no answer")));
            }
          });
      return answer;
    }
  }
}
