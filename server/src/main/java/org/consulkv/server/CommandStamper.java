package org.consulkv.server;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consulkv.runtime.Clock;
import org.consulkv.runtime.RandomSource;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.txn.TxnCommand;
import org.jspecify.annotations.Nullable;

/// Creates the [Stamp] of commands that need one: all while history is enabled, and those for
/// expiring keys.
///
/// Threading: thread-safe.
final class CommandStamper {
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final RandomSource randomSource;
  private final boolean historyConfigured;

  /// Identifies this server's monotonic clock; 0 until it is needed.
  private final AtomicLong source = new AtomicLong();

  CommandStamper(
      Supplier<Snapshot> state, Clock clock, RandomSource randomSource, ServerLimits limits) {
    this.state = state;
    this.clock = clock;
    this.randomSource = randomSource;
    historyConfigured = limits.history().filter(HistoryRetention::isEnabled).isPresent();
  }

  /// Returns null if the command needs no stamp.
  @Nullable Stamp stamp(Command command, Supplier<String> author) {
    Snapshot snapshot = state.get(); // before the clock is read
    Stamp.ClockReading reading =
        command instanceof ExtendedKvCommand
                || (command instanceof TxnCommand txn && txn.startsTtl())
            ? new Stamp.ClockReading(source(), clock.nanos(), snapshot.index())
            : null;
    if (historyConfigured || HistoryQueries.isEnabled(snapshot)) {
      return new Stamp(clock.now().toEpochMilli(), author.get(), reading);
    }
    return reading == null ? null : new Stamp(0, "", reading);
  }

  private long source() {
    return source.updateAndGet(
        known -> known != 0 ? known : randomSource.uuid().getLeastSignificantBits());
  }
}
