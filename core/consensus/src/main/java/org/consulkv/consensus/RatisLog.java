package org.consulkv.consensus;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.batch.Batcher;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.election.CrashDetector;
import org.consulkv.consensus.election.EarlyElection;
import org.consulkv.consensus.health.HealthMonitor;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.ratis.RatisMembership;
import org.consulkv.consensus.ratis.RatisNode;
import org.consulkv.consensus.ratis.Readers;
import org.consulkv.consensus.read.ReadIndex;
import org.consulkv.consensus.repair.StateTransfer;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.supervisor.LeadershipNotifier;
import org.consulkv.consensus.supervisor.RatisLauncher;
import org.consulkv.consensus.supervisor.RatisSupervisor;
import org.consulkv.consensus.supervisor.StartupTracker;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.DurableLog;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcMethods;

/// The replicated log, based on Apache Ratis: every acknowledged command is on the disks of a
/// majority. Group commit lets many commands share one entry and one fsync.
///
/// Threading: thread-safe. Outcomes are completed on the apply thread of Ratis.
public final class RatisLog<R> implements DurableLog<R> {
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(100);

  private final Batcher<R> batcher;
  private final DiskSpaceGuard disk;
  private final RaftRpc rpc;
  private final Replica<R> replica;
  private final RatisSupervisor<R> supervisor;
  private final RatisMembership<R> membership;
  private final ReadIndex readIndex;
  private final CrashDetector crashes;
  private final EarlyElection earlyElection;
  private final HealthMonitor health;
  private final StartupTracker startup;
  private final PeriodicTask catchUp;
  private final CompletableFuture<Void> opened = new CompletableFuture<>();
  private final SystemTimers timers = new SystemTimers();

  /// `timers` are too coarse, and must not wait for Ratis: they detect that it hangs.
  private final ScheduledExecutorService lingerThread =
      ThreadPool.scheduling(
          "raft-linger",
          new ThreadPoolExecutor.DiscardPolicy()); // a closed batcher has no commands

  private final LeadershipNotifier leadership;
  private final ExecutorService leadershipThread = ThreadPool.of("raft-leadership", 1);

  RatisLog(
      RatisLogConfig config,
      StateMachine<R> machine,
      Consumer<? super Throwable> fatal,
      RaftRpc rpc,
      DiskSpaceGuard disk) {
    Consumer<Throwable> failed =
        broken -> {
          stopApplying();
          fatal.accept(broken);
        };
    this.disk = disk;
    this.rpc = rpc;
    this.leadership = new LeadershipNotifier(leadershipThread);
    this.batcher =
        new Batcher<>(
            config.limits(),
            new Batcher.Linger(this::isReplicating, new SystemClock(), this::afterLinger),
            this::append);
    this.replica = new Replica<>(machine, failed);
    this.startup = new StartupTracker(replica);
    leadership.add(_ -> startup.confirm()); // the first change is always a gain
    this.catchUp =
        new PeriodicTask("catch_up", timers, Backoff.fixed(CATCH_UP_PAUSE), _ -> tryToCatchUp());
    this.supervisor =
        new RatisSupervisor<>(config, replica, disk, leadership, rpc, startup, timers, failed);
    this.membership = new RatisMembership<>(supervisor::node, batcher);
    this.readIndex =
        new ReadIndex(
            supervisor::node,
            rpc::call,
            rpc.peerFilter(),
            replica::reached,
            timers,
            Duration.ofMillis(RatisLogConfig.electionMillis(config.raftMultiplier())));
    readIndex.registerMethods(rpc.methods());
    var clock = new SystemClock();
    this.earlyElection =
        new EarlyElection(
            () -> rpc.peerFilter().mayVote() ? supervisor.node() : null,
            rpc::call,
            this::hasCrashed,
            rpc.eligibility(),
            clock,
            timers);
    earlyElection.registerMethods(rpc.methods());
    this.crashes =
        new CrashDetector(config.id(), rpc::call, clock, timers, earlyElection::crashNoticed);
    crashes.registerMethods(rpc.methods());
    this.health =
        new HealthMonitor(
            config.id(), supervisor, membership, rpc, crashes, startup, timers, leadershipThread);
    rpc.methods()
        .onStream(
            StateTransfer.METHOD,
            new StateTransfer(supervisor::node, replica, readIndex, rpc.reports())::send);
  }

  /// Binds the server port and returns. Another thread then verifies and repairs the files in the
  /// directory, restores the state machine, and joins the Raft group: see [#opened]. Until then,
  /// the log behaves as one without a leader.
  ///
  /// @param fatal notified if applying a command failed, or Ratis hangs; the log is closed by then
  ///   and the node must stop
  /// @param addresses current addresses of the other servers
  /// @param methods served on the server port; the log adds its own, whose names start with `raft.`
  /// @param peerFilter decides which servers belong to the same cluster
  /// @throws IOException if the directory cannot be created or the port is in use
  public static <R> RatisLog<R> start(
      RatisLogConfig config,
      StateMachine<R> machine,
      Consumer<? super Throwable> fatal,
      AddressBook addresses,
      RpcMethods methods,
      RaftPeerFilter peerFilter)
      throws IOException {
    // Ratis registers with JMX after it has read the log, and starting JMX takes about 0.1 s.
    Thread.ofPlatform()
        .daemon()
        .name("jmx-prepare")
        .start(ManagementFactory::getPlatformMBeanServer);
    Files.createDirectories(config.directory());
    RaftRpc rpc = RaftRpc.open(config, addresses, methods, peerFilter);
    var log = new RatisLog<>(config, machine, fatal, rpc, DiskSpaceGuard.of(config.directory()));
    Thread.ofPlatform().daemon().name("raft-start").start(log::load);
    return log;
  }

  void load() {
    try {
      supervisor.start();
      health.start();
      catchUp.start();
      opened.complete(null);
    } catch (IOException | RuntimeException | Error e) {
      opened.completeExceptionally(e);
    }
  }

  /// Completes when the files are loaded and Ratis runs, or waits for a repair. A sole voter leads
  /// by then, unless its log takes long to replay.
  ///
  /// @return fails with a `DamagedLogException` if acknowledged commands may be missing and no
  ///   other server has them, or with another `IOException` if the directory cannot be used. The
  ///   log must still be closed then
  @Override
  public CompletableFuture<Void> opened() {
    return opened.copy();
  }

  /// Asks for a read barrier until one succeeds, so that the confirmation needs no client.
  private CompletableFuture<Duration> tryToCatchUp() {
    return AsyncErrors.attempt(() -> startup.isConfirmed() ? DONE : readBarrier())
        .handle((_, noLeader) -> noLeader == null ? PeriodicTask.UNTIL_WOKEN : CATCH_UP_PAUSE);
  }

  @Override
  public void bootstrap(Peer self) throws IOException {
    RatisNode<R> node = supervisor.node();
    if (node == null) {
      throw new IOException("cannot bootstrap a cluster: the log is not writable");
    }
    node.bootstrap(self);
    var leads = new CompletableFuture<Boolean>();
    leadership.add(leads::complete);
    leads.completeOnTimeout(false, RatisLauncher.READY_SECONDS, TimeUnit.SECONDS).join();
  }

  @Override
  public CompletableFuture<R> propose(Bytes command) {
    return batcher.propose(command);
  }

  @Override
  public void proposeTogether(Runnable proposals) {
    var _ = batcher.pause();
    try {
      proposals.run();
    } finally {
      batcher.resume();
    }
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    // A sole voter has applied everything that was acknowledged.
    CompletableFuture<Void> barrier = supervisor.isSoleVoter() ? DONE : readIndex.barrier();
    return startup.isConfirmed() ? barrier : barrier.thenRun(startup::confirm);
  }

  @Override
  public CompletableFuture<Boolean> tryReadBarrier() {
    if (leads()) {
      return readBarrier().thenApply(_ -> true);
    }
    CompletableFuture<Boolean> barrier = readIndex.tryBarrier();
    return startup.isConfirmed()
        ? barrier
        : barrier.thenApply(isCurrent -> {
          if (isCurrent) {
            startup.confirm();
          }
          return isCurrent;
        });
  }

  @Override
  public LogMembership membership() {
    return membership;
  }

  @Override
  public LogHealth health() {
    return health;
  }

  /// Verifies the files now, in the background.
  void scrub() {
    supervisor.scrubber().wake();
  }

  /// A degraded server may not hear from the leader, or be unable to store its term.
  private Optional<String> reportedLeader() {
    RatisNode<R> node = supervisor.node();
    if (node != null && health.condition().isHealthy()) {
      return Optional.empty();
    }
    return rpc.reports()
        .leader()
        .filter(leader -> node == null || leader.getValue().term() >= node.term())
        .map(Map.Entry::getKey);
  }

  @Override
  public LogStatus status() {
    Optional<String> reported = reportedLeader();
    LogStatus status =
        reported.isPresent() ? supervisor.status().following(reported) : supervisor.status();
    return status.withPeers(
        status.peers().stream().map(rpc::withCurrentAddress).toList(), lastContact());
  }

  @Override
  public boolean leads() {
    return supervisor.leads();
  }

  @Override
  public Optional<String> leader() {
    RatisNode<R> node = supervisor.node();
    if (node == null) {
      return status().leader();
    }
    Optional<String> reported = reportedLeader();
    return reported.isPresent() ? reported : node.leader();
  }

  @Override
  public Duration lastContact() {
    RatisNode<R> node = supervisor.node();
    if (node != null) {
      return node.lastContact();
    }
    return supervisor.isSoleVoter() ? Duration.ZERO : rpc.lastContact().elapsed();
  }

  @Override
  public Duration timeWithoutLeader(long afterTerm, long term) {
    return rpc.lastContact().silenceBetween(afterTerm, term);
  }

  @Override
  public long appliedIndex() {
    return replica.applied().getIndex();
  }

  @Override
  public CompletableFuture<Void> reached(long index) {
    return replica.reached(index);
  }

  @Override
  public void setReaders(BooleanSupplier hasReaders) {
    rpc.readers().setTest(hasReaders);
  }

  @Override
  public CompletableFuture<Void> deferredApplied() {
    RatisNode<R> node = rpc.readers().wereAbsent() ? supervisor.node() : null;
    return node == null
        ? DONE
        : replica
            .reached(node.flushIndex())
            .copy()
            .completeOnTimeout(null, Readers.MAX_DELAY_NANOS, TimeUnit.NANOSECONDS);
  }

  @Override
  public void onLeadership(LeadershipListener listener) {
    leadership.add(listener);
  }

  @Override
  public void onLeaderReady(Runnable listener) {
    leadership.onLeaderReady(listener);
  }

  @Override
  public CompletableFuture<Void> compact() {
    return supervisor.compact();
  }

  /// Waits until the log is [#opened]: an interrupted read would look like a damaged file.
  @Override
  public void close() {
    var _ = opened.exceptionally(_ -> null).join();
    stop("the log is closed");
    catchUp.close();
    health.close();
    crashes.close();
    earlyElection.close();
    try {
      supervisor.close();
    } finally {
      rpc.close();
      leadershipThread.shutdown();
      lingerThread.shutdown();
      timers.close();
    }
  }

  private void stop(String reason) {
    batcher.close(new LogException(Reason.NO_LEADER, reason));
  }

  private void stopApplying() {
    stop("the log has stopped after an error");
    supervisor.preventRestart();
  }

  private boolean hasCrashed(String id) {
    return crashes.hasCrashed(id);
  }

  private boolean isReplicating() {
    return supervisor.leads() && !supervisor.isSoleVoter();
  }

  private Timers.Scheduled afterLinger(Duration delay, Runnable task) {
    Future<?> scheduled =
        lingerThread.schedule(AsyncErrors.reporting(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  private void append(Batch<R> batch) {
    try {
      disk.reserveEntry(batch.bytes());
    } catch (LogException full) {
      // If another server will take over, the commands can wait for it.
      batch.fail(
          health.isReplaceable()
              ? new LogException(Reason.NO_LEADER, "the leader's disk is full", full)
              : full);
      return;
    }
    supervisor.submit(batch);
  }
}
