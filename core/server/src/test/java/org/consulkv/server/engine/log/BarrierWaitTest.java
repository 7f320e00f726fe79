package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BarrierWaitTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId OTHER = CallerId.ofToken("other");
  private static final Duration LIMIT = Duration.ofSeconds(7);

  private final VirtualTime time = new VirtualTime();
  private final LeaderWait pauses = new LeaderWait(time, new SeededRandomSource(1));
  private final BarrierWait hold = new BarrierWait(time, pauses, LIMIT, 2);
  private @Nullable Reason refusal = Reason.NO_LEADER;
  private int attempts;

  @Test
  void succeedsWhenALeaderIsElectedInTime() {
    CompletableFuture<String> answer = hold.call(NOISY, this::attempt);
    time.advance(Duration.ofSeconds(6));
    assertThat(answer).isNotDone();
    refusal = null;
    time.advance(Duration.ofMillis(30));
    assertThat(answer).isCompletedWithValue("done");
    assertThat(time.pending()).isZero();
  }

  @Test
  void continuesAllRequestsOnceAsSoonAsALeaderIsReady() {
    var crowded = new BarrierWait(time, pauses, LIMIT, 500);
    var answers =
        IntStream.range(0, 300).mapToObj(_ -> crowded.call(NOISY, this::attempt)).toList();
    refusal = null;

    pauses.leaderReady();
    time.advance(Duration.ZERO);

    assertThat(answers).allMatch(CompletableFuture::isDone);
    time.advance(LIMIT);
    assertThat(attempts).isEqualTo(600);
  }

  @Test
  void failsAfterTheHoldTimeout() {
    CompletableFuture<String> answer = hold.call(NOISY, this::attempt);
    time.advance(LIMIT);
    assertThat(answer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(ApiException.class)
        .withMessage("No cluster leader");
    assertThat(attempts).isBetween(300, 400);
  }

  @Test
  void retriesLessOftenWhenManyRequestsWait() {
    int requests = 500;
    var crowded = new BarrierWait(time, pauses, LIMIT, requests);
    for (int i = 0; i < requests; i++) {
      var _ = crowded.call(NOISY, this::attempt);
    }

    time.advance(LIMIT);

    assertThat(attempts / requests).isBetween(8, 40);
  }

  @Test
  void failsImmediatelyWhenTooManyRequestsWait() {
    CompletableFuture<String> first = hold.call(NOISY, this::attempt);
    CompletableFuture<String> second = hold.call(NOISY, this::attempt);
    CompletableFuture<String> third = hold.call(NOISY, this::attempt);
    assertThat(first).isNotDone();
    assertThat(second).isNotDone();
    assertThat(third).isCompletedExceptionally();
    refusal = null;
    time.advance(LIMIT);
    refusal = Reason.NO_LEADER;
    assertThat(hold.call(NOISY, this::attempt)).isNotDone();
  }

  @Test
  void doesNotRetryACallThatMayHaveSucceeded() {
    refusal = Reason.UNKNOWN;
    CompletableFuture<String> answer = hold.call(NOISY, this::attempt);
    assertThat(answer).isCompletedExceptionally();
    time.advance(LIMIT);
    assertThat(attempts).isEqualTo(1);
  }

  @Test
  void staysOnTheCallersThreadWhenThereIsNothingToWaitFor() {
    refusal = null;
    assertThat(hold.call(NOISY, this::attempt)).isCompletedWithValue("done");
    assertThat(time.pending()).isZero();
  }

  private CompletableFuture<String> attempt() {
    attempts++;
    return refusal == null
        ? CompletableFuture.completedFuture("done")
        : CompletableFuture.failedFuture(new LogException(refusal, "as the test asked"));
  }

  @Test
  void holdsTheRequestOfASecondCallerWhenOneHasTakenAllItCan() {
    var shared = new BarrierWait(time, pauses, LIMIT, 80);
    assertThat(IntStream.range(0, 100).filter(_ -> !shared.call(NOISY, this::attempt).isDone()))
        .hasSize(70);

    CompletableFuture<String> other = shared.call(OTHER, this::attempt);
    refusal = null;
    time.advance(LIMIT);

    assertThat(other).isCompletedWithValue("done");
  }
}
