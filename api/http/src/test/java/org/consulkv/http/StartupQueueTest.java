package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.consulkv.http.StartupQueue.Outcome;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class StartupQueueTest {
  private static final Duration LIMIT = Duration.ofSeconds(7);
  private static final Duration MOMENT = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final Account memory = new Account(1 << 20);
  private final List<CompletableFuture<Boolean>> probes = new ArrayList<>();
  private final StartupQueue queue = new StartupQueue(this::probe, memory, time);

  private CompletableFuture<Boolean> probe() {
    probes.add(new CompletableFuture<>());
    return probes.getLast();
  }

  private List<CompletableFuture<Outcome>> await(int reads, Executor loop) {
    List<CompletableFuture<Outcome>> outcomes =
        Stream.generate(() -> queue.await(CallerId.ofAddress("10.0.0.1"), 0, LIMIT, loop))
            .limit(reads)
            .toList();
    time.advance(MOMENT);
    return outcomes;
  }

  @Test
  void letsOnlyAFewReadsAtATimeLookForALeader() {
    var ended = new AtomicBoolean();
    for (int i = 0; i < StartupQueue.ACTIVE; i++) {
      assertThat(queue.tryPass(ended::get)).isTrue();
    }
    assertThat(queue.tryPass(() -> false)).isFalse();

    ended.set(true);

    assertThat(queue.tryPass(() -> false)).isTrue();
  }

  @Test
  void probesOnceForAllReadsUntilALeaderAnswers() {
    var reads = await(100, Runnable::run);
    assertThat(probes).hasSize(1);

    probes.getLast().complete(false);
    time.advance(MOMENT);
    assertThat(probes).hasSize(2);
    assertThat(reads).noneMatch(CompletableFuture::isDone);

    probes.getLast().complete(true);
    time.advance(MOMENT);
    assertThat(reads).allMatch(it -> it.getNow(null) == Outcome.CONTINUE);
    assertThat(queue.isOpen()).isTrue();
    assertThat(memory.usedBytes()).isZero();
    assertThat(time.pending()).isZero();
  }

  @Test
  void startsABatchOnlyAfterTheEventLoopHasRunTheLastOne() {
    Queue<Runnable> loop = new ArrayDeque<>();
    var reads = await(100, loop::add);

    probes.getLast().complete(true);
    time.advance(MOMENT);
    assertThat(reads).filteredOn(CompletableFuture::isDone).hasSize(StartupQueue.BATCH_GROWTH);

    loop.remove().run();
    time.advance(MOMENT);
    assertThat(reads).filteredOn(CompletableFuture::isDone).hasSize(3 * StartupQueue.BATCH_GROWTH);
  }

  @Test
  void manyReadsLeaveTheFirstMomentsOfALeaderToOthers() {
    var reads = await(500, Runnable::run);

    probes.getLast().complete(true);
    time.advance(Duration.ofMillis(200));

    assertThat(reads).noneMatch(CompletableFuture::isDone);
    assertThat(queue.isOpen()).isFalse();
  }

  @Test
  void boundsTheNumberOfReadsAndTheirWait() {
    var reads = await(2_000, Runnable::run);
    assertThat(reads.getFirst()).isNotDone();
    assertThat(reads.getLast()).isCompletedWithValue(Outcome.NO_ROOM);

    time.advance(LIMIT);

    assertThat(reads.getFirst()).isCompletedWithValue(Outcome.TIMED_OUT);
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void stopsProbingWhenAllClientsHaveLeft() {
    await(10, Runnable::run).forEach(read -> read.cancel(false));

    probes.getLast().complete(false);
    time.advance(MOMENT);

    assertThat(probes).hasSize(1);
    assertThat(memory.usedBytes()).isZero();
    assertThat(time.pending()).isZero();
  }
}
