package org.consulkv.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class StormLogTest {
  private static final long SECOND = 1_000_000_000;

  private long nowNanos;
  private final StormLog log = new StormLog(() -> nowNanos);

  private void call(int second, int status) {
    nowNanos = second * SECOND;
    log.arrived(nowNanos);
    log.ended(1, status, nowNanos, 0);
  }

  @Test
  void recoveryBeginsAfterTheLastBadSecond() {
    call(0, 429);
    call(1, 200);
    call(2, StormLog.TIMED_OUT);
    call(3, 200);

    assertThat(log.secondsUntilRecovery(1, 4)).hasValue(2);
    assertThat(log.secondsUntilRecovery(1, 3)).isEmpty();
  }

  @Test
  void findsAppliedRefusalsAndMissingWritesButAllowsEitherAfterATimeout() {
    log.ended(7, 429, 0, 0);
    log.ended(14, 503, 0, 0);
    log.ended(21, 200, 0, 0);
    log.ended(28, 200, 0, 0);
    log.ended(35, StormLog.TIMED_OUT, 0, 0);

    assertThat(log.compareWith(Set.of(7L, 21L, 35L)))
        .isEqualTo("1 of 2 refused writes were applied, 1 of 2 acknowledged writes are missing");
  }

  @Test
  void reportsAGeneratorThatIsLate() {
    nowNanos = SECOND;
    log.arrived(0);

    assertThat(log.generator()).contains("did not keep its rate");
  }
}
