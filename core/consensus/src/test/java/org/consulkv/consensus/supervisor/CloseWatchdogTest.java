package org.consulkv.consensus.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.ports.CloseTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CloseWatchdogTest {
  private static final Duration TIMEOUT = Duration.ofMillis(5);

  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  @AfterEach
  void endTheStep() {
    mayEnd.complete(null);
  }

  @Test
  void givesUpOnAStepWithoutProgress() {
    var watchdog = new CloseWatchdog(TIMEOUT, () -> 7);

    assertThatThrownBy(() -> watchdog.run(mayEnd::join)).isInstanceOf(CloseTimeoutException.class);
  }

  @Test
  void waitsForAsLongAsEntriesAreApplied() {
    var applied = new AtomicLong();
    var watchdog =
        new CloseWatchdog(
            TIMEOUT,
            () -> {
              if (applied.get() == 10) {
                mayEnd.complete(null);
              }
              return applied.incrementAndGet();
            });

    watchdog.run(mayEnd::join);

    assertThat(mayEnd).isDone();
  }
}
