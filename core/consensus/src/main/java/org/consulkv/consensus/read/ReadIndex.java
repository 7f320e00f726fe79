package org.consulkv.consensus.read;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.consensus.peer.PeerCalls;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.peer.RaftState;
import org.consulkv.ports.ApplyWait;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;

/// Determines which entry must have been applied before a linearizable read may use the state. The
/// leader reads its commit index and then confirms that a majority knows of no later term: a leader
/// of a later term would have been elected after the read began. A follower asks the leader for the
/// index. Both then wait until they have applied that entry.
///
/// Threading: thread-safe.
public final class ReadIndex {
  public static final String TERM = "raft.term";
  public static final String READ = "raft.read";

  /// Reads fail if this server takes longer to apply committed entries.
  static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

  /// A follower that takes longer passes reads to the leader.
  static final Duration PROMPT_TIMEOUT = Duration.ofMillis(200);

  private final Supplier<? extends @Nullable RaftState> state;
  private final PeerCalls peers;
  private final RaftPeerFilter peerFilter;
  private final ApplyWait fullWait;
  private final ApplyWait promptWait;
  private final Duration timeout;
  private final RequestCoalescer<ReadPoint> confirmed;
  private final RequestCoalescer<ReadPoint> fetched;

  /// @param index the entry that reads must wait for
  /// @param applied completes when this server has applied it
  /// @param usable the result of [ReadIndex#tryBarrier]
  private record ReadPoint(
      long index, CompletableFuture<Void> applied, CompletableFuture<Boolean> usable) {}

  /// @param state returns null while the log is not open
  /// @param peerFilter decides whose confirmations count
  /// @param applied returns a future that completes when this server has applied the entry with
  ///   that index
  /// @param timeout for the answers of a majority
  public ReadIndex(
      Supplier<? extends @Nullable RaftState> state,
      PeerCalls peers,
      RaftPeerFilter peerFilter,
      LongFunction<CompletableFuture<Void>> applied,
      Timers timers,
      Duration timeout) {
    this.state = state;
    this.peers = peers;
    this.peerFilter = peerFilter;
    fullWait = new ApplyWait(applied, timers, APPLY_TIMEOUT);
    promptWait = new ApplyWait(applied, timers, PROMPT_TIMEOUT);
    this.timeout = timeout;
    this.confirmed =
        new RequestCoalescer<>(
            this::confirm,
            timers,
            timeout,
            () ->
                noLeader(
                    "timed out waiting for a majority to confirm that this server is the leader"));
    this.fetched =
        new RequestCoalescer<>(
            this::fetch,
            timers,
            Durations.multiply(timeout, 2),
            () -> noLeader("timed out waiting for the leader"));
  }

  /// Registers the methods that other servers call.
  public void registerMethods(RpcMethods methods) {
    methods.on(
        TERM,
        serverId ->
            answer(() -> currentTerm(serverId.toUtf8()))
                .thenApply(term -> term.concat(peerFilter.identity())));
    methods.on(READ, _ -> answer(this::confirmedIndex));
  }

  /// Completes when the state of this server has everything that was acknowledged to any client
  /// before the call.
  public CompletableFuture<Void> barrier() {
    return nextReadPoint().thenCompose(ReadPoint::applied);
  }

  /// Like [#barrier], but completes with false if a follower needs more than [#PROMPT_TIMEOUT].
  public CompletableFuture<Boolean> tryBarrier() {
    return nextReadPoint().thenCompose(ReadPoint::usable);
  }

  private CompletableFuture<ReadPoint> nextReadPoint() {
    RaftState current = state.get();
    boolean leads = current != null && current.leads();
    return (leads ? confirmed : fetched).join();
  }

  /// Checks the id because the leader counts answers per server, and this one may have the former
  /// address of another.
  private CompletableFuture<Long> currentTerm(String serverId) {
    RaftState current = requireOpen();
    if (!serverId.equals(current.id())) {
      throw noLeader("another server has this address now");
    }
    return CompletableFuture.completedFuture(current.term());
  }

  private CompletableFuture<Long> confirmedIndex() {
    if (!requireOpen().leads()) {
      throw noLeader("this server is not the leader");
    }
    return confirmed.join().thenApply(ReadPoint::index);
  }

  private CompletableFuture<ReadPoint> confirm() {
    RaftState leader = requireOpen();
    long term = leader.term();
    if (!leader.leads() || leader.term() != term) {
      throw noLeader("this server is not the leader");
    }
    long index = leader.commitIndex();
    return new Confirmation(leader.voters(), term)
        .start(leader.id())
        .thenApply(_ -> {
          CompletableFuture<Void> applied = applied(index);
          return new ReadPoint(index, applied, applied.thenApply(_ -> true));
        });
  }

  private CompletableFuture<ReadPoint> fetch() {
    String leader = requireOpen().leader().orElseThrow(() -> noLeader("no known leader"));
    return peers
        .call(leader, READ, Bytes.EMPTY, Durations.multiply(timeout, 2))
        .handle((answer, failure) -> {
          if (failure != null) {
            throw noLeader(
                "the leader cannot be reached: " + AsyncErrors.cause(failure).getMessage());
          }
          long index = toLong(answer);
          return new ReadPoint(index, applied(index), promptWait.await(index));
        });
  }

  private CompletableFuture<Void> applied(long index) {
    return fullWait
        .await(index)
        .thenAccept(inTime -> {
          if (!inTime) {
            throw noLeader("timed out waiting until this server has applied all committed entries");
          }
        });
  }

  private RaftState requireOpen() {
    RaftState current = state.get();
    if (current == null) {
      throw noLeader("the log is not open");
    }
    return current;
  }

  private static CompletableFuture<Bytes> answer(Supplier<CompletableFuture<Long>> index) {
    CompletableFuture<Long> found;
    try {
      found = index.get();
    } catch (LogException e) {
      found = CompletableFuture.failedFuture(e);
    }
    return found.handle((value, failure) -> {
      if (failure != null) {
        throw new RpcException(
            RpcException.Reason.NO_LEADER, String.valueOf(AsyncErrors.cause(failure).getMessage()));
      }
      return Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    });
  }

  private static long toLong(Bytes bytes) {
    return ByteBuffer.wrap(bytes.shared()).getLong();
  }

  private static LogException noLeader(String why) {
    return new LogException(Reason.NO_LEADER, why);
  }

  /// One request to all voters, which completes when a majority knows of no later term.
  private final class Confirmation {
    private final List<Set<String>> groups;
    private final long term;
    private final Set<String> confirming = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /// @param groups a majority of each is needed; there are two while the configuration changes
    Confirmation(List<Set<String>> groups, long term) {
      this.groups = groups;
      this.term = term;
    }

    CompletableFuture<Void> start(String self) {
      confirm(self);
      if (end.isDone()) {
        return end; // this server is the only voter
      }
      List<String> others =
          groups.stream().flatMap(Set::stream).distinct().filter(id -> !id.equals(self)).toList();
      var unanswered = new AtomicInteger(others.size());
      var calls =
          others.stream()
              .map(other -> peers.call(other, TERM, Bytes.utf8(other), timeout))
              .toList();
      for (int i = 0; i < calls.size(); i++) {
        String other = others.get(i);
        var _ =
            calls
                .get(i)
                .whenComplete((answer, failure) -> {
                  if (failure == null) {
                    count(other, answer);
                  }
                  if (unanswered.decrementAndGet() == 0) {
                    end.completeExceptionally(
                        noLeader("no majority confirmed that this server is the leader"));
                  }
                });
      }
      return end.whenComplete((_, _) -> calls.forEach(call -> call.cancel(false)));
    }

    private void count(String other, Bytes answer) {
      if (!peerFilter.accepts(answer.slice(Long.BYTES, answer.length()))) {
        return; // the cluster was recovered without one of the two servers
      }
      if (toLong(answer) > term) {
        end.completeExceptionally(noLeader("another server is the leader"));
      } else {
        confirm(other);
      }
    }

    private void confirm(String voter) {
      confirming.add(voter);
      if (groups.stream().allMatch(this::hasMajority)) {
        end.complete(null);
      }
    }

    private boolean hasMajority(Set<String> group) {
      return 2 * group.stream().filter(confirming::contains).count() > group.size();
    }
  }
}
