package org.consulkv.ports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CloseWatchdogTest {
  private static final Duration TIMEOUT = Duration.ofMillis(5);

  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
  private final StringBuilder threads = new StringBuilder();

  @AfterEach
  void endTheStep() {
    mayEnd.complete(null);
  }

  @Test
  void givesUpOnAStepWithoutProgress() {
    var watchdog = new CloseWatchdog("the log", TIMEOUT, () -> 7, threads::append);

    assertThatThrownBy(() -> watchdog.run(mayEnd::join)).isInstanceOf(CloseTimeoutException.class);
    assertThat(threads).contains("\nclose ");
  }

  @Test
  void throwsTheExceptionOfTheStep() {
    var watchdog = new CloseWatchdog("the log", Duration.ofMinutes(1), () -> 7, threads::append);
    var failure = new IllegalArgumentException();

    assertThatThrownBy(() ->
            watchdog.run(() -> {
              throw failure;
            }))
        .isSameAs(failure);
  }

  @Test
  void waitsForAsLongAsEntriesAreApplied() {
    var applied = new AtomicLong();
    var watchdog =
        new CloseWatchdog(
            "the log",
            TIMEOUT,
            () -> {
              if (applied.get() == 10) {
                mayEnd.complete(null);
              }
              return applied.incrementAndGet();
            },
            threads::append);

    watchdog.run(mayEnd::join);

    assertThat(mayEnd).isDone();
  }
}
