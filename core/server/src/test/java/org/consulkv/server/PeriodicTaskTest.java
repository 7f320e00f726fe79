package org.consulkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.loop.RetryAfter;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// In this module because the tests of `ports` cannot use [VirtualTime].
class PeriodicTaskTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<Duration>> rounds = new ArrayList<>();
  private final PeriodicTask task =
      new PeriodicTask(
          "test",
          time,
          Backoff.DEFAULT,
          _ -> {
            rounds.add(new CompletableFuture<>());
            return rounds.getLast();
          });

  private PeriodicTask blocking(PeriodicTask.Work work) {
    return PeriodicTask.blocking("test", time, Backoff.fixed(SECOND), work);
  }

  @Test
  void blockingWorkContinuesWithTheResultOrTheExceptionOfACall() {
    var result = new CompletableFuture<String>();
    var failure = new CompletableFuture<String>();
    List<String> seen = new ArrayList<>();
    blocking(
            round -> {
              seen.add(round.await(() -> result));
              try {
                round.await(() -> failure.thenApply(String::trim));
              } catch (IllegalStateException e) {
                seen.add("caught");
              }
              return HOUR;
            })
        .start();

    result.complete("answer");
    assertThat(seen).containsExactly("answer");
    failure.completeExceptionally(new IllegalStateException());
    assertThat(seen).containsExactly("answer", "caught");
  }

  @Test
  void stoppedWorkEndsAtOnceAlthoughItCatchesExceptions() {
    List<String> seen = new ArrayList<>();
    PeriodicTask sleeper =
        blocking(round -> {
          try {
            round.sleep(HOUR);
          } catch (RuntimeException e) {
            seen.add("caught");
          } finally {
            seen.add("finally");
          }
          seen.add("continued");
          return HOUR;
        });
    sleeper.start();

    sleeper.stop();

    assertThat(seen).containsExactly("finally");
    assertThat(time.pending()).isZero();
    assertThat(time.failedTasks()).isEmpty();
  }

  @Test
  void aRestartWaitsForTheStoppedRoundWhichMakesNoFurtherCall() {
    var busy = new CompletableFuture<Boolean>();
    List<String> seen = new ArrayList<>();
    PeriodicTask writer =
        blocking(round -> {
          seen.add("began");
          time.threads().await(busy); // as a computation, which does not notice a stop
          round.await(() -> CompletableFuture.completedFuture(seen.add("called")));
          return HOUR;
        });
    writer.start();
    writer.stop();
    writer.start();
    assertThat(seen).containsExactly("began");

    busy.complete(true);

    assertThat(seen).containsExactly("began", "began", "called");
  }

  @Test
  void reportsEachRoundThatThrowsAndContinues() {
    PeriodicTask.every(
            "test",
            time,
            SECOND,
            () -> {
              throw new StackOverflowError();
            })
        .start();
    time.advance(Duration.ofSeconds(2));

    assertThat(time.failedTasks()).containsExactly("test", "test", "test");
  }

  @Test
  void waitsLongerThanItsBackoffIfAFailureAsksForThat() {
    final class Busy extends RuntimeException implements RetryAfter {
      @Override
      public Duration retryAfter() {
        return Duration.ofSeconds(5);
      }
    }
    task.start();
    rounds.getLast().completeExceptionally(new Busy());

    time.advance(Duration.ofSeconds(5));
    assertThat(rounds).hasSize(1);
    time.advance(SECOND);
    assertThat(rounds).hasSize(2);
  }

  @Test
  void backsOffUntilARoundSucceedsEvenIfTheListenerThrows() {
    task.onFailure(
            (_, _) -> {
              throw new IllegalStateException("a bug");
            })
        .start();
    assertThat(List.of(secondsAfterFailure(), secondsAfterFailure())).containsExactly(1L, 2L);

    rounds.getLast().complete(SECOND);
    time.advance(SECOND);
    assertThat(secondsAfterFailure()).isOne();
  }

  @Test
  void wakingDuringARoundCausesOneMoreAfterIt() {
    task.start();
    task.wake();
    task.wake();
    assertThat(rounds).hasSize(1);

    rounds.getLast().complete(HOUR);
    time.advance(Duration.ZERO);
    rounds.getLast().complete(PeriodicTask.UNTIL_WOKEN);
    assertThat(rounds).hasSize(2);
    assertThat(time.pending()).isZero();
  }

  @Test
  void ignoresARoundFromBeforeARestart() {
    task.start();
    task.stop();
    task.start();
    rounds.getFirst().complete(SECOND);
    time.advance(HOUR);

    assertThat(rounds).hasSize(2);
  }

  @Test
  void leavesNoTimerAndCannotStartOnceClosed() {
    task.startAfter(SECOND);
    task.close();
    task.start();
    task.wake();

    assertThat(rounds).isEmpty();
    assertThat(time.pending()).isZero();
  }

  private long secondsAfterFailure() {
    long before = time.nanos();
    rounds.getLast().completeExceptionally(new IllegalStateException("failed"));
    time.runNext();
    return Duration.ofNanos(time.nanos() - before).toSeconds();
  }
}
