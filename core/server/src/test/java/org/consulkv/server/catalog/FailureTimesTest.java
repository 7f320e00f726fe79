package org.consulkv.server.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.consulkv.ports.Bytes;
import org.consulkv.server.catalog.FailureTimes.Since;
import org.consulkv.state.Change;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FailureTimesTest {
  private static final Check WARNING = Check.of("n", "c", "", Check.WARNING);
  private static final Check CRITICAL = Check.of("n", "c", "", Check.CRITICAL);

  private final VirtualTime time = new VirtualTime();
  private final FailureTimes times = new FailureTimes(time);

  private Instant changeAfter(int seconds, @Nullable Check before, Check after) {
    time.advance(Duration.ofSeconds(seconds));
    times.changed(new Change(1, CatalogTables.CHECKS, Bytes.EMPTY, before, after));
    return time.now();
  }

  @Test
  void keepsTheTimeUntilTheStatusChanges() {
    Instant warned = changeAfter(100, null, WARNING);
    changeAfter(100, WARNING, WARNING.ofType("http"));
    assertThat(times.since(WARNING)).isEqualTo(new Since(warned, true));
    Instant failed = changeAfter(100, WARNING, CRITICAL);
    assertThat(times.since(CRITICAL)).isEqualTo(new Since(failed, true));
  }

  @Test
  void isNotExactWhileTheServerMayBeReplayingItsLog() {
    Instant applied = changeAfter(5, null, CRITICAL);
    assertThat(times.since(CRITICAL)).isEqualTo(new Since(applied, false));
  }

  @Test
  void reportsTheTimeOfARestoreForRestoredChecks() {
    changeAfter(100, null, CRITICAL);
    time.advance(Duration.ofHours(1));
    times.reset();
    assertThat(times.since(CRITICAL)).isEqualTo(new Since(time.now(), false));
  }
}
