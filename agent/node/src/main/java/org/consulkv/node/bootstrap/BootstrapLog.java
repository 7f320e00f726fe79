package org.consulkv.node.bootstrap;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.ReplicatedLog;

/// The log of a server that may have to bootstrap a cluster. It starts without members, is reopened
/// when this server starts the cluster, and accepts commands only when `bootstrap_expect` servers
/// have a vote. So no write is acknowledged by a cluster that does not survive the bootstrap.
///
/// Threading: thread-safe; one lock guards changes and serializes listeners.
public final class BootstrapLog<R> implements ReplicatedLog<R>, LogMembership {
  private final Opener<R> opener;
  private final List<LeadershipListener> listeners = new ArrayList<>();
  private volatile Opened<R> current;
  private volatile boolean serves;
  private boolean leads;

  /// A log and its membership.
  public record Opened<R>(ReplicatedLog<R> log, LogMembership membership) {}

  /// Opens the log.
  public interface Opener<R> {
    /// @param members the first members of a new log; empty to wait until this server is added to
    ///   one
    Opened<R> open(List<Peer> members) throws IOException;
  }

  private BootstrapLog(Opener<R> opener, Opened<R> first, boolean serves) {
    this.opener = opener;
    this.current = first;
    this.serves = serves;
  }

  /// Opens the log.
  ///
  /// @param bootstrap whether to reject commands until [#serve]
  public static <R> BootstrapLog<R> open(Opener<R> opener, List<Peer> members, boolean bootstrap)
      throws IOException {
    BootstrapLog<R> log = new BootstrapLog<>(opener, opener.open(members), !bootstrap);
    log.listen(log.current);
    return log;
  }

  private void listen(Opened<R> opened) {
    opened.log().onLeadership(now -> leadershipChanged(opened, now));
  }

  @SuppressWarnings("ReferenceEquality") // events of a replaced log are ignored
  private synchronized void leadershipChanged(Opened<R> of, boolean now) {
    if (of == current) {
      leads = now;
      if (serves) {
        listeners.forEach(listener -> listener.leads(now));
      }
    }
  }

  /// Replaces the log without members by one with this server as its only member.
  void startCluster(Peer self) throws IOException {
    serves = false;
    current.log().close();
    Opened<R> bootstrapped = opener.open(List.of(self));
    synchronized (this) {
      current = bootstrapped;
    }
    listen(bootstrapped);
  }

  /// Accepts commands from now on.
  synchronized void serve() {
    if (!serves) {
      serves = true;
      if (leads) {
        listeners.forEach(listener -> listener.leads(true));
      }
    }
  }

  /// The status of the log itself, even while it rejects commands.
  public LogStatus rawStatus() {
    return current.log().status();
  }

  @Override
  public CompletableFuture<R> propose(Bytes command) {
    return serves ? current.log().propose(command) : rejected();
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return serves ? current.log().readBarrier() : rejected();
  }

  private static <T> CompletableFuture<T> rejected() {
    return CompletableFuture.failedFuture(
        new LogException(Reason.NO_LEADER, "the cluster is being bootstrapped"));
  }

  @Override
  public LogStatus status() {
    LogStatus status = current.log().status();
    if (serves) {
      return status;
    }
    return new LogStatus(
        status.id(),
        LogStatus.Role.FOLLOWER,
        Optional.empty(),
        status.peers(),
        status.peersIndex(),
        status.term(),
        status.lastLogIndex(),
        status.lastLogTerm(),
        status.commitIndex(),
        status.appliedIndex(),
        status.snapshotIndex(),
        status.snapshotTerm(),
        status.pendingApply(),
        Duration.ZERO);
  }

  @Override
  public boolean leads() {
    return serves && current.log().leads();
  }

  @Override
  public Optional<String> leader() {
    return serves ? current.log().leader() : Optional.empty();
  }

  @Override
  public Duration lastContact() {
    return serves ? current.log().lastContact() : Duration.ZERO;
  }

  @Override
  public long appliedIndex() {
    return current.log().appliedIndex();
  }

  @Override
  public CompletableFuture<Void> reached(long index) {
    return current.log().reached(index);
  }

  @Override
  public synchronized void onLeadership(LeadershipListener listener) {
    listeners.add(listener);
    if (serves && leads) {
      listener.leads(true);
    }
  }

  @Override
  public CompletableFuture<Void> compact() {
    return current.log().compact();
  }

  @Override
  public CompletableFuture<Void> put(Peer peer) {
    return current.membership().put(peer);
  }

  @Override
  public CompletableFuture<Void> remove(String id) {
    return current.membership().remove(id);
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String id) {
    return current.membership().transferLeadership(id);
  }

  @Override
  public void close() {
    current.log().close();
  }
}
