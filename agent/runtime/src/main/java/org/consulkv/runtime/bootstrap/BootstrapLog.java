package org.consulkv.runtime.bootstrap;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.DurableLog;
import org.consulkv.ports.ForwardingLog;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;

/// The log of a server that may have to bootstrap a cluster. On the server that starts the cluster,
/// it accepts commands only when `bootstrap_expect` servers have a vote. So no write is
/// acknowledged by a cluster that does not survive the bootstrap. An only voter with read replicas
/// waits in the same way for the [RecoveryDetector].
///
/// Threading: thread-safe; one lock guards changes and serializes listeners.
public final class BootstrapLog<R> extends ForwardingLog<R> {
  private final DurableLog<R> log;
  private final List<LeadershipListener> listeners = new ArrayList<>();
  private volatile boolean serves;
  private boolean leads;

  private BootstrapLog(DurableLog<R> log, boolean serves) {
    super(log);
    this.log = log;
    this.serves = serves;
  }

  /// @param bootstrap whether to reject commands until [#serve]
  public static <R> BootstrapLog<R> of(DurableLog<R> log, boolean bootstrap) {
    BootstrapLog<R> guarded = new BootstrapLog<>(log, !bootstrap);
    log.onLeadership(guarded::leadershipChanged);
    return guarded;
  }

  private synchronized void leadershipChanged(boolean now) {
    leads = now;
    if (serves) {
      listeners.forEach(listener -> AsyncErrors.reporting(() -> listener.leads(now)).run());
    }
  }

  /// Makes this server the only member of its empty log, and rejects commands until [#serve].
  void startCluster(Peer self) throws IOException {
    serves = false;
    log.bootstrap(self);
  }

  /// Accepts commands from now on.
  public synchronized void serve() {
    if (!serves) {
      serves = true;
      if (leads) {
        listeners.forEach(listener -> AsyncErrors.reporting(() -> listener.leads(true)).run());
      }
    }
  }

  /// The status of the log itself, even while it rejects commands.
  public LogStatus rawStatus() {
    return log.status();
  }

  @Override
  public CompletableFuture<R> propose(Bytes command) {
    return serves ? log.propose(command) : rejected();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return serves ? log.readBarrier() : rejected();
  }

  @Override
  public CompletableFuture<Boolean> tryReadBarrier() {
    return serves ? log.tryReadBarrier() : rejected();
  }

  private static <T> CompletableFuture<T> rejected() {
    return CompletableFuture.failedFuture(
        new LogException(Reason.NO_LEADER, "the cluster is being bootstrapped"));
  }

  @Override
  public LogStatus status() {
    LogStatus status = log.status();
    return serves
        ? status
        : status.following(Optional.empty()).withPeers(status.peers(), Duration.ZERO);
  }

  @Override
  public boolean leads() {
    return serves && log.leads();
  }

  @Override
  public Optional<String> leader() {
    return serves ? log.leader() : Optional.empty();
  }

  @Override
  public Duration lastContact() {
    return serves ? log.lastContact() : Duration.ZERO;
  }

  @Override
  public synchronized void onLeadership(LeadershipListener listener) {
    listeners.add(listener);
    if (serves && leads) {
      AsyncErrors.reporting(() -> listener.leads(true)).run();
    }
  }
}
