package org.consulkv.simulator.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.batch.Batcher;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.read.ReadIndex;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.DurableLog;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.LogStatus.Role;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Startup;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.rpc.RpcMethods;

/// The log of one simulated server, from its start to its crash or close. [Consensus] replaces
/// Ratis. Group commit and read barriers are those of `RatisLog`, because they need only ports.
///
/// Threading: confined to the simulation's thread.
public final class SimulatedLog<R> implements DurableLog<R> {
  /// The commit index is saved this often.
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /// Another server counts as healthy for this long after a message.
  private static final Duration REPORT_LIFETIME = Duration.ofSeconds(3);

  final Host host;
  final Consensus consensus;

  private final Applier<R> applier;
  private final Batcher<R> batcher;
  private final Membership membership;
  private final ReadIndex readIndex;
  private final RpcMethods methods = new RpcMethods();
  private final LogHealth health = new Health();
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  /// The entries that this leader has appended and not applied, the oldest first.
  private final Map<Entry, Batch<R>> inFlight = new LinkedHashMap<>();

  private final Map<String, Long> lastMessageNanos = new TreeMap<>();
  private final List<LeadershipListener> leadershipListeners = new ArrayList<>();
  private final List<Runnable> readyListeners = new ArrayList<>();

  /// The tasks of the thread that notifies the listeners.
  private final Deque<Runnable> notifications = new ArrayDeque<>();

  private boolean notifiedLeads;
  private long replayedIndex;
  private boolean wasCaughtUp;
  private boolean confirmed;

  SimulatedLog(Host host, StateMachine<R> machine) {
    this.host = host;
    this.applier = new Applier<>(host, machine, this::applied);
    this.consensus = new Consensus(host, applier, this::steppedDown);
    this.batcher =
        new Batcher<>(
            LogLimits.DEFAULT,
            new Batcher.Linger(() -> !consensus.isSoleVoter(), host.clock, host),
            this::append);
    this.membership = new Membership(host, consensus, batcher);
    this.readIndex =
        new ReadIndex(
            () -> host.isStopped() ? null : consensus,
            this::call,
            RaftPeerFilter.NONE,
            applier::reached,
            host,
            host.group.settings.electionTimeout());
    readIndex.registerMethods(methods);
    host.soon(this::load);
  }

  private void load() {
    boolean _ = applier.restoreSnapshot();
    applier.commit(host.disk.last.upTo(host.disk.savedCommitIndex));
    replayedIndex = applier.commitIndex();
    wasCaughtUp = host.disk.savedCaughtUp;
    if (replayedIndex < host.disk.highestAppliedIndex && !consensus.isSoleVoter()) {
      host.report(LogEvent.RESTARTED_WITH_OLDER_STATE);
    }
    consensus.start();
    host.after(host.upTo(PROGRESS_INTERVAL), this::saveProgress);
    catchUp();
    opened.complete(null);
  }

  private void saveProgress() {
    if (!consensus.isSoleVoter()) {
      host.disk.savedCommitIndex = applier.commitIndex();
      host.disk.savedCaughtUp |= confirmed;
    }
    host.after(PROGRESS_INTERVAL, this::saveProgress);
  }

  /// Asks for a read barrier until one succeeds, so that the confirmation needs no client.
  private void catchUp() {
    if (!confirmed) {
      AsyncErrors.whenDone(
          readBarrier(), (_, _) -> host.after(Duration.ofMillis(100), this::catchUp));
    }
  }

  /// Completes when the snapshot is loaded. Until then, the log behaves as one without a leader.
  @Override
  public CompletableFuture<Void> opened() {
    return opened.copy();
  }

  /// Starts a cluster on a log without members, with this server as the only voter. Unlike
  /// `RatisLog`, it returns before this server leads.
  @Override
  public void bootstrap(Peer self) {
    Invariant.check(
        opened.isDone() && host.disk.last.index < 0,
        "the log of %s is not open and empty",
        host.id);
    host.disk.last = Entry.emptyLog(List.of(self));
    consensus.stand();
  }

  /// Applies no entries for a time, as with a busy apply thread. They are still acknowledged.
  public void stallApply(Duration time) {
    applier.stall(time);
  }

  /// Steps down and starts an election at once. Does nothing unless it leads other voters.
  public void standAgain() {
    host.soon(() -> {
      if (leads() && host.disk.last.voters().contains(host.id) && !consensus.isSoleVoter()) {
        consensus.stand();
      }
    });
  }

  /// Ends the process. The other servers see its sockets close, if the network still delivers the
  /// messages of this call. No future completes, and no listener is called.
  public void kill() {
    host.disk.last.peers.stream()
        .filter(peer -> !peer.id().equals(host.id))
        .forEach(peer -> host.send(peer.id(), other -> other.consensus.exited(host.id)));
    stop();
  }

  /// As [#kill], but the other servers have to time out, and entries that are not synced are lost.
  public void cutPower() {
    if (!host.isStopped()) {
      consensus.loseUnsyncedEntries();
      stop();
    }
  }

  private void stop() {
    if (!host.isStopped()) {
      host.stop();
      inFlight.keySet().forEach(entry -> host.group.abandoned(host.id, entry));
    }
  }

  @Override
  public void close() {
    if (host.isStopped()) {
      return;
    }
    kill();
    var _ = batcher.pause();
    failInFlight("the command may be applied: the log is closed");
    batcher.close(new LogException(Reason.NO_LEADER, "the log is closed"));
    notifications.clear();
    notifyListeners(false);
  }

  /// Notes a message from another server, and returns whether this log can handle it.
  boolean receives(String from) {
    lastMessageNanos.put(from, host.clock.nanos());
    return opened.isDone();
  }

  @Override
  public CompletableFuture<R> propose(Bytes command) {
    if (leads()) {
      host.group.proposed(host.id, consensus.term());
    }
    return batcher.propose(command);
  }

  private void append(Batch<R> batch) {
    if (!leads() || !host.disk.last.voters().contains(host.id)) {
      batch.fail(new LogException(Reason.NO_LEADER, host.id + " is not the leader"));
      return;
    }
    Entry entry = host.disk.last.append(consensus.term(), batch.commands());
    inFlight.put(entry, batch);
    consensus.append(entry);
  }

  private void applied(Entry entry, List<R> outcomes) {
    Batch<R> batch = inFlight.remove(entry);
    if (batch != null) {
      batch.complete(outcomes);
    }
    if (entry.commands.isEmpty()) {
      if (leads()) {
        consensus.lastContact.update(consensus.term());
        notifyLater(() -> notifyListeners(true));
      }
      List.copyOf(readyListeners).forEach(Runnable::run);
    }
  }

  private void steppedDown() {
    notifyLater(() -> notifyListeners(false));
    inFlight.keySet().forEach(entry -> host.group.abandoned(host.id, entry));
    failInFlight("leadership was lost while committing; the command may be applied");
  }

  private void failInFlight(String why) {
    List<Batch<R>> batches = List.copyOf(inFlight.values());
    inFlight.clear();
    batches.forEach(batch -> batch.fail(new LogException(Reason.UNKNOWN, why)));
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    CompletableFuture<Void> barrier =
        leads() && consensus.isSoleVoter()
            ? CompletableFuture.completedFuture(null)
            : readIndex.barrier();
    return confirmed ? barrier : barrier.thenRun(() -> confirmed = true);
  }

  @Override
  public CompletableFuture<Boolean> tryReadBarrier() {
    if (leads()) {
      return readBarrier().thenApply(_ -> true);
    }
    return readIndex
        .tryBarrier()
        .thenApply(isCurrent -> {
          confirmed |= isCurrent;
          if (!isCurrent) {
            host.report(LogEvent.FOLLOWER_LAGGED);
          }
          return isCurrent;
        });
  }

  /// A call whose messages are lost never completes; [ReadIndex] has its own timeouts.
  private CompletableFuture<Bytes> call(String id, String method, Bytes request, Duration timeout) {
    var response = new CompletableFuture<Bytes>();
    host.send(
        id,
        other ->
            AsyncErrors.whenDone(
                other.methods.handler(method).orElseThrow().answer(request),
                (answer, failure) ->
                    other.host.send(
                        host.id,
                        _ -> {
                          if (host.isStopped()) {
                            return; // the caller's process has been replaced
                          }
                          if (failure == null) {
                            response.complete(answer);
                          } else {
                            response.completeExceptionally(failure);
                          }
                        })));
    return response;
  }

  @Override
  public LogStatus status() {
    Disk disk = host.disk;
    return new LogStatus(
        host.id,
        host.isStopped() ? Role.FOLLOWER : consensus.role(),
        leader(),
        disk.last.peers,
        disk.last.peersIndex + 1,
        disk.term,
        disk.last.index + 1,
        disk.last.term,
        applier.commitIndex() + 1,
        applier.appliedIndex() + 1,
        disk.snapshotIndex() + 1,
        disk.snapshot == null ? 0 : disk.snapshot.at().term,
        applier.commitIndex() - applier.appliedIndex(),
        lastContact());
  }

  @Override
  public boolean leads() {
    return !host.isStopped() && consensus.leads();
  }

  @Override
  public Optional<String> leader() {
    return host.isStopped() ? Optional.empty() : consensus.leader();
  }

  @Override
  public Duration lastContact() {
    return consensus.isElected() ? Duration.ZERO : consensus.lastContact.elapsed();
  }

  @Override
  public Duration timeWithoutLeader(long afterTerm, long term) {
    return consensus.lastContact.silenceBetween(afterTerm, term);
  }

  @Override
  public long appliedIndex() {
    return applier.appliedIndex();
  }

  @Override
  public CompletableFuture<Void> reached(long index) {
    return applier.reached(index);
  }

  @Override
  public LogMembership membership() {
    return membership;
  }

  @Override
  public LogHealth health() {
    return health;
  }

  @Override
  public void onLeadership(LeadershipListener listener) {
    notifyLater(() -> {
      leadershipListeners.add(listener);
      if (notifiedLeads) {
        listener.leads(true);
      }
    });
  }

  @Override
  public void onLeaderReady(Runnable listener) {
    readyListeners.add(listener);
  }

  private void notifyLater(Runnable notification) {
    notifications.add(notification);
    host.soon(() -> notifications.remove().run());
  }

  private void notifyListeners(boolean leads) {
    confirmed |= leads;
    if (notifiedLeads != leads) {
      notifiedLeads = leads;
      leadershipListeners.forEach(listener -> listener.leads(leads));
    }
  }

  @Override
  public CompletableFuture<Void> compact() {
    var done = new CompletableFuture<Void>();
    host.soon(() -> {
      applier.takeSnapshot();
      done.complete(null);
    });
    return done;
  }

  /// A server that is never degraded, with the phases of `StartupTracker`.
  private final class Health implements LogHealth {
    @Override
    public ServerCondition condition() {
      return ServerCondition.HEALTHY;
    }

    @Override
    public Startup startup() {
      long applied = applier.appliedIndex();
      if (confirmed && !applier.isEmpty()) {
        return Startup.CONFIRMED;
      }
      if (!opened.isDone()) {
        return new Startup(Startup.Phase.VERIFYING, 0, 0);
      }
      if (applied < replayedIndex) {
        return new Startup(Startup.Phase.REPLAYING, applied + 1, replayedIndex + 1);
      }
      return wasCaughtUp && !applier.isEmpty()
          ? Startup.LOADED
          : new Startup(Startup.Phase.WAITING, applied + 1, 0);
    }

    /// Followers exchange messages only while they have no leader.
    @Override
    public Map<String, ServerCondition> peers() {
      var peers = new TreeMap<String, ServerCondition>();
      lastMessageNanos.forEach((id, nanos) -> {
        if (!host.hasPassed(REPORT_LIFETIME, nanos)) {
          peers.put(id, ServerCondition.HEALTHY);
        }
      });
      return peers;
    }

    @Override
    public void onChange(Consumer<ServerCondition> listener) {}

    /// Nothing damages a simulated disk, so the cause is a bug in apply.
    @Override
    public void diverged(String detail) {
      host.soon(() -> {
        throw new Invariant.Broken("the state of " + host.id + " has diverged: " + detail);
      });
    }
  }
}
