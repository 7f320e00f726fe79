package org.consulkv.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MovableTimeTest {
  private final MovableTime time = new MovableTime();
  private final List<Integer> ran = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    time.close();
  }

  @Test
  void runsTheTasksThatBecomeDueOnceAndInOrder() {
    List.of(3, 1, 5, 2).forEach(hours -> time.after(Duration.ofHours(hours), () -> ran.add(hours)));
    time.after(Duration.ofHours(1), () -> ran.add(0)).cancel();
    time.advance(Duration.ofHours(3));
    time.advance(Duration.ofHours(1));
    assertThat(ran).containsExactly(1, 2, 3);
  }

  @Test
  void waitsUntilTheBlockingRoundsThatBecomeDueWaitAgain() {
    Duration hour = Duration.ofHours(1);
    try (PeriodicTask task =
        PeriodicTask.blocking(
            "test",
            time,
            Backoff.EVERY_SECOND,
            round -> {
              ran.add(ran.size());
              round.sleep(hour);
              ran.add(ran.size());
              return hour;
            })) {
      task.startAfter(hour);
      for (int hours = 1; hours <= 200; hours++) {
        time.advance(hour);
        assertThat(ran).hasSize(hours);
      }
    }
  }

  @Test
  void theRestOfADelayPassesInRealTime() {
    time.after(Duration.ofHours(1).plusMillis(100), () -> ran.add(1));
    time.advance(Duration.ofHours(1));
    Await.until(() -> !ran.isEmpty());
  }

  @Test
  void onlyTheDateGoesBack() {
    time.advance(Duration.ofDays(2));
    assertThat(time.now()).isAfter(Instant.now().plus(Duration.ofDays(1)));
    long nanos = time.nanos();
    time.resetDate();
    assertThat(time.now()).isBefore(Instant.now().plus(Duration.ofDays(1)));
    assertThat(time.nanos()).isGreaterThanOrEqualTo(nanos);
  }
}
