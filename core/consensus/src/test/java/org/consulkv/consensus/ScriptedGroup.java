package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.batch.EntryCodec;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;

/// The voters `n0`, `n1` and `n2` without a network. A test starts some of them as real servers,
/// and plays `n2` as a leader or candidate.
///
/// A voter that was never started grants all votes and accepts all entries, unless it is in a
/// [later term](#scriptedTerm). Pre-votes are lost, so only [Server#elect] starts an election.
/// Requests to take over leadership fail.
///
/// Threading: confined to the test's thread, except for the calls of the servers.
final class ScriptedGroup implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final List<Peer> MEMBERS =
      Stream.of("n0", "n1", "n2").map(id -> new Peer(id, "", true)).toList();

  /// The voters that the test plays reject requests of earlier terms.
  volatile long scriptedTerm;

  /// The voters that have rejected entries or a heartbeat because of [#scriptedTerm].
  final Set<String> rejecting = ConcurrentHashMap.newKeySet();

  /// Completed when a leader asks another voter to take over.
  final CompletableFuture<Boolean> transferRequested = new CompletableFuture<>();

  private final Path directory;
  private final Map<String, Server> servers = new ConcurrentHashMap<>();

  ScriptedGroup(Path directory) {
    this.directory = directory;
  }

  /// Starts a real server on the files that it has, after stopping it if it runs.
  Server start(String id) throws IOException {
    Server earlier = servers.get(id);
    if (earlier != null) {
      earlier.log.close();
    }
    var server = new Server(id);
    servers.put(id, server);
    return server;
  }

  @Override
  public void close() {
    servers.values().forEach(Server::resumeSync);
    servers.values().forEach(server -> server.log.close());
  }

  /// A command.
  static LogEntryProto command(long term, long index, String command) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    entry
        .getStateMachineLogEntryBuilder()
        .setClientId(ClientId.randomId().toByteString())
        .setLogData(ByteString.copyFrom(EntryCodec.encode(List.of(Bytes.utf8(command)))));
    return entry.build();
  }

  /// A configuration with the three voters and any further ones.
  static LogEntryProto configuration(long term, long index, String... added) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    Stream.concat(MEMBERS.stream(), Stream.of(added).map(id -> new Peer(id, "", true)))
        .map(peer -> RatisPeers.toRatis(peer).getRaftPeerProto())
        .forEach(entry.getConfigurationEntryBuilder()::addPeers);
    return entry.build();
  }

  /// Returns an accessible field. Some orders of events can be forced only from inside Ratis.
  static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /// A real server, from its start to its stop. The requests of the test come from `n2`.
  final class Server implements RaftObserver {
    final RecordingStateMachine state = new RecordingStateMachine();
    final RatisLogConfig config;
    final RatisLog<Long> log;

    private final RpcMethods methods = new RpcMethods();
    private final CompletableFuture<Boolean> syncStalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> syncResumed = new CompletableFuture<>();
    private volatile boolean stallsSync;

    private Server(String id) throws IOException {
      Path files = Files.createDirectories(directory.resolve(id));
      config = TestLogConfig.member(id, 1, files, MEMBERS, 10);
      var rpc =
          new RaftRpc(
              other -> Optional.of(InetSocketAddress.createUnresolved(other, 1)),
              methods,
              () -> {},
              new Network(),
              RaftPeerFilter.NONE,
              RaftObserver.NONE);
      log =
          OpenedLog.open(
              TestLogConfig.withObserver(config, this),
              state,
              failure -> {
                throw new AssertionError(failure);
              },
              rpc,
              new DiskSpaceGuard(files, () -> Long.MAX_VALUE));
    }

    /// Makes this server stand for election once.
    void stand() {
      long term = log.status().term();
      var request = StartLeaderElectionRequestProto.newBuilder().setServerRequest(head());
      request.setLeaderLastEntry(last().toProto());
      // Ratis refuses while it tries a pre-vote of its own.
      Await.until(
          TIMEOUT,
          () -> {
            var _ = call("raft.elect", request.build());
            return log.status().term() > term;
          },
          () -> "no election has started");
    }

    /// Makes this server the leader of the next term. Its last entry must be of the current term.
    void elect() {
      stand();
      Await.until(TIMEOUT, log::leads, () -> "not the leader: " + log.status());
    }

    /// Sends entries, or a heartbeat if there are none.
    ///
    /// @param previous has a negative index at the start of the log
    AppendResult append(long term, TermIndex previous, long commit, LogEntryProto... entries)
        throws IOException {
      var request = AppendEntriesRequestProto.newBuilder().setServerRequest(head());
      request.setLeaderTerm(term).setLeaderCommit(commit).addAllEntries(List.of(entries));
      if (previous.getIndex() >= 0) {
        request.setPreviousLog(previous.toProto());
      }
      return AppendEntriesReplyProto.parseFrom(call("raft.append", request.build())).getResult();
    }

    /// Returns whether the server grants its vote to a candidate whose log ends with `last`.
    boolean vote(long term, TermIndex last) throws IOException {
      var request = RequestVoteRequestProto.newBuilder().setServerRequest(head());
      request.setCandidateTerm(term).setCandidateLastEntry(last.toProto());
      return RequestVoteReplyProto.parseFrom(call("raft.vote", request.build()))
          .getServerReply()
          .getSuccess();
    }

    /// Sends a snapshot in one part, and returns whether the server has accepted it.
    boolean install(long term, TermIndex at, String command) throws IOException {
      var image = new RecordingStateMachine();
      var _ = image.apply(List.of(Bytes.utf8(command)));
      Path folder = Files.createTempDirectory(directory, "snapshot");
      Path file = new SnapshotFiles(folder).write(image.capture(), at).file();
      var request = InstallSnapshotRequestProto.newBuilder().setServerRequest(head());
      request
          .setLeaderTerm(term)
          .setLastRaftConfigurationLogEntryProto(configuration(at.getTerm(), 1))
          .getSnapshotChunkBuilder()
          .setRequestId("1")
          .setTermIndex(at.toProto())
          .setDone(true)
          .addFileChunksBuilder()
          .setData(ByteString.copyFrom(Files.readAllBytes(file)));
      return InstallSnapshotReplyProto.parseFrom(call("raft.snapshot", request.build()))
          .getServerReply()
          .getSuccess();
    }

    /// Proposes a command, and returns when its sync has begun. That sync ends with [#resumeSync].
    CompletableFuture<Long> proposeSlowly(String command) {
      stallsSync = true;
      CompletableFuture<Long> outcome = log.propose(Bytes.utf8(command));
      syncStalled.orTimeout(TIMEOUT.toSeconds(), SECONDS).join();
      return outcome;
    }

    void resumeSync() {
      syncResumed.complete(true);
    }

    void commit(String command) {
      log.propose(Bytes.utf8(command)).orTimeout(TIMEOUT.toSeconds(), SECONDS).join();
    }

    void awaitCommands(String... commands) {
      Await.until(
          TIMEOUT,
          () -> state.commands().equals(List.of(commands)),
          () -> "applied " + state.commands() + ": " + log.status());
    }

    TermIndex last() {
      return division().getRaftLog().getLastEntryTermIndex();
    }

    /// The server of Ratis, whose monitor guards its term and role.
    RaftServer.Division division() {
      try {
        Object supervisor = field(log, "supervisor").get(log);
        Object node = field(supervisor, "node").get(supervisor);
        return (RaftServer.Division) field(node, "division").get(node);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("a field was renamed", e);
      }
    }

    @Override
    public void beforeSync() {
      if (stallsSync) {
        syncStalled.complete(true);
        syncResumed.join();
      }
    }

    @Override
    public void electionStarted() {}

    @Override
    public void appended(String follower, int entries, long nanos) {}

    private RaftRpcRequestProto head() {
      var head = RaftRpcRequestProto.newBuilder();
      head.setRequestorId(ByteString.copyFromUtf8("n2"))
          .setReplyId(ByteString.copyFromUtf8(config.id()))
          .getRaftGroupIdBuilder()
          .setId(GroupLayout.GROUP.toByteString());
      return head.build();
    }

    private byte[] call(String method, MessageLite request) {
      return answer(method, Bytes.owning(request.toByteArray()), TIMEOUT).join().shared();
    }

    private CompletableFuture<Bytes> answer(String method, Bytes request, Duration timeout) {
      return methods
          .handler(method)
          .orElseThrow()
          .answer(request)
          .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /// Delivers the calls of a real server.
  private final class Network implements RpcClient {
    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress to, String method, Bytes request, Duration timeout) {
      try {
        if (method.equals("raft.elect")) {
          transferRequested.complete(true);
          return lost();
        }
        if (method.equals("raft.vote")
            && RequestVoteRequestProto.parseFrom(request.shared()).getPreVote()) {
          return lost();
        }
        Server real = servers.get(to.getHostString());
        if (real != null) {
          return real.answer(method, request, timeout);
        }
        return switch (method) {
          case "raft.vote" -> reply(vote(RequestVoteRequestProto.parseFrom(request.shared())));
          case "raft.append" ->
              reply(append(AppendEntriesRequestProto.parseFrom(request.shared())));
          default -> lost();
        };
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    private MessageLite vote(RequestVoteRequestProto request) {
      long term = Math.max(scriptedTerm, request.getCandidateTerm());
      return RequestVoteReplyProto.newBuilder()
          .setServerReply(replyTo(request.getServerRequest(), term == request.getCandidateTerm()))
          .setTerm(term)
          .build();
    }

    private MessageLite append(AppendEntriesRequestProto request) {
      long term = Math.max(scriptedTerm, request.getLeaderTerm());
      boolean accepted = term == request.getLeaderTerm();
      if (!accepted) {
        rejecting.add(request.getServerRequest().getReplyId().toStringUtf8());
      }
      long last =
          request.getEntriesCount() == 0 ? -1 : request.getEntriesList().getLast().getIndex();
      return AppendEntriesReplyProto.newBuilder()
          .setServerReply(replyTo(request.getServerRequest(), accepted))
          .setTerm(term)
          .setResult(accepted ? AppendResult.SUCCESS : AppendResult.NOT_LEADER)
          .setMatchIndex(last)
          .setFollowerCommit(-1)
          .build();
    }

    private static RaftRpcReplyProto.Builder replyTo(RaftRpcRequestProto request, boolean success) {
      return RaftRpcReplyProto.newBuilder()
          .setRequestorId(request.getRequestorId())
          .setReplyId(request.getReplyId())
          .setSuccess(success);
    }

    private static CompletableFuture<Bytes> reply(MessageLite reply) {
      return CompletableFuture.completedFuture(Bytes.owning(reply.toByteArray()));
    }

    private static CompletableFuture<Bytes> lost() {
      return CompletableFuture.failedFuture(
          new RpcException(RpcException.Reason.LOST, "no answer"));
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request) {
      throw new UnsupportedOperationException("Raft uses no streams");
    }

    @Override
    public void close() {}
  }
}
