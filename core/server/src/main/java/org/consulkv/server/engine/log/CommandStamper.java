package org.consulkv.server.engine.log;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.settings.ServerLimits;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.health.KeyHealthCommand;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables.LoggedClock;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.txn.TxnCommand;
import org.jspecify.annotations.Nullable;

/// Creates the [Stamp] of commands that need one: all while history is enabled, and those for
/// expiring keys, and those that may change a check or add to the activity log.
///
/// Threading: thread-safe.
public final class CommandStamper {
  /// The most that a new leader adds to the last logged time. It covers the interval between two
  /// readings, but not an outage, during which clients cannot renew their keys.
  private static final long MAX_UNLOGGED_NANOS = Duration.ofMillis(500).toNanos();

  /// A logged reading, and this server's own time when it applied it.
  private record AppliedReading(long source, long nanos, long localNanos) {}

  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final RandomSource randomSource;
  private final boolean historyConfigured;

  /// Identifies this server's monotonic clock during one leadership; 0 until it is needed.
  private final AtomicLong source = new AtomicLong();

  /// Null if the last applied reading is this server's own.
  private volatile @Nullable AppliedReading foreign;

  public CommandStamper(
      Supplier<Snapshot> state, Clock clock, RandomSource randomSource, ServerLimits limits) {
    this.state = state;
    this.clock = clock;
    this.randomSource = randomSource;
    historyConfigured = limits.history().filter(HistoryRetention::isEnabled).isPresent();
  }

  /// Returns null if the command needs no stamp.
  @Nullable Stamp stamp(Command logged, Supplier<Author> author) {
    Command command = logged instanceof AuthorizedCommand it ? it.command() : logged;
    Snapshot snapshot = state.get(); // before the clock is read
    Stamp.ClockReading reading =
        command instanceof ExtendedKvCommand
                || command instanceof HistoryCommand.Rollback
                || (command instanceof SyncCommand.Commit commit && commit.setsTtls())
                || (command instanceof TxnCommand txn && txn.startsTtl())
            ? read(snapshot.index())
            : null;
    if (historyConfigured || HistoryQueries.isEnabled(snapshot)) {
      Author by = author.get();
      return new Stamp(clock.now().toEpochMilli(), by.accessor(), by.name(), by.message(), reading)
          .forVersion(snapshot.version());
    }
    return reading != null || needsTime(logged, snapshot)
        ? new Stamp(clock.now().toEpochMilli(), "", reading)
        : null;
  }

  private static boolean needsTime(Command command, Snapshot state) {
    return switch (command) {
      case AuthorizedCommand authorized ->
          needsTime(authorized.command(), state)
              || authorized.owners().stream().anyMatch(it -> it.kind() == Ownership.Kind.PROBES);
      case CatalogCommand _,
          AgentlessCommand _,
          TxnCommand _,
          SessionCommand _,
          KeyHealthCommand _,
          SyncCommand.Commit _,
          RestoreCommand.Commit _,
          ActivityCommand _ ->
          true;
      case KvCommand.Delete _, KvCommand.DeleteCas _, KvCommand.DeleteTree _ ->
          state.lastIndex(BindingTables.BINDINGS) != 0;
      case KvCommand.ValueWrite write ->
          state.lastIndex(BindingTables.BINDINGS) != 0
              && state.first(BindingTables.ID, write.key(), WatchSet.NONE).isPresent();
      default -> false;
    };
  }

  /// Records when a reading was applied, so that this server can continue from it as the leader.
  public void observe(LoggedClock logged) {
    foreign =
        logged.source() == source.get()
            ? null
            : new AppliedReading(logged.source(), logged.readingNanos(), clock.nanos());
  }

  /// Makes later readings incomparable with earlier ones, when the leadership ends. If this server
  /// is elected again, the time without a leader then counts as little as on any other.
  public void endLeadership() {
    source.set(0);
  }

  private Stamp.ClockReading read(long appliedIndex) {
    AppliedReading last = foreign;
    long nowNanos = clock.nanos();
    if (last == null) {
      return new Stamp.ClockReading(source(), nowNanos, appliedIndex);
    }
    long unloggedNanos = Math.min(nowNanos - last.localNanos(), MAX_UNLOGGED_NANOS);
    var predecessor = new Stamp.Predecessor(last.source(), last.nanos() + unloggedNanos);
    return new Stamp.ClockReading(source(), nowNanos, appliedIndex, predecessor);
  }

  private long source() {
    return source.updateAndGet(
        known -> known != 0 ? known : randomSource.uuid().getLeastSignificantBits());
  }
}
