package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consulkv.protocol.http.RetryBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Counts the requests of many calls at once. The clock of the budget stands still.
@Timeout(60)
class RetryBudgetTest {
  private static final Duration BRIEF = Duration.ofSeconds(1);
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final AtomicLong nanos = new AtomicLong();
  private final RetryBudget budget = new RetryBudget(nanos::get, 10, 2);
  private final Failover failover =
      new Failover(List.of("a", "b", "c"), new ClosingClock(), budget);
  private final AtomicInteger requests = new AtomicInteger();

  @Test
  void refusedCallsAddAFifthAndStayWithTheirAgent() throws InterruptedException {
    int succeeded =
        callAtOnce(
            failover,
            1000,
            BRIEF,
            attempt -> {
              throw overloaded("0");
            });
    assertThat(succeeded).isZero();
    assertThat(requests.get()).isBetween(1000, 1210);
    assertThat(failover.current()).isEqualTo("a");
  }

  @Test
  void callsDoNotVisitEachAgentWhileAllFail() throws InterruptedException {
    Consumer<Failover.Attempt> noLeader =
        attempt -> {
          throw new ConsulException(500, "GET", "", "no-leader");
        };
    callAtOnce(failover, 1, PATIENT, noLeader);
    requests.set(0);
    callAtOnce(failover, 1000, BRIEF, noLeader);
    assertThat(requests.get()).isBetween(1000, 1210);
  }

  @Test
  void allCallsLeaveAnAgentThatHangsEvenWithoutABudget() throws InterruptedException {
    drain();
    int succeeded =
        callAtOnce(
            failover,
            300,
            PATIENT,
            attempt -> {
              if (attempt.address().equals("a")) {
                throw new ConsulException(ConsulException.Kind.TIMEOUT, "timed out", null);
              }
            });
    assertThat(succeeded).isEqualTo(300);
  }

  @Test
  void allWaitingCallsResumeAfterAnOverload() throws InterruptedException {
    assertThat(callAtOnce(failover, 300, PATIENT, RetryBudgetTest::refuseFirst)).isEqualTo(300);
  }

  @Test
  void vitalCallsNeedNoBudget() throws InterruptedException {
    drain();
    assertThat(callAtOnce(failover, 1, BRIEF, RetryBudgetTest::refuseFirst)).isZero();
    assertThat(callAtOnce(failover.vital(), 1, PATIENT, RetryBudgetTest::refuseFirst)).isOne();
  }

  @Test
  void timeRefillsOnlyASmallReserve() {
    drain();
    nanos.set(Duration.ofHours(1).toNanos());
    assertThat(drain()).isEqualTo(10);
  }

  @Test
  void pausesAreSpreadBeyondRetryAfter() {
    assertThat(
            IntStream.range(0, 100)
                .mapToObj(i -> new Backoff(BRIEF).next(overloaded("2")).toMillis())
                .distinct())
        .hasSizeGreaterThan(20)
        .allMatch(millis -> millis >= 2000 && millis <= 3000);
  }

  private int drain() {
    int taken = 0;
    while (budget.tryTake()) {
      taken++;
    }
    return taken;
  }

  private static void refuseFirst(Failover.Attempt attempt) {
    if (attempt.isFirst()) {
      throw overloaded("0");
    }
  }

  private static ConsulException overloaded(String retryAfter) {
    Map<String, List<String>> headers =
        Map.of(
            "X-Consul-Error-Kind",
            List.of("overloaded"),
            "X-Consul-Error-Effect",
            List.of("none"),
            "Retry-After",
            List.of(retryAfter));
    return new ConsulException(503, "PUT", "", HttpHeaders.of(headers, (name, value) -> true));
  }

  /// Returns the number of calls that have succeeded.
  private int callAtOnce(
      Failover agents, int calls, Duration limit, Consumer<Failover.Attempt> agent)
      throws InterruptedException {
    AtomicInteger succeeded = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < calls; i++) {
      Thread thread =
          new Thread(() ->
              agents.call(
                  limit,
                  limit,
                  attempt -> {
                    requests.incrementAndGet();
                    agent.accept(attempt);
                    return succeeded.incrementAndGet();
                  }));
      thread.setUncaughtExceptionHandler((failed, error) -> {});
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    return succeeded.get();
  }
}
