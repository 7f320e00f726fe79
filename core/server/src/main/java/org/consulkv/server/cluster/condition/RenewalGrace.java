package org.consulkv.server.cluster.condition;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Table;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.session.SessionTable;
import org.jspecify.annotations.Nullable;

/// Gives the holders of TTLs time to return after a restart of all servers, or after a restore (ADR
/// 0880).
///
/// All of them then connect and renew at once, while the servers' code is not compiled yet.
/// Renewals have priority, so no queue of ours shows that they wait: they wait in the kernel, or in
/// a client that backs off. So the leader reports the first seconds as missed time, in proportion
/// to the number of sessions, checks and expiring keys. A few hundred get no extra time.
///
/// The period begins when this server first knows a leader. So it covers a second election. A
/// running cluster that elects this server soon after its restart gets the rest of the period too.
///
/// Threading: thread-safe.
public final class RenewalGrace {
  /// The time in which a slow, cold server accepts a connection and serves a renewal.
  static final Duration PER_HOLDER = Duration.ofMillis(2);

  static final Duration MAX = Duration.ofSeconds(30);

  /// Each report of missed time covers the next second.
  private static final Duration REPORTED = Duration.ofSeconds(1);

  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final LongSupplier holders;
  private final ExpiryGuard guard;
  private final Clock clock;
  private final PeriodicTask task;

  /// Null until a leader is known.
  private final AtomicReference<@Nullable Long> sinceNanos = new AtomicReference<>();

  /// Counted in the first round, and used only by the rounds.
  private volatile long lengthNanos;

  /// @param holders as [#countHolders]
  public RenewalGrace(LongSupplier holders, ExpiryGuard guard, Clock clock, Timers timers) {
    this.holders = holders;
    this.guard = guard;
    this.clock = clock;
    task = new PeriodicTask("renewal_grace", timers, Backoff.fixed(INTERVAL), this::run);
  }

  /// Counts the rows that may need renewals, as far as they lengthen the period.
  public static long countHolders(Snapshot state) {
    return Stream.<Table<?>>of(
            SessionTable.TABLE,
            AgentlessCheck.TABLE,
            BindingTables.STATUSES,
            ExpiryTables.DEADLINES)
        .mapToLong(
            table -> state.rows(table).stream().limit(MAX.toNanos() / PER_HOLDER.toNanos()).count())
        .sum();
  }

  public void leaderKnown() {
    sinceNanos.compareAndSet(null, clock.nanos());
  }

  /// Begins the period again. Takes no lock; the leader must then [#stop] and [#start] this duty.
  public void restored() {
    sinceNanos.updateAndGet(since -> since == null ? null : Long.valueOf(clock.nanos()));
  }

  /// Starts when this server becomes the leader.
  public void start() {
    leaderKnown();
    task.start();
  }

  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> run(PeriodicTask.Round round) {
    long elapsedNanos = clock.nanos() - Objects.requireNonNull(sinceNanos.get());
    if (!round.followsSuccess() && elapsedNanos < MAX.toNanos()) {
      lengthNanos = Math.min(MAX.toNanos(), holders.getAsLong() * PER_HOLDER.toNanos());
    }
    if (elapsedNanos + REPORTED.toNanos() > lengthNanos) {
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    guard.missed(round.followsSuccess() ? INTERVAL : Duration.ZERO);
    return CompletableFuture.completedFuture(INTERVAL);
  }
}
