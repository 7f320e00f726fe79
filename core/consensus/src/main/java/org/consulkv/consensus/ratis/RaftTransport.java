package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.peer.PeerReports;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends and receives the Raft messages of Ratis over [RaftRpc].
///
/// Threading: thread-safe. Requests are processed on one thread in the order of their arrival.
final class RaftTransport implements RaftServerRpc {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);

  private static final String APPEND_ENTRIES = "raft.append";
  private static final String REQUEST_VOTE = "raft.vote";
  private static final String START_ELECTION = "raft.elect";
  private static final String INSTALL_SNAPSHOT = "raft.snapshot";

  /// A follower answers after it has installed the snapshot.
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);

  /// Protobuf field that is added to every request, with the identity of the sender's cluster.
  /// Messages of Ratis have no field with this number, and its parser ignores the field.
  private static final int CLUSTER_IDENTITY_FIELD = 8300;

  /// Limit of the requests that wait for the thread, which may itself wait for a disk that hangs.
  private static final int MAX_QUEUED_REQUESTS = 64;

  private final RpcType type;
  private final RaftServer server;
  private final RaftReceiver receiver;
  private final RaftRpc rpc;
  private final Duration timeout;

  private final Elections elections;
  private final ExecutorService thread =
      ThreadPool.of("raft-receive", 1, MAX_QUEUED_REQUESTS, new ThreadPoolExecutor.AbortPolicy());

  RaftTransport(RpcType type, RaftServer server, RaftRpc rpc) {
    this.type = type;
    this.server = server;
    this.receiver = new RaftReceiver(server);
    this.rpc = rpc;
    this.timeout = RatisSettings.requestTimeout(server.getProperties());
    this.elections = new Elections(server, receiver, rpc);
  }

  Elections elections() {
    return elections;
  }

  PeerReports reports() {
    return rpc.reports();
  }

  /// Sends entries or a heartbeat to a follower.
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
    RaftRpcRequestProto head = request.getServerRequest();
    long startNanos = System.nanoTime();
    return send(head, APPEND_ENTRIES, request, timeout)
        .thenApply(bytes -> {
          rpc.observer()
              .appended(
                  head.getReplyId().toStringUtf8(),
                  request.getEntriesCount(),
                  System.nanoTime() - startNanos);
          return parse(AppendEntriesReplyProto.parser(), bytes);
        });
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return wait(append(request));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    return elections.ask(
        request,
        () ->
            wait(
                send(request.getServerRequest(), REQUEST_VOTE, request, timeout)
                    .thenApply(bytes -> parse(RequestVoteReplyProto.parser(), bytes))));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(
      StartLeaderElectionRequestProto request) {
    try {
      return wait(
          send(request.getServerRequest(), START_ELECTION, request, timeout)
              .thenApply(bytes -> parse(StartLeaderElectionReplyProto.parser(), bytes)));
    } catch (IOException e) {
      // After an early exception, Ratis would refuse all writes. After a refusal, the transfer
      // times out.
      LOG.atWarn()
          .addKeyValue("error", e.getMessage())
          .log("failed to ask a server to take over leadership");
      return StartLeaderElectionReplyProto.getDefaultInstance();
    }
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return wait(
        send(request.getServerRequest(), INSTALL_SNAPSHOT, request, SNAPSHOT_TIMEOUT)
            .thenApply(bytes -> parse(InstallSnapshotReplyProto.parser(), bytes)));
  }

  /// Runs [RaftReceiver#bootstrap] between the requests of other servers. Blocks.
  void bootstrap(RaftPeer self) throws IOException {
    var _ =
        wait(
            thread.submit(() -> {
              receiver.bootstrap(self);
              return self;
            }));
  }

  /// Starts an election between the requests of other servers, as if the leader had asked for it.
  ///
  /// @return whether it has started
  CompletableFuture<Boolean> stand(RaftPeerId leader, TermIndex last) {
    var started = new CompletableFuture<Boolean>();
    thread.execute(() -> {
      try {
        started.complete(
            elections.stand(receiver.electionRequest(leader, last)).getServerReply().getSuccess());
      } catch (IOException | RuntimeException e) {
        started.completeExceptionally(e);
      } catch (OutOfMemoryError e) { // a change of role starts threads
        started.complete(false);
        rpc.threads().uncaughtException(Thread.currentThread(), e);
      }
    });
    return started;
  }

  @Override
  public void start() {
    RpcMethods methods = rpc.methods();
    methods.on(
        APPEND_ENTRIES,
        handler(
            AppendEntriesRequestProto.parser(),
            AppendEntriesRequestProto::getServerRequest,
            this::processAppend));
    methods.on(
        REQUEST_VOTE,
        handler(
            RequestVoteRequestProto.parser(),
            RequestVoteRequestProto::getServerRequest,
            request -> CompletableFuture.completedFuture(elections.vote(request))));
    methods.on(
        START_ELECTION,
        handler(
            StartLeaderElectionRequestProto.parser(),
            StartLeaderElectionRequestProto::getServerRequest,
            request -> CompletableFuture.completedFuture(elections.stand(request))));
    methods.on(
        INSTALL_SNAPSHOT,
        handler(
            InstallSnapshotRequestProto.parser(),
            InstallSnapshotRequestProto::getServerRequest,
            request -> {
              requireAcceptedLeader(request.getLeaderTerm());
              return CompletableFuture.completedFuture(receiver.installSnapshot(request));
            }));
  }

  private CompletableFuture<AppendEntriesReplyProto> processAppend(
      AppendEntriesRequestProto request) throws IOException {
    requireAcceptedLeader(request.getLeaderTerm());
    if (request.getEntriesCount() > 0) {
      return receiver.append(request).thenApply(this::recordContact);
    }
    long startNanos = System.nanoTime();
    return receiver
        .append(request)
        .thenApply(reply -> {
          rpc.observer().heartbeatProcessed(System.nanoTime() - startNanos);
          return recordContact(reply);
        });
  }

  /// Ratis itself rejects the leader of an earlier term, and reports the current one to it.
  private void requireAcceptedLeader(long leaderTerm) throws IOException {
    if (leaderTerm >= server.getDivision(GroupLayout.GROUP).getInfo().getCurrentTerm()
        && !rpc.eligibility().follows(leaderTerm)) {
      throw new IOException("this server lost the end of its log, and waits for a new term");
    }
  }

  private AppendEntriesReplyProto recordContact(AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.NOT_LEADER) {
      rpc.lastContact().update(reply.getTerm());
    }
    return rpc.readers().report(reply);
  }

  /// Processes a request on this server.
  private interface Processor<Q, A> {
    CompletableFuture<A> process(Q request) throws IOException;
  }

  /// Returns the part of a request that names its recipient.
  private interface RequestHeader<Q> {
    RaftRpcRequestProto of(Q request);
  }

  private <Q extends Message, A extends MessageLite> RpcHandler handler(
      Parser<Q> parser, RequestHeader<Q> head, Processor<Q, A> processor) {
    return bytes -> {
      var answer = new CompletableFuture<Bytes>();
      try {
        thread.execute(() -> {
          try {
            answer(parse(parser, bytes), head, processor, answer);
          } catch (RpcException malformed) {
            answer.completeExceptionally(malformed);
          } catch (OutOfMemoryError e) { // a change of role starts threads
            answer.completeExceptionally(unavailable());
            rpc.threads().uncaughtException(Thread.currentThread(), e);
          }
        });
      } catch (RejectedExecutionException closed) {
        answer.completeExceptionally(unavailable());
      }
      return answer;
    };
  }

  private <Q extends Message, A extends MessageLite> void answer(
      Q request,
      RequestHeader<Q> head,
      Processor<Q, A> processor,
      CompletableFuture<Bytes> answer) {
    if (!head.of(request).getReplyId().equals(server.getId().toByteString())) {
      answer.completeExceptionally(
          new RpcException(Reason.UNREACHABLE, "another server has this address now"));
      return;
    }
    if (!rpc.peerFilter().accepts(clusterIdentity(request))) {
      answer.completeExceptionally(
          new RpcException(Reason.REFUSED, "this server belongs to another cluster"));
      return;
    }
    try {
      CompletableFuture<A> processed = processor.process(request);
      elections.saveTerm();
      var _ =
          processed.whenComplete((reply, failure) -> {
            if (failure == null) {
              answer.complete(Bytes.owning(reply.toByteArray()));
            } else {
              answer.completeExceptionally(toRpcException(failure));
            }
          });
    } catch (IOException | RuntimeException e) {
      answer.completeExceptionally(toRpcException(e));
    }
  }

  private static RpcException toRpcException(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof IOException) {
      return new RpcException(Reason.LOST, String.valueOf(cause.getMessage()), cause);
    }
    LOG.debug("failed to process a Raft message", cause);
    return new RpcException(Reason.LOST, "malformed Raft message", cause);
  }

  private static RpcException unavailable() {
    return new RpcException(Reason.UNREACHABLE, "the log is not open");
  }

  private CompletableFuture<Bytes> send(
      RaftRpcRequestProto head, String method, MessageLite request, Duration maxWait) {
    return rpc.call(head.getReplyId().toStringUtf8(), method, encode(request), maxWait);
  }

  /// Encodes the request with the identity of the cluster.
  private Bytes encode(MessageLite request) {
    byte[] cluster = rpc.peerFilter().identity().shared();

    byte[] encoded =
        new byte
            [request.getSerializedSize()
                + CodedOutputStream.computeByteArraySize(CLUSTER_IDENTITY_FIELD, cluster)];
    CodedOutputStream out = CodedOutputStream.newInstance(encoded);
    try {
      request.writeTo(out);
      out.writeByteArray(CLUSTER_IDENTITY_FIELD, cluster);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode a Raft message", e);
    }
    return Bytes.owning(encoded);
  }

  /// The cluster identity in a request; empty if it has none.
  private static Bytes clusterIdentity(Message request) {
    List<ByteString> given =
        request.getUnknownFields().getField(CLUSTER_IDENTITY_FIELD).getLengthDelimitedList();
    return given.isEmpty() ? Bytes.EMPTY : Bytes.owning(given.getLast().toByteArray());
  }

  private static <T> T parse(Parser<T> parser, Bytes bytes) {
    try {
      ByteString shared = UnsafeByteOperations.unsafeWrap(bytes.shared());
      return parser.parseFrom(shared);
    } catch (IOException e) {
      throw new RpcException(Reason.LOST, "malformed Raft message", e);
    }
  }

  private static <T> T wait(Future<T> answer) throws IOException {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      answer.cancel(false);
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException().initCause(e);
    }
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return InetSocketAddress.createUnresolved("localhost", 1); // Ratis only logs it
  }

  @Override
  public void handleException(RaftPeerId id, Exception failure, boolean reconnect) {
    // RpcConnections reconnects by itself.
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      if (peer.getAddress() != null) {
        rpc.addConfiguredAddress(peer.getId().toString(), peer.getAddress());
      }
    }
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public void close() {
    for (String method :
        new String[] {APPEND_ENTRIES, REQUEST_VOTE, START_ELECTION, INSTALL_SNAPSHOT}) {
      rpc.methods().on(method, _ -> CompletableFuture.failedFuture(unavailable()));
    }
    thread.shutdown();
    receiver.close();
  }
}
