package org.consulkv.protocol.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.RetryBudget;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.retry.Retries.Alternative;
import org.consulkv.protocol.retry.Retries.Backoff;
import org.consulkv.protocol.retry.Retries.Call;
import org.consulkv.protocol.retry.Retries.Next;
import org.junit.jupiter.api.Test;

/// Runs in virtual time. The clock of the budget moves only if a test moves it.
class RetriesTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private final ClientError overloaded = response(503, "overloaded", "none", "2");
  private final ClientError noLeader = response(500, "no-leader", "none", "");
  private final ClientError timeout = new ClientError("timed out", 0);
  private final ClientError unreachable =
      ClientError.ofNetwork("", "", NetworkFault.UNREACHABLE, "");

  private long nanos;
  private long budgetNanos;
  private final RetryBudget budget = new RetryBudget(() -> budgetNanos, 10, 2);
  private final ClientClock clock =
      new SystemClock() {
        @Override
        public long nanos() {
          return nanos;
        }

        @Override
        public void pause(Duration time) {
          nanos += time.toNanos();
        }
      };

  @Test
  void refusedCallsAddAFifthAndStayWithTheirAgent() throws InterruptedException {
    int retries = 0;
    for (int i = 0; i < 1000; i++) {
      Call call = call();
      while (next(call, overloaded, true, Alternative.WORKING) == Next.SAME_AGENT) {
        retries++;
      }
    }
    assertThat(retries).isBetween(200, 210);
  }

  @Test
  void callsDoNotVisitEachAgentWhileAllFail() throws InterruptedException {
    int retries = 0;
    for (int i = 0; i < 1000; i++) {
      retries += next(call(), noLeader, false, Alternative.FAILING) == Next.NEXT_AGENT ? 1 : 0;
    }
    assertThat(retries).isBetween(200, 210);
  }

  @Test
  void callsLeaveADeadAgentWithoutABudget() throws InterruptedException {
    drain();
    assertThat(next(call(), timeout, false, Alternative.WORKING)).isEqualTo(Next.NEXT_AGENT);
    assertThat(next(call(), unreachable, true, Alternative.FAILING)).isEqualTo(Next.NEXT_AGENT);
    assertThat(next(call(), unreachable, true, Alternative.NONE)).isEqualTo(Next.GIVE_UP);
    assertThat(nanos).isZero();
  }

  @Test
  void aWriteIsRepeatedOnlyIfItHadNoEffect() throws InterruptedException {
    assertThat(next(call(), noLeader, true, Alternative.WORKING)).isEqualTo(Next.NEXT_AGENT);
    assertThat(next(call(), timeout, true, Alternative.WORKING)).isEqualTo(Next.GIVE_UP);
    assertThat(next(call(), response(503, "overloaded", "unknown", "1"), true, Alternative.WORKING))
        .isEqualTo(Next.GIVE_UP);
  }

  @Test
  void onlyADeclaredRejectionKeepsAReadFromTheNextAgent() throws InterruptedException {
    assertThat(next(call(), response(500, "refused", "none", ""), false, Alternative.WORKING))
        .isEqualTo(Next.GIVE_UP);
    assertThat(next(call(), response(500, "", "", ""), false, Alternative.WORKING))
        .isEqualTo(Next.NEXT_AGENT);
  }

  @Test
  void allWaitingCallsResumeAfterAnOverload() throws InterruptedException {
    for (Call call : IntStream.range(0, 300).mapToObj(i -> call()).toList()) {
      nanos = 0;
      assertThat(next(call, overloaded, true, Alternative.NONE)).isEqualTo(Next.SAME_AGENT);
      call.succeeded();
    }
  }

  @Test
  void vitalCallsNeedNoBudget() throws InterruptedException {
    drain();
    assertThat(next(call(), overloaded, true, Alternative.NONE)).isEqualTo(Next.GIVE_UP);
    assertThat(Duration.ofNanos(nanos)).isLessThan(LIMIT);
    Call vital = call();
    vital.markVital();
    assertThat(next(vital, overloaded, true, Alternative.NONE)).isEqualTo(Next.SAME_AGENT);
  }

  @Test
  void timeRefillsOnlyASmallReserve() {
    drain();
    budgetNanos = Duration.ofHours(1).toNanos();
    assertThat(drain()).isEqualTo(10);
  }

  @Test
  void pausesAreSpreadBeyondRetryAfter() {
    assertThat(
            IntStream.range(0, 100)
                .mapToObj(i -> Retries.pauseAfter(clock, Duration.ZERO, overloaded).toMillis())
                .distinct())
        .hasSizeGreaterThan(20)
        .allMatch(millis -> millis >= 2000 && millis <= 3000);
  }

  @Test
  void backoffDoublesToItsMaximumUntilASuccess() {
    var backoff = new Backoff(clock, Duration.ofSeconds(1), Duration.ofSeconds(4));
    for (long seconds : new long[] {1, 2, 4, 4}) {
      assertThat(backoff.next(timeout).toMillis()).isBetween(750 * seconds, 1250 * seconds);
    }
    backoff.reset();
    assertThat(backoff.next(timeout).toMillis()).isBetween(750L, 1250L);
  }

  private Call call() {
    return new Call(clock, budget, LIMIT, LIMIT);
  }

  private static Next next(Call call, ClientError error, boolean isWrite, Alternative other)
      throws InterruptedException {
    return call.await(error, isWrite, () -> other, () -> {});
  }

  private int drain() {
    int taken = 0;
    while (budget.tryTake()) {
      taken++;
    }
    return taken;
  }

  private static ClientError response(int status, String kind, String effect, String retryAfter) {
    Map<String, String> headers =
        Map.of(
            FailureKind.HEADER, kind, "X-Consul-Error-Effect", effect, "Retry-After", retryAfter);
    return ClientError.ofResponse("/v1/kv/a", status, it -> headers.getOrDefault(it, ""), "");
  }
}
