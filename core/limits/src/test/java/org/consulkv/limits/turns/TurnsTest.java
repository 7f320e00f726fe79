package org.consulkv.limits.turns;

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
import org.consulkv.limits.turns.Turns.QueueLimits;
import org.consulkv.limits.turns.Turns.Slot;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TurnsTest {
  private static final CallerId GREEDY = CallerId.ofToken("greedy");
  private static final CallerId MODEST = CallerId.ofToken("modest");
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final Account memory = new Account(100 * Turns.WAITER_BYTES);
  private final QueueLimits limits = new QueueLimits(memory, MAX_WAIT, time, TurnsTest::refusal);
  private final Turns turns = Turns.forWork(1, limits);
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
    return turns.run(caller, () -> begin(name));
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
    Stream.of("g1", "g2", "g3", "g4").forEach(name -> outcome(submit(GREEDY, name)));
    Stream.of("m1", "m2").forEach(name -> outcome(submit(MODEST, name)));
    endAll();
    assertThat(started).containsExactly("g1", "m1", "g2", "m2", "g3", "g4");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void theReserveOfACallerOvertakesItsBacklog() {
    Stream.of("g1", "g2").forEach(name -> outcome(submit(GREEDY, name)));
    var _ = submit(GREEDY.reserve(), "renewal");
    endAll();
    assertThat(started).containsExactly("g1", "renewal", "g2");
  }

  @Test
  void workThatOthersWaitForOvertakesItsBacklogButNoOtherCaller() {
    Stream.of("g1", "g2", "g3").forEach(name -> outcome(submit(GREEDY, name)));
    Stream.of("m1", "m2").forEach(name -> outcome(submit(MODEST, name)));
    var _ = turns.runSoon(GREEDY, 0, () -> begin("soon"));
    endAll();
    assertThat(started).containsExactly("g1", "m1", "g2", "m2", "soon", "g3");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aFullQueueRefusesTheHeaviestCallerAndAdmitsAnother() {
    List<String> flood =
        IntStream.range(0, 200).mapToObj(_ -> outcome(submit(GREEDY, ""))).toList();
    assertThat(flood).containsOnly("waiting", "heavy").endsWith("heavy");
    CompletableFuture<String> other = submit(MODEST, "");
    endAll();
    assertThat(outcome(other)).isEqualTo("done");
  }

  @Test
  void refusesWorkThatHasWaitedTooLongAndNeverStartsIt() {
    var _ = submit(GREEDY, "stuck");
    CompletableFuture<String> modest = submit(MODEST, "late");
    var backlog = List.of(submit(GREEDY, "late"), submit(GREEDY, "late"));
    time.advance(MAX_WAIT);
    assertThat(outcome(modest)).isEqualTo("busy");
    assertThat(backlog).map(TurnsTest::outcome).containsOnly("heavy");
    endAll();
    assertThat(started).containsExactly("stuck");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aBystanderIsAnyOtherCallerThanTheOneWithMostOfTheBacklog() {
    assertThat(turns.wouldDelayBystander(MODEST)).isFalse();
    IntStream.range(0, 10).forEach(_ -> outcome(submit(GREEDY, "")));
    assertThat(turns.wouldDelayBystander(MODEST)).isTrue();
    assertThat(turns.wouldDelayBystander(GREEDY)).isFalse();
    var _ = submit(MODEST, "");
    assertThat(turns.wouldDelayBystander(GREEDY)).isTrue();
  }

  @Test
  void heavyWorkTakesSeveralSlots() {
    Turns window = Turns.forWork(10, limits);
    Stream.of("a", "b", "c").forEach(name -> outcome(window.run(GREEDY, 6, 0, () -> begin(name))));
    assertThat(started).containsExactly("a", "b");
    running.remove().complete("");
    assertThat(started).containsExactly("a", "b", "c");
  }

  @Test
  void workThatThrowsOrIsCancelledFreesItsSlot() {
    CompletableFuture<String> failed =
        turns.run(
            GREEDY,
            () -> {
              throw new IllegalArgumentException("broken");
            });
    assertThat(outcome(failed)).isEqualTo("broken");
    submit(GREEDY, "cancelled").cancel(false);
    var _ = submit(MODEST, "next");
    assertThat(started).containsExactly("cancelled", "next");
  }

  @Test
  void holdersLeaveSlotsForOtherCallers() {
    Turns connections = Turns.forHolding(8, limits);
    List<CompletableFuture<Slot>> greedy =
        IntStream.range(0, 8).mapToObj(_ -> connections.acquire(GREEDY)).toList();
    assertThat(greedy).filteredOn(CompletableFuture::isDone).hasSize(4);
    connections.acquire(MODEST).resultNow().close();
    greedy.get(4).cancel(false);
    greedy.getFirst().resultNow().close();
    greedy.getFirst().resultNow().close();
    assertThat(greedy.get(5)).isCompleted();
    assertThat(greedy.get(6)).isNotDone();
  }

  @Test
  void anExecutorRefusesNothingAndStartsALongBacklogWithoutRecursion() {
    var _ = submit(MODEST, "first");
    var ran = new AtomicInteger();
    for (int i = 0; i < 100_000; i++) {
      turns.executor(GREEDY, Runnable::run).execute(ran::incrementAndGet);
    }
    time.advance(MAX_WAIT);
    endAll();
    assertThat(ran).hasValue(100_000);
  }

  @Test
  @Timeout(30)
  void concurrentCallersNeitherExceedTheSlotsNorLoseWork() {
    Turns shared =
        Turns.forWork(2, QueueLimits.of(100_000, Duration.ofHours(1), TurnsTest::refusal));
    var threads = WorkerThreads.of("turns-test", 4);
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
