package org.consulkv.server.engine.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.blocking.TestQueries.Get;
import org.consulkv.server.engine.blocking.TestQueries.ListUnder;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockingQueriesTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId OTHER = CallerId.ofToken("other");
  private final TestServer node = new TestServer();
  private final BlockingQueries queries = node.server.blockingQueries();
  private final ManualEventLoop loop = new ManualEventLoop();
  private final RecordingWaiter<Optional<KvEntry>> asker = new RecordingWaiter<>(loop);

  @Test
  void answersImmediatelyIfTheIndexHasPassed() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a") - 1, asker);
    assertThat(values(asker)).containsExactly("1");
    assertThat(queries.parked()).isZero();
  }

  @Test
  void waitsForAChangeOfTheKey() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    assertThat(asker.answers).isEmpty();
    node.put("a", "2");
    loop.run();
    assertThat(values(asker)).containsExactly("2");
    assertNobodyWaits();
  }

  @Test
  void theWaitOfATraceEndsWithTheChangeAndNotWithTheAnswer() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    long parked = RequestTrace.nowNanos();
    Await.until(() -> RequestTrace.nowNanos() - parked > 1_000_000);
    node.put("a", "2");
    long changed = RequestTrace.nowNanos();
    Await.until(() -> RequestTrace.nowNanos() - changed > 1_000_000); // the loop is busy

    loop.run();
    asker.trace.enter(Phase.SENDING, changed + 1_000_000);

    assertThat(asker.trace.nanosIn(Phase.WAIT)).isPositive();
    assertThat(asker.trace.nanosIn(Phase.EXECUTION)).isPositive();
  }

  @Test
  void returnsTheSlotsOfEachCaller() {
    node.put("a", "1");
    for (CallerId caller : List.of(NOISY, NOISY, OTHER, NOISY, OTHER, OTHER)) {
      queries.ask(Get.of("a"), 0, indexOf("a"), new RecordingWaiter<>(loop, caller));
    }
    node.put("a", "2");
    loop.run();
    assertNobodyWaits();
  }

  @Test
  void answersOnTheWaitersEventLoop() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    node.put("a", "2");
    assertThat(asker.answers).isEmpty();
    loop.run();
    assertThat(asker.answers).hasSize(1);
  }

  @Test
  void ignoresChangesOfOtherKeys() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    node.put("b", "1");
    node.put("ab", "1");
    node.put("a/b", "1");
    node.put("a", "1"); // the same value is no change
    loop.run();
    assertThat(loop.ran).isZero();
    assertThat(queries.parked()).isOne();
  }

  @Test
  void answersWithTheCurrentStateWhenAllWaitsExpire() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    queries.expireAll();
    loop.run();
    assertThat(values(asker)).containsExactly("1");
    assertNobodyWaits();

    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    assertThat(queries.parked()).isOne();
  }

  @Test
  void answersWhenTheKeyIsDeletedOrCreated() {
    node.put("a", "1");
    long first = indexOf("a");
    queries.ask(Get.of("a"), 0, first, asker);
    node.delete("a");
    loop.run();
    assertThat(asker.answers).hasSize(1);
    assertThat(asker.answers.getFirst().value()).isEmpty();
    long gone = asker.answers.getFirst().index();
    assertThat(gone).isGreaterThan(first);

    queries.ask(Get.of("a"), 0, gone, asker);
    assertThat(asker.answers).hasSize(1);
    node.put("a", "2");
    loop.run();
    assertThat(values(asker)).containsExactly("(none)", "2");
  }

  @Test
  void answersAPrefixOnlyAfterAChangeBelowIt() {
    node.put("dir/a", "1");
    var lister = new RecordingWaiter<List<KvEntry>>(loop);
    queries.ask(ListUnder.of("dir/"), 0, node.store.snapshot().index(), lister);
    node.put("dir", "x");
    node.put("dirs/a", "x");
    loop.run();
    assertThat(lister.answers).isEmpty();
    node.put("dir/b", "2");
    loop.run();
    assertThat(lister.answers).hasSize(1);
    assertThat(lister.answers.getFirst().value()).hasSize(2);
  }

  @Test
  void waitsForAnIndexThatWasNotReachedYet() {
    node.put("a", "1");
    ParkedQuery parked = queries.ask(Get.of("a"), 0, indexOf("a") + 1000, asker);
    node.put("a", "2");
    loop.run();
    assertThat(asker.answers).isEmpty();
    parked.expire();
    assertThat(values(asker)).containsExactly("2");
    assertNobodyWaits();
  }

  @Test
  void answersOnceWithTheCurrentStateOnExpiry() {
    node.put("a", "1");
    ParkedQuery parked = queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    parked.expire();
    parked.expire();
    parked.cancel();
    node.put("a", "2");
    loop.run();
    assertThat(values(asker)).containsExactly("1");
    assertNobodyWaits();
  }

  @Test
  void neverAnswersACancelledQuery() {
    node.put("a", "1");
    var other = new RecordingWaiter<Optional<KvEntry>>(loop);
    ParkedQuery parked = queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    queries.ask(Get.of("a"), 0, indexOf("a"), other);
    node.put("a", "2");
    parked.cancel();
    loop.run();
    assertThat(asker.answers).isEmpty();
    assertThat(values(other)).containsExactly("2");
    assertNobodyWaits();
  }

  @Test
  void answersEqualQueriesByTheirOwnIndex() {
    node.put("a", "1");
    long first = indexOf("a");
    List<RecordingWaiter<Optional<KvEntry>>> askers = new ArrayList<>();
    for (int ahead = 0; ahead < 3; ahead++) {
      var one = new RecordingWaiter<Optional<KvEntry>>(loop);
      askers.add(one);
      queries.ask(Get.of("a"), 0, first + ahead, one);
    }
    assertThat(queries.groups()).isOne();
    for (int change = 1; change <= 3; change++) {
      node.put("a", "change " + change);
      loop.run();
      for (int i = 0; i < 3; i++) {
        assertThat(askers.get(i).answers).hasSize(i < change ? 1 : 0);
      }
    }
    assertThat(values(askers.get(2))).containsExactly("change 3");
    assertNobodyWaits();
  }

  @Test
  void answersImmediatelyIfTheGroupHasAGreaterIndex() {
    node.put("a", "1");
    long first = indexOf("a");
    node.put("a", "2");
    queries.ask(Get.of("a"), 0, indexOf("a"), asker);
    var late = new RecordingWaiter<Optional<KvEntry>>(loop);
    queries.ask(Get.of("a"), 0, first, late);
    assertThat(values(late)).containsExactly("2");
    assertThat(queries.parked()).isOne();
  }

  @Test
  void refusesTooManyWaiters() {
    node.put("a", "1");
    var few =
        new BlockingQueries(
            node.store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            2,
            new Account(64 << 20));
    few.ask(Get.of("a"), 0, 1000, asker);
    few.ask(Get.of("b"), 0, 1000, asker);
    assertThatThrownBy(() -> few.ask(Get.of("a"), 0, 1000, asker)).isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> few.ask(Get.of("c"), 0, 1000, asker)).isInstanceOf(ApiException.class);
    assertThat(few.parked()).isEqualTo(2);
    assertThat(few.groups()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20_000})
  void parksTheQueryOfASecondCallerWhenOneHasTakenAllItCan(int queryBytes) {
    var few =
        new BlockingQueries(
            node.store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            80,
            new Account(1_000_000));
    var noisy = new RecordingWaiter<Optional<KvEntry>>(loop, NOISY);
    var other = new RecordingWaiter<Optional<KvEntry>>(loop, OTHER);
    node.put("a", "1");
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100; i++) {
                few.ask(Get.of("k" + i), queryBytes, 1000, noisy);
              }
            })
        .hasMessageContaining("Too many");
    assertThat(few.parked()).isGreaterThanOrEqualTo(queryBytes == 0 ? 70 : 40);

    few.ask(Get.of("a"), queryBytes, indexOf("a"), other);
    node.put("a", "2");
    loop.run();

    assertThat(values(other)).containsExactly("2");
  }

  @Test
  void refusesTooMuchMemoryForLongQueries() {
    node.put("a", "1");
    var few =
        new BlockingQueries(
            node.store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            100,
            new Account(100_000));
    ParkedQuery first = few.ask(Get.of("a"), 60_000, 1000, asker);
    assertThatThrownBy(() -> few.ask(Get.of("b"), 60_000, 1000, asker))
        .isInstanceOf(ApiException.class);
    few.ask(Get.of("a"), 60_000, 1000, asker).cancel();
    few.ask(Get.of("c"), 100, 1000, asker);

    first.cancel();
    few.ask(Get.of("b"), 60_000, 1000, asker);
    assertThat(few.groups()).isEqualTo(2);
  }

  @Test
  void coalescesEqualQueries() {
    node.put("a", "1");
    List<RecordingWaiter<Optional<KvEntry>>> askers = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      var one = new RecordingWaiter<Optional<KvEntry>>(loop);
      askers.add(one);
      queries.ask(Get.of("a"), 0, indexOf("a"), one);
    }
    node.put("a", "2");
    loop.run();
    assertThat(askers).allSatisfy(one -> assertThat(values(one)).containsExactly("2"));
    assertThat(askers.stream().map(one -> System.identityHashCode(one.answers.getFirst())))
        .containsOnly(System.identityHashCode(askers.getFirst().answers.getFirst()));
    assertThat(loop.ran).isLessThan(10);
    assertNobodyWaits();
  }

  @Test
  void answersAllWaitersWhenTheStateIsRestored() {
    node.put("a", "1");
    queries.ask(Get.of("a"), 0, indexOf("a") + 1000, asker);

    restore(image());
    loop.run();

    assertThat(values(asker)).containsExactly("1");
    assertNobodyWaits();
  }

  @Test
  void answersAnIndexFromBeforeARestoreWithThatOfTheRestore() {
    node.put("a", "old");
    byte[] image = image();
    node.put("a", "undone");
    long seen = indexOf("a");
    restore(image);

    queries.ask(Get.of("a"), 0, seen, asker);

    assertThat(values(asker)).containsExactly("old");
    long answered = asker.answers.getFirst().index();
    assertThat(answered).isGreaterThan(seen);
    queries.ask(Get.of("a"), 0, answered, asker);
    assertThat(queries.parked()).as("the next request waits").isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"change", "expire", "expireAll"})
  void failsTheWaiterWhenAnotherEvaluationFails(String cause) {
    node.put("a", "1");
    AtomicBoolean fails = new AtomicBoolean();
    BlockingQuery<Optional<KvEntry>> query =
        (snapshot, watches) -> {
          if (fails.get()) {
            throw new IllegalStateException("revoked");
          }
          return Get.of("a").evaluate(snapshot, watches);
        };
    ParkedQuery parked = queries.ask(query, 0, indexOf("a"), asker);

    fails.set(true);
    switch (cause) {
      case "change" -> node.put("a", "2");
      case "expire" -> parked.expire();
      default -> queries.expireAll();
    }
    loop.run();

    assertThat(asker.failures).map(Throwable::getMessage).containsExactly("revoked");
    assertThat(asker.answers).isEmpty();
    assertNobodyWaits();
  }

  @Test
  void answersTheOthersWhenTheEventLoopOfOneWaiterHasEnded() {
    node.put("a", "1");
    var own =
        new BlockingQueries(
            node.store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            10,
            new Account(64 << 20));
    var orphan =
        new RecordingWaiter<Optional<KvEntry>>(_ -> {
          throw new RejectedExecutionException();
        });
    own.ask(Get.of("a"), 0, indexOf("a"), asker);
    own.ask(Get.of("a"), 0, indexOf("a"), orphan);

    node.put("a", "2");
    loop.run();

    assertThat(values(asker)).containsExactly("2");
    assertThat(orphan.answers).isEmpty();
    assertThat(own.parked()).isZero();
  }

  @Test
  void leavesNoWatchBehindWhenTheLastWaiterIsCancelled() {
    AtomicInteger evaluations = new AtomicInteger();
    BlockingQuery<Optional<KvEntry>> query =
        (snapshot, watches) -> {
          evaluations.incrementAndGet();
          return Get.of("a").evaluate(snapshot, watches);
        };
    queries.ask(query, 0, 1000, asker).cancel();

    node.put("a", "1");
    loop.run();

    assertThat(evaluations).hasValue(1);
  }

  @Test
  void releasesTheMemoryOfALongQueryThatWasRefused() {
    var few =
        new BlockingQueries(
            node.store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            1,
            new Account(100_000));
    ParkedQuery first = few.ask(Get.of("a"), 0, 1000, asker);
    assertThatThrownBy(() -> few.ask(Get.of("b"), 60_000, 1000, asker))
        .isInstanceOf(ApiException.class);
    first.cancel();

    few.ask(Get.of("b"), 60_000, 1000, asker);

    assertThat(few.parked()).isOne();
  }

  @Test
  void countsTheWatchesOfAQueryAsItsMemory() {
    var few =
        new BlockingQueries(
            node.store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            Runnable::run,
            10,
            new Account(20_000));
    BlockingQuery<Optional<KvEntry>> many =
        (snapshot, watches) -> {
          for (int i = 0; i < 1000; i++) {
            Get.of("key" + i).evaluate(snapshot, watches);
          }
          return snapshot.indexed(1, Optional.empty());
        };

    assertThatThrownBy(() -> few.ask(many, 0, 1000, asker)).hasMessageContaining("Too many long");
  }

  @Test
  void keepsAWaiterWaitingWhenALaterOneHasALowerIndex() {
    node.put("a", "1");
    var later = new RecordingWaiter<Optional<KvEntry>>(loop);
    queries.ask(Get.of("a"), 0, indexOf("a") + 1000, asker);
    queries.ask(Get.of("a"), 0, indexOf("a"), later);

    node.put("a", "2");
    loop.run();

    assertThat(values(later)).containsExactly("2");
    assertThat(asker.answers).isEmpty();
  }

  @Test
  void sharesTheResultOfExpiredWaitsOnlyUntilTheStateChanges() {
    node.put("a", "1");
    List<ParkedQuery> parked = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      parked.add(queries.ask(Get.of("a"), 0, 1000, asker));
    }

    parked.get(0).expire();
    parked.get(1).expire();
    node.put("a", "2");
    parked.get(2).expire();

    assertThat(values(asker)).containsExactly("1", "1", "2");
    assertThat(asker.answers.get(1)).isSameAs(asker.answers.get(0));
  }

  @Test
  void joinsTheGroupThatAnotherWaiterOpenedDuringTheFirstEvaluation() {
    node.put("a", "1");
    var other = new RecordingWaiter<Optional<KvEntry>>(loop);
    AtomicBoolean first = new AtomicBoolean(true);
    long seen = indexOf("a");
    var query =
        new BlockingQuery<Optional<KvEntry>>() {
          @Override
          public Indexed<Optional<KvEntry>> evaluate(Snapshot snapshot, WatchSet watches) {
            if (first.getAndSet(false)) {
              queries.ask(this, 0, seen, other);
            }
            return Get.of("a").evaluate(snapshot, watches);
          }
        };

    queries.ask(query, 0, seen, asker);
    assertThat(queries.parked()).isEqualTo(2);
    node.put("a", "2");
    loop.run();

    assertThat(values(asker)).containsExactly("2");
    assertThat(values(other)).containsExactly("2");
    assertNobodyWaits();
  }

  private byte[] image() {
    var out = new ByteArrayOutputStream();
    try {
      node.store.capture().writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private void restore(byte[] image) {
    node.server.writes().propose(new RestoreCommand.Begin(1)).join();
    node.server.writes().propose(new RestoreCommand.Chunk(1, 0, Bytes.owning(image))).join();
    node.server.writes().propose(new RestoreCommand.Commit(1, 1, null)).join();
  }

  private void assertNobodyWaits() {
    assertThat(queries.parked()).isZero();
    assertThat(queries.groups()).isZero();
  }

  private long indexOf(String key) {
    return node.get(key).orElseThrow().modifyIndex();
  }

  private static List<String> values(RecordingWaiter<Optional<KvEntry>> asker) {
    return asker.answers.stream()
        .map(answer -> answer.value().map(entry -> entry.value().toUtf8()).orElse("(none)"))
        .toList();
  }
}
