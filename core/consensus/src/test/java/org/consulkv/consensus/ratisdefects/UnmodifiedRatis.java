package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.assertj.core.api.ObjectAssert;
import org.jspecify.annotations.Nullable;

/// A server of Ratis with its own log, appender and storage. It starts no election and does not
/// step down unless a test makes it.
///
/// Threading: confined to the test's thread; hooks may call the methods that only read.
final class UnmodifiedRatis implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final TimeDuration NEVER = TimeDuration.valueOf(20, TimeUnit.DAYS);

  final RaftProperties properties = new RaftProperties();
  final HookedStateMachine machine = new HookedStateMachine();
  final ScriptedTransport transport = new ScriptedTransport();

  private final Path directory;
  private final ThreadGroup threads = new ThreadGroup("unmodified-ratis");
  private final CompletableFuture<Void> slowSync = new CompletableFuture<>();
  private volatile @Nullable RaftServer server;

  UnmodifiedRatis(Path directory) {
    this.directory = directory;
    RaftConfigKeys.Rpc.setType(properties, new ScriptedTransport.Type());
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    Rpc.setFirstElectionTimeoutMin(properties, NEVER);
    Rpc.setFirstElectionTimeoutMax(properties, NEVER);
    Rpc.setTimeoutMin(
        properties, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS)); // for heartbeats
    Rpc.setTimeoutMax(properties, NEVER);
    RaftServerConfigKeys.setStagingTimeout(properties, NEVER);
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
    Log.StateMachineData.setSyncTimeout(properties, NEVER);
    Log.setLogMetadataEnabled(properties, false); // the log has only the entries of the test
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf(4096));
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(4096));
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(8192));
  }

  /// The description of an assertion that holds as long as Ratis has the defect.
  static String fixed(String correction) {
    return "Ratis has fixed this: remove " + correction + " (see core/consensus/ratis-defects.md)";
  }

  /// Starts the follower `n0` of the voters `n0`, `n1` and `n2`.
  void start() {
    start("n0", "n0", "n1", "n2");
  }

  /// @param voters none for a server that waits until it is added to the group
  void start(String id, String... voters) {
    RaftServer.Builder builder =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(id))
            .setGroup(RaftGroup.valueOf(Messages.GROUP, Messages.peers(voters)))
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachine(machine)
            .setProperties(properties)
            .setParameters(transport.parameters())
            .setThreadGroup(threads);
    // Ratis creates its thread pools in the group of the calling thread.
    await(
        CompletableFuture.runAsync(
            () -> start(builder), task -> new Thread(threads, task).start()));
  }

  private void start(RaftServer.Builder builder) {
    try {
      server = builder.build();
      server().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  RaftServer server() {
    return Objects.requireNonNull(server, "the server is not started");
  }

  RaftServer.Division division() {
    try {
      return server().getDivision(Messages.GROUP);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  RaftLog log() {
    return division().getRaftLog();
  }

  /// A file below the directory of the group.
  Path file(String name) {
    return directory.resolve(Messages.GROUP.getUuid().toString()).resolve(name);
  }

  List<String> voters() {
    return division().getRaftConf().getCurrentPeers().stream()
        .map(peer -> peer.getId().toString())
        .sorted()
        .toList();
  }

  /// Passes a request to the server, which has accepted or rejected it when this returns.
  CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto.Builder request)
      throws IOException {
    return ((RaftServerAsynchronousProtocol) division()).appendEntriesAsync(request.build());
  }

  /// Sends a request that must succeed, and waits for the reply.
  void append(AppendEntriesRequestProto.Builder request) throws IOException {
    assertThat(await(send(request)).getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  InstallSnapshotResult install(InstallSnapshotRequestProto.Builder request) throws IOException {
    return server().installSnapshot(request.build()).getResult();
  }

  /// Sends entries, and returns when the server has begun to sync them. The sync ends with
  /// [#finishSync].
  void appendSlowly(AppendEntriesRequestProto.Builder request) throws IOException {
    var begun = new CompletableFuture<Boolean>();
    machine.onFlush =
        () -> {
          begun.complete(true);
          return slowSync;
        };
    var _ = send(request);
    await(begun);
  }

  void finishSync() {
    slowSync.complete(null);
  }

  /// Makes the server start an election, and waits until it is the leader.
  void elect() throws IOException {
    startElection();
    await(machine.leaderReady);
  }

  void startElection() throws IOException {
    TermIndex last =
        Objects.requireNonNullElse(log().getLastEntryTermIndex(), TermIndex.valueOf(0, 0));
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(Messages.from("n1"))
            .setLeaderLastEntry(last.toProto());
    assertThat(server().startLeaderElection(request.build()).getServerReply().getSuccess())
        .isTrue();
  }

  CompletableFuture<RaftClientReply> submit(RaftClientRequest.Type type) throws IOException {
    return server()
        .submitClientRequestAsync(
            RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(server().getId())
                .setGroupId(Messages.GROUP)
                .setMessage(Message.valueOf("request"))
                .setType(type)
                .build());
  }

  CompletableFuture<RaftClientReply> configure(List<RaftPeer> voters, List<RaftPeer> listeners)
      throws IOException {
    var members =
        SetConfigurationRequest.Arguments.newBuilder()
            .setServersInNewConf(voters)
            .setListenersInNewConf(listeners);
    return server()
        .setConfigurationAsync(
            new SetConfigurationRequest(
                ClientId.randomId(), server().getId(), Messages.GROUP, 0, members.build()));
  }

  /// The live threads of this server whose names contain `name`.
  List<Thread> threads(String name) {
    var all = new Thread[threads.activeCount() + 64];
    return Arrays.stream(all, 0, threads.enumerate(all))
        .filter(thread -> thread.getName().contains(name))
        .toList();
  }

  /// The thread of this server that holds the lock which Ratis takes for every write and every Raft
  /// message.
  Optional<Thread> lockOwner(RaftServer.Division division) {
    int lock = System.identityHashCode(division);
    return threads("").stream()
        .filter(thread -> {
          ThreadInfo info =
              ManagementFactory.getThreadMXBean()
                  .getThreadInfo(new long[] {thread.threadId()}, true, false)[0];
          return info != null
              && Stream.of(info.getLockedMonitors())
                  .anyMatch(held -> held.getIdentityHashCode() == lock);
        })
        .findFirst();
  }

  /// Runs a call that a corrected Ratis might block.
  static <T> CompletableFuture<T> inBackground(Callable<T> call) {
    var result = new CompletableFuture<T>();
    Thread.startVirtualThread(() -> {
      try {
        result.complete(call.call());
      } catch (Exception e) {
        result.completeExceptionally(e);
      }
    });
    return result;
  }

  /// Waits for a result that a corrected Ratis might never deliver.
  static <T> ObjectAssert<T> assertThatResult(CompletableFuture<T> future, String description) {
    return assertThat(future).as(description).succeedsWithin(TIMEOUT).as(description);
  }

  /// Returns the result, or throws the failure in a [CompletionException].
  static <T> T await(CompletableFuture<T> future) {
    return future.copy().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /// Polls for a state that Ratis does not report to a callback.
  static void await(String description, BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .as(description)
          .isLessThan(TIMEOUT);
      LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
    }
  }

  @Override
  public void close() throws IOException {
    finishSync();
    // The idle writer of the log would notice the stop only after a second.
    threads("SegmentedRaftLogWorker").forEach(Thread::interrupt);
    if (server != null) {
      server.close();
    }
  }
}
