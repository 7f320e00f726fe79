package org.consulkv.consensus.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Simulates a leader that appends one entry of a mebibyte in each step, and a follower that
/// returns after a long time.
class LogRetentionTest {
  private static final long MIB = 1 << 20;

  private final AppliedBytes applied = new AppliedBytes();
  private final LogRetention retention = new LogRetention(applied);
  private final ReturningFollower follower = new ReturningFollower();

  private long stateMib = 550;
  private long freeBytes = Long.MAX_VALUE;
  private long first;
  private long last = -1;
  private long snapshot = -1;
  private long longestLog;

  LogRetentionTest() {
    retention.add(follower);
  }

  /// @param speed of the follower, in multiples of the rate of writes
  @ParameterizedTest
  @CsvSource({"10, 1.1", "100, 1.1", "550, 1.1", "550, 2", "550, 20", "4000, 1.1"})
  void aFollowerThatIsFasterThanTheWritesInstallsOneSnapshot(long mib, double speed) {
    stateMib = mib;
    for (int phase = 0; phase < 10; phase++) {
      follower.speed = 0;
      follower.snapshots = 0;
      write(5 * interval() + interval() / 10);

      follower.speed = speed;
      for (int i = 0; i < 50 && follower.match < last; i++) {
        write(interval());
      }

      assertThat(follower.match).isEqualTo(last);
      assertThat(follower.snapshots).isEqualTo(1);
    }
  }

  @Test
  void limitsTheLogIfTheFollowerIsTooSlow() {
    follower.speed = 0.1;
    write(100 * interval());

    assertThat(longestLog).isBetween(2 * stateMib, 5 * stateMib / 2 + 1);
  }

  @Test
  void limitsTheNumberOfSmallEntriesBecauseEachTakesHeap() {
    follower.speed = 0.1;
    long lastIndex = 4_000_000;
    applied.add(lastIndex, 50 * lastIndex);
    var compaction = new LogRetention.Compaction(lastIndex, MIB, 10_240, freeBytes);

    assertThat(lastIndex - retention.lastToDrop(compaction, lastIndex)).isEqualTo(262_144);
  }

  @Test
  void keepsOnlyTheTrailingEntriesForAFollowerThatIsDown() {
    write(10 * interval());

    assertThat(last + 1 - first).isEqualTo(LogRetention.TRAILING_BYTES / MIB);
  }

  @Test
  void keepsOnlyTheTrailingEntriesOnceTheFollowerHasCaughtUp() {
    write(10 * interval());
    follower.speed = 2;
    write(10 * interval());

    assertThat(last + 1 - first).isEqualTo(LogRetention.TRAILING_BYTES / MIB);
  }

  @Test
  void keepsOnlyTheTrailingEntriesIfTheDiskIsNearlyFull() {
    freeBytes = (stateMib + 100) * MIB;
    follower.speed = 0.1;
    write(10 * interval());

    assertThat(last + 1 - first).isEqualTo(LogRetention.TRAILING_BYTES / MIB);
  }

  private long interval() {
    return SnapshotScheduler.bytesBetweenSnapshots(stateMib * MIB) / MIB;
  }

  private void write(long entries) {
    for (long i = 0; i < entries; i++) {
      last++;
      applied.add(last, MIB);
      longestLog = Math.max(longestLog, last + 1 - first);
      if (last - snapshot >= interval()) {
        snapshot = last;
        var compaction = new LogRetention.Compaction(snapshot, stateMib * MIB, 10_240, freeBytes);
        first = Math.max(first, retention.lastToDrop(compaction, last) + 1);
        applied.truncate(first);
      }
      follower.step();
    }
  }

  private final class ReturningFollower implements LogRetention.Follower {
    /// Mebibytes that it receives in each step; 0 while it is down.
    private double speed;

    private double receivedMib;
    private long match = -1;
    private long installing = -1;
    private int snapshots;

    void step() {
      receivedMib += speed;
      if (isResponsive() && installing < 0 && match + 1 < first) {
        installing = snapshot;
        snapshots++;
      }
      if (installing < 0) {
        match = Math.min(last, match + (long) receivedMib);
        receivedMib %= 1;
      } else if (receivedMib >= stateMib) {
        match = installing;
        installing = -1;
        receivedMib = 0;
      }
    }

    @Override
    public boolean isResponsive() {
      return speed > 0;
    }

    @Override
    public long matchIndex() {
      return match;
    }
  }
}
