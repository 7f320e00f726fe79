package org.consulkv.consensus;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.testkit.machine.Await;

/// Real servers with slow disks on a [FaultyNetwork], and clients whose results go to a
/// [ClientHistory].
///
/// Threading: thread-safe; one thread starts and stops servers and clients.
final class FaultyGroup implements AutoCloseable {
  private static final int CLIENTS = 6;

  /// A client begins its next call after this time. A later result is still checked.
  private static final int CLIENT_WAIT_MILLIS = 200;

  /// Logs so short that a server which was away needs a snapshot.
  private static final RatisLogConfig.Snapshots SHORT_LOGS =
      new RatisLogConfig.Snapshots(5, Duration.ofSeconds(1), 2);

  private final Path directory;
  private final List<String> ids;
  private final Random random;
  private final FaultyNetwork network;
  private final ClientHistory history = new ClientHistory();
  private final Map<String, Server> running = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> syncMillis = new ConcurrentHashMap<>();
  private final Map<String, Integer> stops = new ConcurrentHashMap<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();
  private final AtomicLong commands = new AtomicLong();
  private final CompletableFuture<AssertionError> violation = new CompletableFuture<>();
  private final String name;
  private volatile boolean clientsStopped;

  record Server(String id, RatisLog<Long> log, RecordingStateMachine state) {}

  /// @param name begins the message of a failure
  FaultyGroup(String name, Path directory, int size, long seed) {
    this.name = name;
    this.directory = directory;
    this.ids = IntStream.range(0, size).mapToObj(i -> "n" + i).toList();
    this.random = new Random(seed);
    this.network = new FaultyNetwork(random.nextLong(), this::violated);
  }

  static Peer peer(String id, boolean voter) {
    return new Peer(id, id + ":1", voter);
  }

  List<String> ids() {
    return ids;
  }

  FaultyNetwork network() {
    return network;
  }

  List<Server> running() {
    return List.copyOf(running.values());
  }

  /// The servers that consider themselves the leader.
  List<Server> leaders() {
    return running.values().stream().filter(server -> server.log().leads()).toList();
  }

  /// Starts all servers that do not run.
  void startServers() throws IOException {
    for (String id : ids) {
      if (!running.containsKey(id)) {
        start(id);
      }
    }
  }

  private void start(String id) throws IOException {
    Path files = Files.createDirectories(files(id));
    var config =
        new RatisLogConfig(
            id,
            InetSocketAddress.createUnresolved(id, 1),
            files,
            ids.stream().map(member -> peer(member, true)).toList(),
            true,
            1,
            true,
            () -> SHORT_LOGS,
            LogLimits.DEFAULT,
            Optional::empty,
            RpcLimits.DEFAULT,
            new SlowDisk(id));
    var state = new RecordingStateMachine();
    var space = new DiskSpaceGuard(files, () -> Long.MAX_VALUE);
    RatisLog<Long> log = OpenedLog.open(config, state, this::violated, network.connect(id), space);
    running.put(id, new Server(id, log, state));
  }

  void stop(String id) {
    network.disconnect(id);
    Server server = running.remove(id);
    if (server != null) {
      server.log().close();
      check(() -> history.applied(id, server.state().commands()));
      takeFilesFromOldThreads(id);
    }
  }

  /// Unlike the end of a process, closing does not end every thread at once: a removed server may
  /// be closing itself, and a snapshot may be in progress.
  private void takeFilesFromOldThreads(String id) {
    Path old = files(id);
    Path lock = GroupLayout.groupDirectory(old).resolve("in_use.lock");
    Await.until(Duration.ofMinutes(2), () -> isFree(lock), () -> lock + " is held\n" + report());
    stops.merge(id, 1, Integer::sum);
    try {
      Files.move(old, files(id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean isFree(Path lock) {
    try (FileChannel channel = FileChannel.open(lock, CREATE, WRITE)) {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException held) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path files(String id) {
    return directory.resolve(id + "-" + stops.getOrDefault(id, 0));
  }

  /// DelayMeter each sync of the server's log by a random time up to this limit.
  void setSyncMillis(String id, int limit) {
    syncMillis.put(id, limit);
  }

  void startClients() {
    for (int i = 0; i < CLIENTS; i++) {
      Thread.ofPlatform().daemon().name("client-" + i).start(this::runClient);
    }
  }

  /// Calls that have begun may still take effect.
  void stopClients() {
    clientsStopped = true;
  }

  private void runClient() {
    while (!clientsStopped) {
      check(() -> {
        List<Server> leaders = leaders();
        List<Server> targets = leaders.isEmpty() || random.nextInt(3) == 0 ? running() : leaders;
        if (!targets.isEmpty()) {
          Server server = targets.get(random.nextInt(targets.size()));
          var call = random.nextInt(3) == 0 ? read(server) : write(server);
          var _ = call.copy().completeOnTimeout(false, CLIENT_WAIT_MILLIS, MILLISECONDS).join();
        }
      });
      LockSupport.parkNanos(MILLISECONDS.toNanos(random.nextInt(30)));
    }
  }

  /// Writes a new command; completes with whether it was acknowledged.
  CompletableFuture<Boolean> write(Server server) {
    String command = "c" + commands.incrementAndGet();
    long visible = history.visible();
    return server
        .log()
        .propose(Bytes.utf8(command))
        .handle((position, failure) -> {
          if (failure == null) {
            check(() -> history.acknowledged(command, position, visible));
          } else if (AsyncErrors.cause(failure) instanceof LogException e
              && (e.reason() == Reason.NO_LEADER || e.reason() == Reason.OVERLOADED)) {
            check(() -> history.refused(command));
          }
          return failure == null;
        });
  }

  /// Reads linearizably; completes with whether the server answered.
  CompletableFuture<Boolean> read(Server server) {
    long visible = history.visible();
    return server
        .log()
        .readBarrier()
        .handle((_, failure) -> {
          if (failure == null) {
            check(() -> history.read(server.id(), server.state().commands(), visible));
          }
          return failure == null;
        });
  }

  /// Records a fault for the message of a failure.
  void note(String fault) {
    faults.add(network.millis() + " " + fault);
  }

  /// Lets the group run for this time, or until the first violation, which is thrown.
  void run(int millis) {
    var _ = violation.copy().orTimeout(millis, MILLISECONDS).handle((_, _) -> true).join();
    throwViolation();
  }

  /// Lets the group run until it has committed some commands, so that the next fault meets a
  /// working leader. Gives up after 2 s, because the previous fault may prevent that.
  void runUntilProgress() {
    long goal = history.visible() + 10;
    for (int i = 0; i < 100 && history.visible() < goal; i++) {
      run(20);
    }
  }

  void throwViolation() {
    if (violation.isDone()) {
      throw violation.join();
    }
  }

  /// Describes the run: its seed, its faults and its latest messages.
  String report() {
    return name + "\nfaults:\n" + String.join("\n", faults) + "\nmessages:\n" + network.trace();
  }

  String statuses() {
    return running().stream()
        .map(server -> server.log().status().toString())
        .collect(joining("\n"));
  }

  @Override
  public String toString() {
    return name + " servers=" + ids.size() + " " + network + " " + history;
  }

  @Override
  public void close() {
    stopClients();
    ids.forEach(this::stop);
    network.close();
  }

  private void check(Runnable rule) {
    try {
      rule.run();
    } catch (AssertionError | RuntimeException e) {
      violated(e);
    }
  }

  private void violated(Throwable cause) {
    if (!violation.isDone()) {
      violation.complete(new AssertionError(cause.getMessage() + "\n" + report(), cause));
    }
  }

  private final class SlowDisk implements RaftObserver {
    private final String id;

    SlowDisk(String id) {
      this.id = id;
    }

    @Override
    public void beforeSync() {
      int millis = random.nextInt(syncMillis.getOrDefault(id, 0) + 1);
      LockSupport.parkNanos(MILLISECONDS.toNanos(millis));
    }

    @Override
    public void electionStarted() {}

    @Override
    public void appended(String follower, int entries, long nanos) {}
  }
}
