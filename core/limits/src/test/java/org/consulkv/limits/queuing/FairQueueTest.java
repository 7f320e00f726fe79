package org.consulkv.limits.queuing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.limits.queuing.FairQueue.Slot;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FairQueueTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId MODEST = CallerId.ofToken("modest");
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final Account memory = new Account(100 * FairQueue.WAITER_BYTES);
  private final QueueLimits limits =
      new QueueLimits(memory, MAX_WAIT, time, FairQueueTest::refusal);
  private final FairQueue fairQueue = FairQueue.forWork(1, limits);
  private final List<String> started = new ArrayList<>();
  private final Deque<CompletableFuture<String>> running = new ArrayDeque<>();

  private static RuntimeException refusal(boolean heavy) {
    return new IllegalStateException(heavy ? "heavy" : "busy");
  }

  private CompletableFuture<String> begin(String name) {
    started.add(name);
    running.add(new CompletableFuture<>());
    return running.getLast();
  }

  private CompletableFuture<String> submit(CallerId caller, String name) {
    return fairQueue.run(caller, () -> begin(name));
  }

  private void endAll() {
    while (!running.isEmpty()) {
      running.remove().complete("done");
    }
  }

  private static String outcome(CompletableFuture<String> result) {
    return result.exceptionally(e -> "" + AsyncErrors.cause(e).getMessage()).getNow("waiting");
  }

  @Test
  void aCallerWaitsOnlyForTheRunningWorkOfAnother() {
    Stream.of("g1", "g2", "g3", "g4").forEach(name -> outcome(submit(NOISY, name)));
    Stream.of("m1", "m2").forEach(name -> outcome(submit(MODEST, name)));
    endAll();
    assertThat(started).containsExactly("g1", "m1", "g2", "m2", "g3", "g4");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void theReserveOfACallerOvertakesItsBacklog() {
    Stream.of("g1", "g2").forEach(name -> outcome(submit(NOISY, name)));
    var _ = submit(NOISY.reserve(), "renewal");
    endAll();
    assertThat(started).containsExactly("g1", "renewal", "g2");
  }

  @Test
  void workThatOthersWaitForOvertakesItsBacklogButNoOtherCaller() {
    Stream.of("g1", "g2", "g3").forEach(name -> outcome(submit(NOISY, name)));
    Stream.of("m1", "m2").forEach(name -> outcome(submit(MODEST, name)));
    var _ = fairQueue.runSoon(NOISY, 0, () -> begin("soon"));
    endAll();
    assertThat(started).containsExactly("g1", "m1", "g2", "m2", "soon", "g3");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aFullQueueRefusesTheHeaviestCallerAndAdmitsAnother() {
    List<String> flood = IntStream.range(0, 200).mapToObj(_ -> outcome(submit(NOISY, ""))).toList();
    assertThat(flood).containsOnly("waiting", "heavy").endsWith("heavy");
    CompletableFuture<String> other = submit(MODEST, "");
    endAll();
    assertThat(outcome(other)).isEqualTo("done");
  }

  @Test
  void refusesWorkThatHasWaitedTooLongAndNeverStartsIt() {
    var _ = submit(NOISY, "stuck");
    CompletableFuture<String> modest = submit(MODEST, "late");
    var backlog = List.of(submit(NOISY, "late"), submit(NOISY, "late"));
    time.advance(MAX_WAIT);
    assertThat(outcome(modest)).isEqualTo("busy");
    assertThat(backlog).map(FairQueueTest::outcome).containsOnly("heavy");
    endAll();
    assertThat(started).containsExactly("stuck");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aBystanderIsAnyOtherCallerThanTheOneWithMostOfTheBacklog() {
    assertThat(fairQueue.wouldDelayBystander(MODEST)).isFalse();
    IntStream.range(0, 10).forEach(_ -> outcome(submit(NOISY, "")));
    assertThat(fairQueue.wouldDelayBystander(MODEST)).isTrue();
    assertThat(fairQueue.wouldDelayBystander(NOISY)).isFalse();
    var _ = submit(MODEST, "");
    assertThat(fairQueue.wouldDelayBystander(NOISY)).isTrue();
  }

  @Test
  void heavyWorkTakesSeveralSlots() {
    FairQueue window = FairQueue.forWork(10, limits);
    Stream.of("a", "b", "c").forEach(name -> outcome(window.run(NOISY, 6, 0, () -> begin(name))));
    assertThat(started).containsExactly("a", "b");
    running.remove().complete("");
    assertThat(started).containsExactly("a", "b", "c");
  }

  @Test
  void workThatThrowsOrIsCancelledFreesItsSlot() {
    CompletableFuture<String> failed =
        fairQueue.run(
            NOISY,
            () -> {
              throw new IllegalArgumentException("broken");
            });
    assertThat(outcome(failed)).isEqualTo("broken");
    submit(NOISY, "cancelled").cancel(false);
    var _ = submit(MODEST, "next");
    assertThat(started).containsExactly("cancelled", "next");
  }

  @Test
  void holdersLeaveSlotsForOtherCallers() {
    FairQueue connections = FairQueue.forHolding(8, limits);
    List<CompletableFuture<Slot>> noisy =
        IntStream.range(0, 8).mapToObj(_ -> connections.acquire(NOISY)).toList();
    assertThat(noisy).filteredOn(CompletableFuture::isDone).hasSize(4);
    connections.acquire(MODEST).resultNow().close();
    noisy.get(4).cancel(false);
    noisy.getFirst().resultNow().close();
    noisy.getFirst().resultNow().close();
    assertThat(noisy.get(5)).isCompleted();
    assertThat(noisy.get(6)).isNotDone();
  }

  @Test
  void anExecutorRefusesNothingAndStartsALongBacklogWithoutRecursion() {
    var _ = submit(MODEST, "first");
    var ran = new AtomicInteger();
    for (int i = 0; i < 100_000; i++) {
      fairQueue.executor(NOISY, Runnable::run).execute(ran::incrementAndGet);
    }
    time.advance(MAX_WAIT);
    endAll();
    assertThat(ran).hasValue(100_000);
  }

  @Test
  @Timeout(30)
  void concurrentCallersNeitherExceedTheSlotsNorLoseWork() {
    FairQueue shared =
        FairQueue.forWork(2, QueueLimits.of(100_000, Duration.ofHours(1), FairQueueTest::refusal));
    var threads = WorkerThreads.of("queuing-test", 4);
    var active = new AtomicInteger();
    List<CompletableFuture<Integer>> counts =
        IntStream.range(0, 10_000)
            .parallel()
            .mapToObj(i ->
                shared.run(
                    CallerId.ofToken("t" + i % 7),
                    () -> {
                      active.incrementAndGet();
                      return CompletableFuture.supplyAsync(active::getAndDecrement, threads);
                    }))
            .toList();
    assertThat(counts).map(CompletableFuture::join).allMatch(count -> count <= 2);
  }
}
