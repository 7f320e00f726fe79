package org.consulkv.server.engine.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.Account;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The pauses of large queries.
class QueryGroupTest {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Store store = new Store();
  private final VirtualTime time = new VirtualTime();
  private final ManualEventLoop loop = new ManualEventLoop();
  private final BlockingQueries queries =
      new BlockingQueries(store::snapshot, time, time, loop, 10_000, new Account(64 << 20));
  private final BlockingQuery<Long> large = visiting(4_999); // and the key
  private int evaluations;

  /// Runs once, when the next evaluation has taken its snapshot.
  private Runnable duringEvaluation = () -> {};

  private BlockingQuery<Long> visiting(long rows) {
    return (snapshot, watches) -> {
      evaluations++;
      Runnable meanwhile = duringEvaluation;
      duringEvaluation = () -> {};
      meanwhile.run();
      snapshot.visit(rows);
      return new Indexed<>(KvQueries.get(snapshot, watches, Key.of("a")).index(), snapshot.index());
    };
  }

  private long write() {
    var set = new KvCommand.Set(Key.of("a"), Bytes.EMPTY, store.snapshot().index() + 1);
    store.apply(List.of(CommandCodec.encode(set)));
    return store.snapshot().index();
  }

  private RecordingWaiter<Long> ask(BlockingQuery<Long> query, long index) {
    var waiter = new RecordingWaiter<Long>(loop);
    queries.ask(query, 0, index, waiter);
    return waiter;
  }

  private void advance(Duration duration) {
    loop.run();
    time.advance(duration);
    loop.run();
  }

  @Test
  void evaluatesOncePerPauseWhateverTheNumberOfChangesAndWaiters() {
    List<RecordingWaiter<Long>> waiters = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      waiters.add(ask(large, write() - 1));
      advance(Duration.ofMillis(1));
    }
    advance(PAUSE);

    assertThat(evaluations).isLessThanOrEqualTo(22);
    assertThat(waiters).allSatisfy(waiter -> assertThat(waiter.answers).hasSize(1));
  }

  @Test
  void answersTheFirstChangeAtOnceAndTheNextAfterThePause() {
    RecordingWaiter<Long> first = ask(large, write());
    long seen = write();
    loop.run();
    assertThat(first.answers).hasSize(1);

    RecordingWaiter<Long> second = ask(large, seen);
    long latest = write();
    advance(PAUSE.minusMillis(1));
    assertThat(second.answers).isEmpty();
    advance(Duration.ofMillis(1));

    assertThat(second.answers).extracting(Indexed::index).containsExactly(latest);
  }

  @Test
  void neverDelaysASmallQuery() {
    BlockingQuery<Long> small = visiting(100);
    for (int i = 0; i < 3; i++) {
      assertThat(ask(small, write() - 1).answers).hasSize(1);
    }
    assertThat(queries.groups()).isZero();
  }

  @Test
  void closesAfterAPauseWithoutWaiters() {
    ask(large, write() - 1);
    advance(PAUSE);

    assertThat(queries.groups()).isZero();
    assertThat(evaluations).isOne();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 4_999})
  void doesNotAnswerAWaiterFromAnEvaluationThatBeganBeforeItsRequest(long rows) {
    BlockingQuery<Long> query = visiting(rows);
    long seen = write();
    RecordingWaiter<Long> early = ask(query, seen);
    List<RecordingWaiter<Long>> late = new ArrayList<>();
    duringEvaluation =
        () -> {
          write();
          late.add(ask(query, seen));
        };

    long first = write();
    advance(PAUSE);

    assertThat(early.answers).extracting(Indexed::index).containsExactly(first);
    assertThat(late.getFirst().answers).extracting(Indexed::index).containsExactly(first + 1);
  }

  @Test
  void answersAWaiterThatJoinedDuringAnEvaluationAfterAnUnrelatedWrite() {
    BlockingQuery<Long> query = visiting(1);
    long seen = write();
    ask(query, seen);
    List<RecordingWaiter<Long>> late = new ArrayList<>();
    duringEvaluation =
        () -> {
          store.apply(List.of(CommandCodec.encode(new KvCommand.Set(Key.of("b"), Bytes.EMPTY, 0))));
          late.add(ask(query, seen));
        };

    long changed = write();
    loop.run();

    assertThat(late.getFirst().answers).extracting(Indexed::index).containsExactly(changed);
    assertThat(queries.groups()).isZero();
  }

  @Test
  void countsTheWatchesOfAGroupThatBeginsWithAPause() {
    var limited =
        new BlockingQueries(store::snapshot, time, time, loop, 10_000, new Account(80_000));
    long index = write();
    BlockingQuery<Long> first = watching(1_000);
    BlockingQuery<Long> second = watching(1_000);
    limited.ask(first, 0, index - 1, new RecordingWaiter<>(loop));
    limited.ask(first, 0, index, new RecordingWaiter<>(loop));
    var behind = new RecordingWaiter<Long>(loop);
    limited.ask(second, 0, index - 1, behind);

    assertThat(behind.answers).hasSize(1);
    assertThatThrownBy(() -> limited.ask(second, 0, index, new RecordingWaiter<>(loop)))
        .hasMessageContaining("Too many long blocking queries");
  }

  private BlockingQuery<Long> watching(int points) {
    return (snapshot, watches) -> {
      for (int i = 0; i < points; i++) {
        watches.add(_ -> true);
      }
      return large.evaluate(snapshot, watches);
    };
  }

  /// No waiter gets a state from before its request, and none misses a change.
  @SeededTest(runs = 100)
  void answersEveryWaiterThatIsBehindWithACurrentState(Gen gen) {
    record Asked(RecordingWaiter<Long> waiter, long index, long state) {}
    List<Asked> all = new ArrayList<>();
    long latest = write();
    for (int i = 0; i < 60; i++) {
      long index = latest - gen.below(2);
      switch (gen.below(5)) {
        case 0 -> latest = write();
        case 1 -> advance(Duration.ofMillis(gen.below(150)));
        case 2 -> queries.ask(large, 0, index, new RecordingWaiter<>(loop)).cancel();
        default -> all.add(new Asked(ask(large, index), index, latest));
      }
    }
    advance(PAUSE);
    advance(PAUSE);

    for (Asked asked : all) {
      assertThat(asked.waiter().answers)
          .hasSize(asked.index() < latest ? 1 : 0)
          .allMatch(answer -> answer.index() > asked.index() && answer.value() >= asked.state());
    }
  }
}
