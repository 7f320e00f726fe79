package org.consulkv.limits.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.limits.overload.AdmissionQueue.Permit;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Drives a queue in virtual time, in front of a server that works through its requests in order.
class AdmissionQueueTest {
  private static final int CAPACITY = 500;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final CallerId BYSTANDER = CallerId.ofToken("bystander");

  private final VirtualTime time = new VirtualTime();
  private final Account memory = new Account(64 << 20);
  private final AdmissionQueue queue =
      new AdmissionQueue(
          new AdmissionQueue.Tuning(Duration.ofMillis(200), 8),
          memory,
          heavy -> new IllegalStateException(heavy ? "heavy" : "light"),
          time,
          time);

  private Duration cost = Duration.ofSeconds(1).dividedBy(CAPACITY);

  /// Added to each request, whatever their number.
  private Duration delay = Duration.ZERO;

  /// The length of the requests of all callers but [#BYSTANDER], whose own are empty.
  private long bodyBytes;

  private boolean seesDepartures = true;
  private long busyUntilNanos = time.nanos();
  private int started;
  private int inTime;

  /// Completes with whether the request was served.
  private CompletableFuture<Boolean> send(CallerId caller, BooleanSupplier hasLeft) {
    Permit free = queue.tryAcquire(caller);
    return (free != null
            ? CompletableFuture.completedFuture(free)
            : queue.acquire(caller, caller.equals(BYSTANDER) ? 0 : bodyBytes, hasLeft))
        .thenCompose(permit -> serve(permit, hasLeft))
        .exceptionally(_ -> false);
  }

  private CompletableFuture<Boolean> serve(Permit permit, BooleanSupplier hasLeft) {
    started++;
    busyUntilNanos = Math.max(busyUntilNanos, time.nanos()) + cost.toNanos();
    var done = new CompletableFuture<Boolean>();
    time.after(
        delay.plusNanos(busyUntilNanos - time.nanos()),
        () -> {
          permit.release(hasLeft.getAsBoolean() ? Ending.TOO_LATE : Ending.SERVED);
          done.complete(true);
        });
    return done;
  }

  /// A call that times out, and is retried 100 ms after each failure.
  private void call(CallerId caller, int retries) {
    var attempt = time.completeOnTimeout(new CompletableFuture<Boolean>(), false, TIMEOUT);
    var _ = send(caller, () -> seesDepartures && attempt.isDone()).thenAccept(attempt::complete);
    var _ =
        attempt.thenAccept(isServed -> {
          if (isServed) {
            inTime++;
          } else if (retries > 0) {
            time.after(Duration.ofMillis(100), () -> call(caller, retries - 1));
          }
        });
  }

  /// Returns the calls a second that were answered in time.
  private int offer(int perSecond, int seconds, int callers) {
    inTime = 0;
    for (int i = 0; i < perSecond * seconds; i++) {
      call(CallerId.ofAddress("10.0.0." + i % callers), 3);
      time.advance(Duration.ofSeconds(1).dividedBy(perSecond));
    }
    return inTime / seconds;
  }

  private void repeatPatiently(CallerId caller, AtomicInteger served) {
    var _ =
        send(caller, () -> false)
            .thenAccept(isServed -> {
              served.addAndGet(isServed ? 1 : 0);
              time.after(Duration.ofMillis(1), () -> repeatPatiently(caller, served));
            });
  }

  @ParameterizedTest
  @CsvSource({"3, true", "10, true", "3, false", "10, false"})
  void servesItsCapacityInARetryStormAndEverythingAfterIt(int factor, boolean departuresShow) {
    seesDepartures = departuresShow;

    assertThat(offer(factor * CAPACITY, 20, 400)).isGreaterThan(CAPACITY * 85 / 100);
    assertThat(queue.isOverloaded()).isTrue();

    var _ = offer(CAPACITY / 2, 4, 400);
    assertThat(queue.isOverloaded()).isFalse();
    assertThat(offer(CAPACITY / 2, 4, 400)).isGreaterThanOrEqualTo(CAPACITY / 2 - 1);
    time.advance(TIMEOUT);
    assertThat(memory.usedBytes()).isZero();
    assertThat(time.pending()).isZero();
  }

  @Test
  void endsAnOverloadThatIsOnlyJustAboveTheCapacity() {
    assertThat(offer(CAPACITY * 11 / 10, 40, 400)).isGreaterThan(CAPACITY * 85 / 100);
  }

  /// The backlog neither grows nor loses a request that waits: each starts just before its timeout.
  @Test
  void endsABacklogWhoseCallersGiveUpWhileTheirRequestsRun() {
    for (int i = 0; i < CAPACITY * 104 / 100; i++) {
      call(BYSTANDER, 0);
    }
    inTime = 0;
    for (int i = 0; i < 20 * CAPACITY; i++) {
      call(BYSTANDER, 0);
      time.advance(cost);
    }

    assertThat(inTime).isGreaterThan(20 * CAPACITY * 85 / 100);
  }

  @Test
  void servesAQuietCallerDuringTheStormOfOthers() {
    var _ = offer(3 * CAPACITY, 5, 100);
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      answers.add(send(BYSTANDER, () -> false));
      var _ = offer(3 * CAPACITY, 1, 100);
    }

    assertThat(answers).allMatch(answer -> answer.getNow(false));
  }

  /// It has five times as many requests as each of the others gets through, but less work.
  @ParameterizedTest
  @ValueSource(ints = {400, 1500})
  void servesACheapCallerDuringTheStormOfCostlyOnes(int callers) {
    bodyBytes = 8192;
    var _ = offer(3 * CAPACITY, 5, callers);
    int perSecond = 5 * CAPACITY / callers;
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 20 * 3 * CAPACITY; i++) {
      if (i % (3 * CAPACITY / perSecond) == 0) {
        answers.add(send(BYSTANDER, () -> false));
      }
      call(CallerId.ofAddress("10.0.0." + i % callers), 3);
      time.advance(cost.dividedBy(3));
    }
    time.advance(TIMEOUT);

    assertThat(answers).allMatch(answer -> answer.getNow(false));
  }

  /// It was served just before, and each of the others is new.
  @ParameterizedTest
  @ValueSource(ints = {400, 1500})
  void servesACheapCallerWhileTheStormOfCostlyOnesBegins(int callers) {
    bodyBytes = 8192;
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 3 * 3 * CAPACITY; i++) {
      if (i % CAPACITY == 0) {
        answers.add(time.completeOnTimeout(send(BYSTANDER, () -> false), false, TIMEOUT));
      }
      call(CallerId.ofAddress("10.0.0." + i % callers), 3);
      time.advance(cost.dividedBy(3));
    }
    time.advance(TIMEOUT);

    assertThat(answers).map(answer -> answer.getNow(false)).containsOnly(true);
  }

  /// A request of 4,608 bytes costs as much as ten empty ones.
  @Test
  void dividesTheWorkEquallyBetweenACheapAndACostlyCaller() {
    bodyBytes = 4608;
    var cheap = new AtomicInteger();
    var costly = new AtomicInteger();
    for (int i = 0; i < 500; i++) {
      repeatPatiently(BYSTANDER, cheap);
      repeatPatiently(CallerId.ofToken("costly"), costly);
    }
    time.advance(Duration.ofSeconds(20));

    assertThat(cheap).hasValueBetween(2 * costly.get(), 12 * costly.get());
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 512, 2048})
  void refusesNoPatientCallerAndKeepsTheServerBusy(int callers) {
    var served = new AtomicInteger();
    for (int i = 0; i < callers; i++) {
      repeatPatiently(BYSTANDER, served);
    }
    time.advance(Duration.ofSeconds(20));

    assertThat(queue.status().refused()).isZero();
    assertThat(served).hasValueGreaterThan(20 * CAPACITY * 98 / 100);
  }

  /// In an election, forwarded requests fail, and wait for the new leader outside of the queue.
  @Test
  void refusesNoPatientCallersThatReturnOneAfterAnother() {
    int callers = 6 * CAPACITY;
    for (int i = 0; i < callers; i++) {
      var _ = send(BYSTANDER, () -> false);
    }
    time.advance(Duration.ofSeconds(7));

    for (int i = 0; i < callers; i++) {
      repeatPatiently(BYSTANDER, new AtomicInteger());
      time.advance(Duration.ofMillis(1));
    }
    time.advance(Duration.ofSeconds(2));

    assertThat(queue.status().refused()).isZero();
  }

  @Test
  void refusesNoPatientCallerWhileAColdAgentReadsThemOneAfterAnother() {
    cost = Duration.ofMillis(20);
    for (int i = 0; i < 512; i++) {
      repeatPatiently(BYSTANDER, new AtomicInteger());
      time.advance(Duration.ofMillis(6));
    }
    time.advance(Duration.ofSeconds(20));

    assertThat(queue.status().refused()).isZero();
  }

  @Test
  void keepsMostOfItsConcurrencyIfASlowDiskDelaysEveryRequest() {
    cost = Duration.ofNanos(10_000);
    delay = Duration.ofMillis(400);
    var served = new AtomicInteger();
    for (int i = 0; i < 200; i++) {
      repeatPatiently(BYSTANDER, served);
    }
    time.advance(Duration.ofSeconds(60));

    assertThat(queue.status().refused()).isZero();
    assertThat(served).hasValueGreaterThan(200 * 150 / 2);
  }

  @Test
  void letsABurstWait() {
    var answers = Stream.generate(() -> send(BYSTANDER, () -> false)).limit(5 * CAPACITY).toList();
    time.advance(Duration.ofSeconds(6));

    assertThat(answers).allMatch(answer -> answer.getNow(false));
  }

  @Test
  void refusesNothingWhileTheServerIsStalled() {
    var _ = offer(CAPACITY / 2, 1, 400);
    busyUntilNanos = time.nanos() + Duration.ofSeconds(3).toNanos();
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 8 * CAPACITY / 2; i++) {
      answers.add(send(CallerId.ofAddress("10.0.0." + i % 400), () -> false));
      time.advance(cost.multipliedBy(2));
    }
    time.advance(TIMEOUT);

    assertThat(answers).allMatch(answer -> answer.getNow(false));
  }

  @Test
  void doesNotStartARequestWhoseCallerHasGone() {
    delay = Duration.ofMillis(500);
    for (int i = 0; i < ConcurrencyLimit.INITIAL; i++) {
      var _ = send(CallerId.ofAddress("10.0.0." + i), () -> false);
    }
    var gone = send(BYSTANDER, () -> true);
    var waiting = send(BYSTANDER, () -> false);
    time.advance(Duration.ofSeconds(2));

    assertThat(gone).isCompletedWithValue(false);
    assertThat(waiting).isCompletedWithValue(true);
    assertThat(started).isEqualTo(ConcurrencyLimit.INITIAL + 1);
  }

  @Test
  void isOverloadedWhileCallersGiveUpBeforeTheyReachIt() {
    for (int i = 0; i < 100; i++) {
      var _ = queue.dropOnArrival();
      time.advance(Duration.ofMillis(10));
    }
    assertThat(queue.isOverloaded()).isTrue();

    time.advance(Duration.ofSeconds(3));
    assertThat(queue.isOverloaded()).isFalse();
    assertThat(time.pending()).isZero();
  }

  @Test
  void oneCallerCannotHoldAllPermits() {
    delay = Duration.ofSeconds(20);
    for (int i = 0; i < 1000; i++) {
      var _ = send(CallerId.ofToken("slow"), () -> false);
    }
    delay = Duration.ZERO;
    var answer = send(BYSTANDER, () -> false);
    time.advance(Duration.ofMillis(200));

    assertThat(answer).isCompletedWithValue(true);
  }

  /// The flood fills the queue, and its slow answers lower the limit below the permits that it has.
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 60})
  void servesAQuietCallerWhileAFloodHoldsEachPermitForSeconds(int seconds) {
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      if (!queue.isOverloaded()) {
        var _ = queue.dropOnArrival();
      }
      var _ =
          queue
              .acquire(CallerId.ofToken("flood"), 0, () -> false)
              .thenAccept(permit ->
                  time.after(Duration.ofSeconds(seconds), () -> permit.release(Ending.SERVED)));
      if (i % 50 == 0) {
        answers.add(send(BYSTANDER, () -> false));
      }
      time.advance(Duration.ofMillis(1));
    }

    assertThat(queue.isOverloaded()).isTrue();
    assertThat(answers.stream().filter(answer -> !answer.getNow(false)).count()).isZero();
  }

  @Test
  void forwardsFewRequestsToAServerThatRefusesThem() {
    for (int i = 0; i < 20_000; i++) {
      var _ =
          queue
              .acquire(CallerId.ofAddress("10.0.0." + i % 400), 0, () -> false)
              .thenAccept(permit -> {
                started++;
                permit.release(Ending.REFUSED);
              });
      time.advance(Duration.ofMillis(1));
    }

    assertThat(queue.isOverloaded()).isTrue();
    assertThat(started).isLessThan(1_500);
  }
}
