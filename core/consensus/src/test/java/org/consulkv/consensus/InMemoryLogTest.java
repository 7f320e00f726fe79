package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InMemoryLogTest {
  private final RecordingStateMachine stateMachine = new RecordingStateMachine();
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final LogLimits limits = new LogLimits(100, 4, 1000, 1, 8, 500);
  private final InMemoryLog<Long> log =
      new InMemoryLog<>("n1", "127.0.0.1:8300", stateMachine, fatal::complete, limits);

  @AfterEach
  void close() {
    log.close();
  }

  @Test
  void completesEachProposalWithTheOutcomeOfItsCommand() {
    assertThat(propose("a").join()).isEqualTo(1);
    assertThat(propose("b").join()).isEqualTo(2);
    assertThat(stateMachine.commands()).containsExactly("a", "b");
  }

  @Test
  void leadsAtOnceAndReadsWithoutWaiting() throws Exception {
    var leads = new CompletableFuture<Boolean>();
    log.onLeadership(leads::complete);
    assertThat(leads.get(20, SECONDS)).isTrue();
    assertThat(log.readBarrier()).isCompleted();
    assertThat(log.status().leads()).isTrue();
    assertThat(log.status().leader()).contains("n1");
  }

  @Test
  void countsEntries() {
    propose("a").join();
    propose("b").join();
    assertThat(log.status().appliedIndex()).isEqualTo(2);
    assertThat(log.status().commitIndex()).isEqualTo(2);
  }

  @Test
  void batchesWaitingCommandsInOrder() throws Exception {
    CountDownLatch gate = blockApply();
    List<CompletableFuture<Long>> outcomes =
        IntStream.range(0, 7).mapToObj(i -> propose("c" + i)).toList();
    gate.countDown();
    for (int i = 0; i < outcomes.size(); i++) {
      assertThat(outcomes.get(i).get(20, SECONDS)).isEqualTo(i + 1);
    }
    assertThat(stateMachine.entrySizes()).containsExactly(1, 4, 2);
  }

  @Test
  void refusesMoreCommandsThanItsQueueHolds() throws Exception {
    CountDownLatch gate = blockApply();
    var outcomes = new ArrayList<CompletableFuture<Long>>();
    for (int i = 0; i < 9; i++) { // one is being applied and eight wait
      outcomes.add(propose("c" + i));
    }
    assertThat(reasonOf(propose("too many"))).isEqualTo(Reason.OVERLOADED);
    gate.countDown();
    for (CompletableFuture<Long> outcome : outcomes) {
      outcome.get(20, SECONDS);
    }
    assertThat(stateMachine.commands()).hasSize(9).doesNotContain("too many");
  }

  @Test
  void refusesMoreBytesThanItsQueueHolds() {
    CountDownLatch gate = blockApply();
    var outcomes = new ArrayList<>(List.of(propose("first")));
    for (int i = 0; i < 5; i++) {
      outcomes.add(propose("x".repeat(100)));
    }
    assertThat(reasonOf(propose("x"))).isEqualTo(Reason.OVERLOADED);
    gate.countDown();
    assertThat(outcomes).allMatch(outcome -> outcome.join() > 0);
  }

  @Test
  void acceptsACommandLongerThanTheQueueIfTheQueueIsEmpty() {
    var shortQueue =
        new InMemoryLog<>(
            "n1", "", stateMachine, fatal::complete, new LogLimits(1000, 4, 1000, 1, 8, 500));
    try (shortQueue) {
      CountDownLatch gate = blockApply();
      CompletableFuture<Long> inFlight = shortQueue.propose(Bytes.utf8("a"));
      CompletableFuture<Long> longest = shortQueue.propose(Bytes.utf8("x".repeat(1000)));
      assertThat(reasonOf(shortQueue.propose(Bytes.utf8("x")))).isEqualTo(Reason.OVERLOADED);
      gate.countDown();
      assertThat(inFlight.join()).isEqualTo(1);
      assertThat(longest.join()).isEqualTo(2);
    }
  }

  @Test
  void refusesACommandAboveTheLimit() {
    assertThat(reasonOf(propose("x".repeat(101)))).isEqualTo(Reason.TOO_LARGE);
    assertThat(propose("x".repeat(100)).join()).isEqualTo(1);
  }

  @Test
  void closesAndNotifiesTheNodeWhenApplyingFails() throws Exception {
    stateMachine.beforeApply(() -> Invariant.check(false, "broken"));
    CompletableFuture<Long> lost = propose("a");
    assertThat(fatal.get(20, SECONDS)).isInstanceOf(Invariant.Broken.class);
    assertThat(reasonOf(lost)).isEqualTo(Reason.UNKNOWN);
    assertThat(reasonOf(propose("b"))).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void failsCommandsInFlightAsUnknownWhenItCloses() {
    CountDownLatch gate = blockApply();
    CompletableFuture<Long> inFlight = propose("a");
    CompletableFuture<Long> waiting = propose("b");
    log.close();
    assertThat(reasonOf(inFlight)).isEqualTo(Reason.UNKNOWN);
    assertThat(reasonOf(waiting)).isEqualTo(Reason.NO_LEADER);
    gate.countDown();
  }

  private CompletableFuture<Long> propose(String command) {
    return log.propose(Bytes.utf8(command));
  }

  private CountDownLatch blockApply() {
    var gate = new CountDownLatch(1);
    stateMachine.beforeApply(() -> {
      try {
        gate.await();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      }
    });
    return gate;
  }

  private static Reason reasonOf(CompletableFuture<?> failed) {
    var thrown = new CompletableFuture<Reason>();
    assertThatThrownBy(() -> failed.orTimeout(20, SECONDS).join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(LogException.class, e -> thrown.complete(e.reason()));
    return thrown.join();
  }
}
