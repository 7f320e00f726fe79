package org.consulkv.consensus.supervisor;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.consensus.ratis.EntryCapacity;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.ratis.RatisNode;
import org.consulkv.consensus.ratis.RatisStateMachine;
import org.consulkv.consensus.repair.Eraser;
import org.consulkv.consensus.repair.PeerRepair;
import org.consulkv.consensus.repair.Scrubber;
import org.consulkv.consensus.replica.LogRetention;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.replica.SnapshotScheduler;
import org.consulkv.consensus.storage.DamagedLogException;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.consensus.storage.LogProgress;
import org.consulkv.consensus.storage.SyncProbe;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.CloseTimeoutException;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LaterVersionException;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a Ratis server running, and replaces it after a failed write or damaged files.
///
/// Ratis closes its log after the first failed write. Stopping the process then would end reads
/// too, and it would restart on the same full disk. So the state stays in memory, and only the
/// Ratis server is replaced:
///
/// - Running: `node` is set. A failed write, [#restartRatis], [#diverged], an entry beyond the
///   [EntryCapacity], or Ratis closing itself retires the server.
/// - Retired: `node` is null, and new writes are refused. Once the old server is closed, the writes
///   that were in flight are failed.
/// - Reopening: every second until the disk accepts writes, tries to truncate unacknowledged
///   entries, load the files with [LogLoader], and start another server. Success leads to running.
/// - Repairing: the files are damaged and there are other voters. [PeerRepair] takes over, and
///   reopens the log when it has usable files.
/// - Closed: after [#close], from any state. It is final.
///
/// [#start] leads to running. If the files are damaged or the disk fails, a server of a cluster
/// starts in repairing or reopening instead, and a sole voter fails to start.
///
/// Invariants:
///
/// - At most one Ratis server uses the files. They are truncated or replaced only while none does:
///   replacements and repairs run on one thread, after the old server is closed.
/// - A server is retired at most once, and its late events cannot retire its successor.
/// - Truncation removes no acknowledged entry. A server of a cluster keeps all that it flushed, and
///   no voter has counted it for more. A sole voter keeps all that it applied, and has reported no
///   outcome beyond that.
/// - A write in flight is reported as not applied only by a sole voter, and only after its entry
///   was truncated. Otherwise its outcome is unknown, because another server or a restart may
///   commit it.
///
/// A sole voter therefore still has every acknowledged write in memory during an outage, and
/// continues to answer consistent reads. A server of a cluster gives up leadership.
///
/// Threading: thread-safe; `lock` guards changes of the fields, and servers are replaced on
/// `thread`.
public final class RatisSupervisor<R> {
  private static final Logger LOG = LoggerFactory.getLogger(RatisSupervisor.class);

  private static final long RETRY_SECONDS = 1;

  private final RatisLogConfig config;
  private final Replica<R> replica;
  private final LeadershipNotifier leadership;
  private final RatisLauncher<R> launcher;
  private final LogDirectory directory;
  private final DiskSpaceGuard disk;
  private final RaftRpc rpc;
  private final Consumer<Throwable> fatal;
  private final SyncProbe probe;
  private final LogLoader loader;
  private final PeerRepair repair;
  private final Scrubber scrubber;
  private final Eraser eraser;
  private final SnapshotScheduler<R> snapshots;
  private final ScheduledExecutorService thread =
      ThreadPool.scheduling("raft-supervisor", new ThreadPoolExecutor.AbortPolicy());
  private final ReentrantLock lock = new ReentrantLock();

  /// The running server; null while the log is not writable.
  private volatile @Nullable RatisNode<R> node;

  /// Applies while there is no server.
  private volatile Outage outage;

  /// Why the log is closed, if its disk is the reason.
  private volatile ServerCondition failure = ServerCondition.HEALTHY;

  /// A failed server that was not closed yet.
  private volatile @Nullable RatisNode<R> retired;

  /// Why a failed server could not be closed. It still holds the files.
  private volatile @Nullable CloseTimeoutException closeFailure;

  private volatile boolean closed;

  /// Applying a command failed, or Ratis hangs: no server may be started again.
  private volatile boolean restartPrevented;

  /// The status to report while no Ratis server is running.
  ///
  /// @param soleVoter whether no other server has a vote, so that this server's state is still the
  ///   latest
  /// @param refusal error of all writes
  private record Outage(LogStatus lastStatus, boolean soleVoter, LogException refusal) {}

  /// @param fatal is notified if a server that has to be replaced does not close
  public RatisSupervisor(
      RatisLogConfig config,
      Replica<R> replica,
      DiskSpaceGuard disk,
      LeadershipNotifier leadership,
      RaftRpc rpc,
      StartupTracker startup,
      Timers timers,
      Consumer<Throwable> fatal) {
    this.fatal = fatal;
    this.config = config;
    this.replica = replica;
    this.leadership = leadership;
    this.disk = disk;
    this.rpc = rpc;
    directory = new LogDirectory(config);
    probe = new SyncProbe(config, disk);

    snapshots =
        new SnapshotScheduler<>(
            replica,
            directory.snapshots(),
            disk,
            config.snapshots(),
            this::purge,
            config.observer());
    loader =
        new LogLoader(
            directory,
            snapshots,
            replica,
            rpc.eligibility(),
            startup,
            new EntryCapacity(config.limits()));
    launcher =
        new RatisLauncher<>(
            config, replica, directory, loader, rpc, () -> !closed && probe.isRunning());
    repair = new PeerRepair(config.id(), directory, snapshots, rpc, this::reopen, timers, thread);
    scrubber = new Scrubber(directory, snapshots, this::node, timers);
    eraser = new Eraser(directory, replica, snapshots, this::node, timers);
    rpc.threads().restartWith(this::restartRatis);
    outage = beforeStart();
  }

  /// Returns the status to report before Ratis has started, from the stored term and members.
  private Outage beforeStart() {
    long term = directory.metadata().term().orElse(0);
    return new Outage(
        RatisPeers.stopped(config.id(), directory.peers(), term), false, notStarted());
  }

  /// Verifies the log files, restores the newest snapshot, and joins the Raft group. A server of a
  /// cluster whose files are damaged or whose disk fails joins later.
  public void start() throws IOException {
    try {
      loader.load();
      disk.require(0); // a server cannot store its vote on a full disk
      var events = new ServerEvents();
      node = launcher.start(events, events.ready);
      events.serverInUse(node);
    } catch (IOException | LogException e) {
      if (!canRecoverFrom(e)) {
        throw e instanceof IOException known ? known : new IOException(e.getMessage(), e);
      }
      directory.peers().forEach(peer -> rpc.addConfiguredAddress(peer.id(), peer.address()));
      outage = beforeStart();
      notReopened(
          loader.isLoaded() || e instanceof DamagedLogException
              ? e
              : DamagedLogException.unloaded(SyncProbe.describe(config.directory(), e).detail()));
    }
    snapshots.takeWhenDue(thread);
    scrubber.start();
    eraser.start();
  }

  /// Whether a failed start can be retried in the background: there are other voters, and the files
  /// are damaged or the disk fails. Other errors, such as a directory in use, need the operator.
  private boolean canRecoverFrom(Exception e) {
    return directory.hasOtherVoters()
        && (e instanceof DamagedLogException
            || (!(e instanceof LaterVersionException)
                && !directory.peers().isEmpty()
                && !probe.run(directory.progress()).isHealthy()));
  }

  public SyncProbe probe() {
    return probe;
  }

  public PeerRepair repair() {
    return repair;
  }

  public Scrubber scrubber() {
    return scrubber;
  }

  /// The error of the disk that keeps the log closed; otherwise healthy.
  public ServerCondition failure() {
    return failure;
  }

  public LogProgress progress() {
    return loader.progress(node);
  }

  /// Stops Ratis and starts a repair, because the state differs from that of the majority. Does not
  /// block.
  public void diverged(String detail) {
    lock.lock();
    try {
      if (repair.condition().isHealthy()) {
        directory.diverged(detail);
        repair.announce(DamagedLogException.diverged(detail).condition());
        restartRatis();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Closes the running server and starts another one. Does not block.
  public void restartRatis() {
    RatisNode<R> current = node;
    if (current != null) {
      boolean _ = retire(current, notStarted(), 0);
    }
  }

  public void submit(Batch<R> batch) {
    RatisNode<R> current = node;
    if (current != null) {
      current.submit(batch);
    } else {
      batch.fail(outage.refusal());
    }
  }

  /// Whether this server is the only voter and its state therefore has everything that was
  /// acknowledged, also while its log is not writable.
  public boolean isSoleVoter() {
    RatisNode<R> current = node;
    if (current != null) {
      return current.isSoleVoter() && current.leads();
    }
    return !closed && outage.soleVoter();
  }

  /// The running server; null if there is none.
  public @Nullable RatisNode<R> node() {
    return node;
  }

  public boolean leads() {
    RatisNode<R> current = node;
    return current != null && current.leads();
  }

  public LogStatus status() {
    RatisNode<R> current = node;
    return current == null
        ? outage.lastStatus()
        : current.status(snapshots.newest().getTerm(), snapshots.newest().getIndex());
  }

  public CompletableFuture<Void> compact() {
    return snapshots.take();
  }

  /// Prevents further restarts after a fatal error. Does not block. [#close] must still be called.
  public void preventRestart() {
    restartPrevented = true;
  }

  public void close() {
    RatisNode<R> last;
    lock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      last = node;
      var refusal = new LogException(Reason.NO_LEADER, "the log is closed");
      outage = last == null ? outage : outage(last, refusal);
      node = null;
    } finally {
      lock.unlock();
    }
    repair.close();
    scrubber.close();
    eraser.close();
    probe.close();
    thread.shutdownNow();
    snapshots.close();
    if (last != null) {
      launcher.close(last);
    }
    RatisNode<R> failed = retired;
    if (failed != null) {
      launcher.close(failed);
    }
    leadership.update(false);
    CloseTimeoutException stuck = closeFailure;
    if (stuck != null) {
      throw stuck;
    }
  }

  private void giveUp(CloseTimeoutException stuck) {
    closeFailure = stuck;
    fatal.accept(stuck);
  }

  private static LogException notStarted() {
    return new LogException(Reason.NO_LEADER, "the log is not started");
  }

  private CompletableFuture<Long> purge(LogRetention.Compaction compaction) {
    RatisNode<R> current = node;
    return current == null ? CompletableFuture.completedFuture(0L) : current.purge(compaction);
  }

  private Outage outage(RatisNode<R> failed, LogException refusal) {
    LogStatus last = failed.status(snapshots.newest().getTerm(), snapshots.newest().getIndex());
    return new Outage(
        failed.isSoleVoter() ? last : last.following(Optional.empty()),
        failed.isSoleVoter(),
        refusal);
  }

  private void logFailed(RatisNode<R> failed, Throwable cause) {
    String refusal =
        String.format(
            Locale.ROOT, "cannot write the log in %s; nothing was changed", config.directory());
    if (failed.equals(node)) {
      failure = SyncProbe.describe(config.directory(), cause);
    }
    // In a cluster, the write can wait for the next leader.
    if (retire(
        failed,
        new LogException(failed.isSoleVoter() ? Reason.STORAGE : Reason.NO_LEADER, refusal),
        0)) {
      LOG.atError()
          .addKeyValue("directory", config.directory())
          .addKeyValue("error", cause.getMessage())
          .log("cannot write the log: refusing writes until the disk accepts them");
      LOG.debug("cannot write the log", cause);
    }
  }

  /// Called when Ratis closed the server by itself; it releases its files soon after.
  private void closedByRatis(RatisNode<R> last) {
    var refusal =
        new LogException(Reason.NO_LEADER, last.id() + " is not a member of the Raft group now");
    if (retire(last, refusal, RETRY_SECONDS)) {
      LOG.info(
          "Raft stopped, as it does when this server is removed from the cluster; restarting it");
    }
  }

  /// Takes a server out of use, and schedules its replacement after `seconds`. Returns false if it
  /// is not the running server, or no server may be started any more.
  private boolean retire(RatisNode<R> last, LogException refusal, long seconds) {
    lock.lock();
    try {
      if (closed || restartPrevented || node != last) {
        return false;
      }
      last.logFailed();
      outage = outage(last, refusal);
      node = null;
      retired = last;
      var _ =
          thread.schedule(AsyncErrors.reporting(() -> replace(last)), seconds, TimeUnit.SECONDS);
      return true;
    } catch (RejectedExecutionException closing) {
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// Closes a server whose log failed and starts another one.
  private void replace(RatisNode<R> failed) {
    Invariant.check(node == null, "truncating files that another server uses");
    boolean alone = outage.soleVoter();
    if (!alone) {
      leadership.update(false);
    }
    try {
      launcher.close(failed);
    } catch (CloseTimeoutException stuck) {
      giveUp(stuck);
      return;
    } finally {
      retired = null;
    }
    // Outcomes of entries that are not applied here were not reported, and no other voter counted
    // entries that are not flushed here.
    long last = alone ? replica.applied().getIndex() : failed.flushIndex();
    loader.keepUpTo(last);
    // Truncated before that is reported: this process may end before it can start another server.
    failed.resolveOutcome(
        alone && launcher.truncateAfter(last)
            ? new LogException(
                Reason.STORAGE, "writing to the disk failed; the command was not applied")
            : new LogException(
                Reason.UNKNOWN, "writing to the log failed; the command may be applied"));
    restart();
  }

  private void restart() {
    if (closed || restartPrevented) {
      return;
    }
    try {
      reopen();
    } catch (CloseTimeoutException stuck) {
      giveUp(stuck);
    } catch (IOException | RuntimeException notYet) {
      notReopened(notYet);
    } catch (OutOfMemoryError e) { // of threads or direct buffers, which may be free later
      AsyncErrors.report(e);
      retry(this::restart);
    }
  }

  private void notReopened(Exception cause) {
    LOG.atDebug()
        .addKeyValue("directory", config.directory())
        .setCause(cause)
        .log("still cannot write the log");
    if (cause instanceof DamagedLogException damaged && directory.hasOtherVoters()) {
      long term = Math.max(status().term(), directory.metadata().term().orElse(0));
      repair.start(damaged.condition(), term > 0 ? OptionalLong.of(term) : OptionalLong.empty());
    } else {
      if (failure.isHealthy()) {
        failure = SyncProbe.describe(config.directory(), cause);
      }
      retry(this::restart);
    }
  }

  private void reopen() throws IOException {
    Invariant.check(node == null && retired == null, "reopening files that Ratis still uses");
    disk.require(0);
    if (probe.last().failure().cause() == ServerCondition.Cause.DISK_ERRORS) {
      throw new IOException(probe.last().failure().detail());
    }
    loader.load();
    var events = new ServerEvents();
    RatisNode<R> next = launcher.restart(events, events.ready);
    lock.lock();
    try {
      if (!closed) {
        failure = ServerCondition.HEALTHY;
        node = next;
        events.serverInUse(next);
        if (directory.isDiverged()) { // reported while this server was starting
          restartRatis();
        }
        LOG.atInfo()
            .addKeyValue("directory", config.directory())
            .log("the log accepts writes again");
        return;
      }
    } finally {
      lock.unlock();
    }
    launcher.close(next);
  }

  private void retry(Runnable step) {
    var _ = thread.schedule(AsyncErrors.reporting(step), RETRY_SECONDS, TimeUnit.SECONDS);
  }

  /// Handles the events of one server.
  private final class ServerEvents implements RatisStateMachine.Events {
    /// Completed when the server is in use, because listeners may propose commands at once.
    private final CompletableFuture<RatisNode<R>> inUse = new CompletableFuture<>();

    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    /// Guarded by this.
    private boolean leader;

    void serverInUse(RatisNode<R> server) {
      inUse.complete(server);
    }

    @Override
    public void leaderReady() {
      ready.complete(true);
      synchronized (this) {
        leader = true;
      }
      var _ = inUse.thenRun(this::notifyIfLeading);
    }

    /// Ratis reports the beginning and the end of leadership on two threads, so leadership may be
    /// over before its beginning is reported or before the server is in use.
    private synchronized void notifyIfLeading() {
      RatisNode<R> server = inUse.getNow(null);
      if (leader && server != null && server.leads()) {
        rpc.lastContact().update(server.term());
        leadership.update(true);
      }
    }

    @Override
    public synchronized void notLeader() {
      leader = false;
      rpc.lastContact().update(); // until now this server led
      RatisNode<R> current = node;
      if (current != null && inUse.getNow(null) == current) {
        leadership.update(false); // a sole voter whose server is being replaced still leads
      }
    }

    @Override
    public void configurationApplied() {
      leadership.announce();
    }

    @Override
    public void logFailed(Throwable cause) {
      ready.completeExceptionally(cause);
      var _ = inUse.thenAccept(failed -> RatisSupervisor.this.logFailed(failed, cause));
    }

    @Override
    public void beforeSync() {
      config.observer().beforeSync();
    }

    @Override
    public void readFailed() {
      scrubber.wake();
    }

    @Override
    public void entryTooLong(int bytes) {
      loader.entryCapacity().include(bytes);
      RatisNode<R> server = inUse.getNow(null); // otherwise the leader's next attempt finds it
      if (server != null && retire(server, notStarted(), 0)) {
        LOG.atInfo()
            .addKeyValue("bytes", bytes)
            .log(
                "restarting Raft with a larger buffer: the leader has sent a longer entry than this"
                    + " server's limits allow");
      }
    }

    @Override
    public void closed() {
      ready.completeExceptionally(new IOException("Ratis closed the log"));
      var _ = inUse.thenAccept(RatisSupervisor.this::closedByRatis);
    }
  }
}
