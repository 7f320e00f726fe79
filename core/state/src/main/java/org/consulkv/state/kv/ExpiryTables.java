package org.consulkv.state.kv;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The deadlines of expiring keys, and the clock that they refer to. They are not part of the
/// entries, so that other keys need no memory for them and a renewal fires no watch of the key.
public final class ExpiryTables {
  private ExpiryTables() {}

  /// @param dueNanos the value of [LoggedClock#elapsedNanos] at which the key expires
  public record Deadline(Key key, long ttlNanos, long dueNanos, long index) {}

  /// The time that leaders have logged. It never runs faster than real time (ADR 0280).
  ///
  /// @param source the process of the last reading
  /// @param readingNanos its greatest reading
  /// @param awaitedIndex the clock stands still until a reading was taken after this index; 0 while
  ///   it runs
  public record LoggedClock(
      long elapsedNanos, long source, long readingNanos, long awaitedIndex, long index) {}

  static final Index<Deadline, Key> ID = Index.unique("id", Deadline::key, Key::encoded);
  static final Index<Deadline, Long> DUE =
      Index.shared("due", Deadline::dueNanos, Index::numberKey);

  public static final Table<Deadline> DEADLINES =
      Table.of(21, KvCodec.DEADLINE, Deadline::index, ID, DUE)
          .withRowBytes(row -> 64 + 2 * row.key().encoded().length())
          .withOrderedChanges();

  static final Index<LoggedClock, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<LoggedClock> CLOCK =
      Table.of(22, KvCodec.LOGGED_CLOCK, LoggedClock::index, SINGLETON);

  /// The logged clock; empty before the first reading.
  public static Optional<LoggedClock> clock(StateView view) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE);
  }

  /// The TTL of a key; zero if it has none.
  public static Duration ttl(StateView view, Key key) {
    return Duration.ofNanos(view.first(ID, key, WatchSet.NONE).map(Deadline::ttlNanos).orElse(0L));
  }

  /// Counts the due keys in the order of their deadlines, up to the first that fails a test.
  ///
  /// @param test receives the TTL of a key, and the time by which it is overdue
  public static int countDue(StateView view, int limit, BiPredicate<Duration, Duration> test) {
    long nowNanos = elapsedNanos(view);
    TreeScan<Deadline> scan = view.everything(DUE, WatchSet.NONE);
    int count = 0;
    for (Deadline next = scan.next(); next != null && count < limit; next = scan.next()) {
      Duration overdue = Duration.ofNanos(nowNanos - next.dueNanos());
      if (overdue.isNegative() || !test.test(Duration.ofNanos(next.ttlNanos()), overdue)) {
        break;
      }
      count++;
    }
    return count;
  }

  static long elapsedNanos(StateView view) {
    return clock(view).map(LoggedClock::elapsedNanos).orElse(0L);
  }
}
