package org.consulkv.embedded;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consulkv.base.file.FileTrees;
import org.consulkv.mesh.MeshExtension;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.registry.local.Registrations;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.embedding.TestControls;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.jspecify.annotations.Nullable;

/// Servers in this JVM for tests: you can move their clock, cut the links between them, stop and
/// restart them, and reset their data. Servers are numbered from 0.
///
/// The clock is real time plus an offset, because retries and batches would never run if it stood
/// still. A reset restores a snapshot through the log, so it covers every table.
///
/// Threading: thread-safe; guarded by its own lock.
public final class EmbeddedCluster implements AutoCloseable {
  private static final int MAX_SERVERS = 7;

  private static final Duration MAX_ADVANCE = Duration.ofDays(3650);

  /// Time moves in steps, so that a timer which another timer starts can expire too.
  private static final int MAX_STEPS = 16;

  /// Limit for waiting until writes stop: clients of the test may write all the time.
  private static final int MAX_SETTLE_ROUNDS = 8;

  private final MovableTime time = new MovableTime();
  private final List<EmbeddedAgent> servers = new ArrayList<>();
  private final Set<Link> cutLinks = ConcurrentHashMap.newKeySet();
  private final Path directory;
  private byte[] savedState = {};
  private final Map<Integer, Consumer<Registrations>> savedRegistrations = new HashMap<>();

  /// For each stopped server, the action that gives its successor the data that is not on disk.
  private final Map<Integer, Consumer<EmbeddedAgent>> stopped = new HashMap<>();

  private boolean closed;

  private record Link(int fromServer, int toPort) {}

  private EmbeddedCluster(Path directory) {
    this.directory = directory;
  }

  /// Starts servers and waits until all are ready. A single server keeps its data in memory;
  /// several use a temporary directory.
  ///
  /// @param count from 1 to 7
  /// @param config configuration of each server in HCL; may be empty
  public static EmbeddedCluster start(int count, String config) {
    if (count < 1 || count > MAX_SERVERS) {
      throw new IllegalArgumentException(
          "the number of servers must be from 1 to " + MAX_SERVERS + ", not " + count);
    }
    EmbeddedCluster cluster;
    try {
      cluster = new EmbeddedCluster(Files.createTempDirectory("consul-kv-"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory", e);
    }
    try {
      for (int number = 0; number < count; number++) {
        cluster.startServer(number, count, config);
      }
      cluster.servers.forEach(EmbeddedAgent::awaitReady);
      cluster.checkpoint();
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private void startServer(int number, int count, String config) {
    EmbeddedAgent.Builder builder =
        EmbeddedAgent.builder()
            .controlledBy(time, to -> !cutLinks.contains(new Link(number, to.getPort())));
    if (count > 1) {
      String name = "server-" + number;
      builder
          .dataDirectory(directory.resolve(name))
          .config("node_name = \"" + name + "\" bootstrap = false bootstrap_expect = " + count);
    }
    EmbeddedAgent server = builder.config(config).start();
    servers.add(server);
    servers.subList(0, number).forEach(other -> server.running().join(other.joinAddress(), false));
  }

  /// All servers, in the order of their numbers.
  public synchronized List<EmbeddedAgent> servers() {
    return List.copyOf(servers);
  }

  /// Waits until a leader has committed a write, and returns its number.
  ///
  /// @throws IllegalStateException if there is no leader for a minute
  public synchronized int leader() {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
    AtomicInteger found = new AtomicInteger();
    Polling.until(
        "a leader",
        () -> {
          found.set(
              IntStream.range(0, servers.size()).filter(this::commits).findFirst().orElse(-1));
          return found.get() >= 0;
        });
    return found.get();
  }

  private boolean commits(int number) {
    Server server = servers.get(number).server();
    return !stopped.containsKey(number)
        && server.leads()
        && connectedTo(number).size() > servers.size() / 2
        && run(server, new TestControls.Commit());
  }

  private static <R extends @Nullable Object> R run(Server server, Action<R> action) {
    return server.gateway().execute(Envelope.ofSystem(), action).join();
  }

  /// Moves the clock of all servers forward, and waits until what has expired is removed. This
  /// needs a leader. Raft, gossip and the timeouts of HTTP requests keep using real time.
  public synchronized void advance(Duration amount) {
    if (amount.isNegative() || amount.compareTo(MAX_ADVANCE) > 0) {
      throw new IllegalArgumentException(
          "the clock moves forward by up to ten years, not by " + amount);
    }
    settle();
    expireKeyChecks();
    Duration remaining = amount;
    for (int steps = Math.clamp(amount.toSeconds(), 1, MAX_STEPS); steps > 0; steps--) {
      Duration step = remaining.dividedBy(steps);
      remaining = remaining.minus(step);
      time.advance(step);
      settle();
    }
    Polling.until(
        "keys to expire", () -> run(servers.get(leader()).server(), new TestControls.ExpireKeys()));
    expireKeyChecks();
    settle();
  }

  private void expireKeyChecks() {
    Polling.until(
        "checks of keys to expire",
        () -> {
          Server leader = servers.get(leader()).server();
          return run(leader, new TestControls.ExpireKeyChecks());
        });
  }

  /// Cuts the link between two servers in both directions, for Raft and for forwarded requests.
  /// Gossip continues.
  public synchronized void cut(int one, int other) {
    if (one == other) {
      throw new IllegalArgumentException("server " + one + " has no link to itself");
    }
    cutLinks.addAll(List.of(link(one, other), link(other, one)));
  }

  /// Stops a server without leaving the cluster. It keeps its data. A stopped server is not
  /// affected.
  public synchronized void stop(int number) {
    EmbeddedAgent server = servers.get(number);
    if (!stopped.containsKey(number)) {
      server.closeListeners();
      stopped.put(number, servers.size() == 1 ? saveMemory(server) : _ -> {});
      server.close();
    }
  }

  /// A single server has no data directory, so its successor restores a snapshot.
  private Consumer<EmbeddedAgent> saveMemory(EmbeddedAgent server) {
    byte[] state = save();
    Consumer<Registrations> registrations = server.running().registrations().checkpoint();
    return successor -> {
      successor.awaitReady();
      registrations.accept(successor.running().registrations());
      var archive = new ByteArrayInputStream(state);
      run(successor.server(), new SnapshotOperations.Restore(archive, directory, false));
    };
  }

  /// Starts a server again with its data and its ports; stops it first if it is running. If a
  /// majority can reach it, this waits until it has caught up with a leader.
  public synchronized void restart(int number) {
    stop(number);
    resume(number);
    if (connectedTo(number).size() > servers.size() / 2) {
      settle();
    }
  }

  private void resume(int number) {
    if (closed) {
      throw new IllegalStateException("the cluster is closed");
    }
    EmbeddedAgent server =
        servers.get(number).startAgain(Objects.requireNonNull(stopped.get(number)));
    servers.set(number, server);
    runningServers()
        .forEach(other -> server.running().join(servers.get(other).joinAddress(), false));
    stopped.remove(number);
  }

  private IntStream runningServers() {
    return IntStream.range(0, servers.size()).filter(number -> !stopped.containsKey(number));
  }

  /// Restores all links, starts the servers that were stopped, and waits until all have the same
  /// data.
  public synchronized void heal() {
    cutLinks.clear();
    List.copyOf(stopped.keySet()).forEach(this::resume);
    settle();
  }

  /// Saves the current data, services and checks for [#reset].
  public synchronized void checkpoint() {
    savedState = save();
    runningServers()
        .forEach(number ->
            savedRegistrations.put(
                number, servers.get(number).running().registrations().checkpoint()));
  }

  private byte[] save() {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try {
      Server leader = settle();
      run(leader, SnapshotOperations.Save.NATIVE).archive().writeTo(archive);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot save the state", e);
    }
    return archive.toByteArray();
  }

  /// Returns to the last checkpoint, or to the state after the start. It also heals the cluster,
  /// restores the real date, and removes user events and lock delays. Indexes continue to grow.
  public synchronized void reset() {
    time.resetDate();
    heal();
    savedRegistrations.forEach(
        (number, saved) -> saved.accept(servers.get(number).running().registrations()));
    Polling.until("a leader that restores the state", this::restore);
    servers.forEach(server -> server.running().syncCatalog());
    settle();
    for (EmbeddedAgent server : servers) {
      run(server.server(), new TestControls.ClearLockDelays());
      server.running().events().clear();
      server.running().extension(MeshExtension.class).identities().leaves().clear();
    }
  }

  /// Returns false if the leader changed meanwhile.
  private boolean restore() {
    Server leader = settle();
    long term = leader.status().term();
    try {
      var archive = new ByteArrayInputStream(savedState);
      run(leader, new SnapshotOperations.Restore(archive, directory, false));
      return true;
    } catch (CompletionException e) {
      Throwable cause = AsyncErrors.cause(e);
      if (!(cause instanceof ApiException) || (leader.leads() && leader.status().term() == term)) {
        throw new IllegalStateException("cannot reset the data: " + cause.getMessage(), cause);
      }
      return false;
    }
  }

  /// Waits until writes in progress, and those that they cause, are applied on all servers that
  /// reach the leader.
  ///
  /// @return the leader
  private Server settle() {
    long previous = -1;
    for (int round = 1; ; round++) {
      int number = leader();
      Server leader = servers.get(number).server();
      List<EmbeddedAgent> connected = connectedTo(number);
      connected.forEach(EmbeddedAgent::awaitCatalogSync);
      long index = leader.replica().index();
      if (index == previous || round == MAX_SETTLE_ROUNDS) {
        Polling.until(
            "followers to reach index " + index,
            () -> connected.stream().allMatch(it -> it.server().replica().index() >= index));
        return leader;
      }
      previous = index;
    }
  }

  private List<EmbeddedAgent> connectedTo(int number) {
    return runningServers()
        .filter(other -> !cutLinks.contains(link(number, other)))
        .mapToObj(servers::get)
        .toList();
  }

  private Link link(int from, int to) {
    return new Link(from, servers.get(to).running().config().ports().server());
  }

  /// Stops all servers and deletes their data.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (time) {
      // In parallel, because a server with a data directory needs up to a second.
      CompletableFuture.allOf(
              servers.stream()
                  .map(server ->
                      CompletableFuture.runAsync(server::close, Thread.ofPlatform()::start))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    }
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory, e);
    }
  }
}
