package org.consulkv.server.engine.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.Clock;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The pace of the watchers of large results, through the engine.
class LargeResultShareTest {
  private static final long BYTES = 1_000_000;
  private static final long SEND_NANOS = LargeResultShare.sendNanos(BYTES, false);

  private final Store store = new Store();
  private final VirtualTime time = new VirtualTime();
  private final List<Executor> loops = List.of(new Loop(), new Loop());

  /// The time that work has taken beyond the virtual time.
  private long busyNanos;

  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return time.now();
        }

        @Override
        public long nanos() {
          return time.nanos() + busyNanos;
        }
      };

  private final LargeResultShare share = new LargeResultShare(clock, time, 1);
  private final BlockingQueries queries =
      new BlockingQueries(store::snapshot, share, time, new Loop(), 10_000, new Account(64 << 20));

  /// The time in which the share provides 100 responses.
  private final Duration hundredSends = Duration.ofNanos(3 * 100 * SEND_NANOS);

  private int evaluations;
  private int answers;

  private final class Loop implements Executor {
    @Override
    public void execute(Runnable task) {
      time.after(Duration.ZERO, task);
    }
  }

  private record Body(long responseBytes, long stateIndex) implements QueryEvaluator.Measured {
    @Override
    public void measured(long bytes, long stateMark) {}
  }

  /// Asks again as soon as it has an answer.
  private class Watcher implements Waiter<Body> {
    final BlockingQuery<Body> query;
    final Executor executor;
    ParkedQuery parked = ParkedQuery.ANSWERED;
    long index = store.snapshot().index();
    long askedInState;

    Watcher(BlockingQuery<Body> query, int number) {
      this.query = query;
      executor = loops.get(number % loops.size());
      ask();
    }

    final void ask() {
      askedInState = store.snapshot().index();
      parked = queries.ask(query, 0, index, this);
    }

    @Override
    public Executor executor() {
      return executor;
    }

    @Override
    public void answer(Indexed<Body> result) {
      assertThat(result.value().stateIndex()).isGreaterThanOrEqualTo(askedInState);
      answers++;
      index = result.index();
      executor.execute(this::ask);
    }

    @Override
    public void fail(RuntimeException failure) {
      throw new AssertionError(failure);
    }
  }

  @BeforeEach
  void createKey() {
    write();
  }

  private BlockingQuery<Body> query(long bytes) {
    return (snapshot, watches) -> {
      evaluations++;
      long index = KvQueries.get(snapshot, watches, Key.of("a")).index();
      return new Indexed<>(index, new Body(bytes, snapshot.index()));
    };
  }

  private List<Watcher> watch(BlockingQuery<Body> query, int count) {
    return IntStream.range(0, count).mapToObj(i -> new Watcher(query, i)).toList();
  }

  private long write() {
    var set = new KvCommand.Set(Key.of("a"), Bytes.EMPTY, store.snapshot().index() + 1);
    store.apply(List.of(CommandCodec.encode(set)));
    return store.snapshot().index();
  }

  /// Makes 1,000 changes in the time for 1,000 responses, and returns the last index.
  private long churn() {
    for (int i = 0; i < 1_000; i++) {
      write();
      time.advance(hundredSends.dividedBy(100));
    }
    return store.snapshot().index();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100})
  void watchersGetOneShareTogetherAndThenTheLatestState(int groups) {
    List<Watcher> watchers = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      watchers.addAll(watch(query(BYTES), 100 / groups));
    }

    long last = churn();
    assertThat(answers).isBetween(800, 1_100);
    time.advance(hundredSends.multipliedBy(3));

    assertThat(watchers).allMatch(watcher -> watcher.index == last);
  }

  @Test
  void spreadsTheResponsesOfOneChangeOverItsTurn() {
    var _ = watch(query(BYTES), 100);
    write();

    time.advance(hundredSends.dividedBy(2));

    assertThat(answers).isBetween(45, 55);
  }

  @Test
  void answersACrowdInSeveralTurnsWithTheLatestState() {
    List<Watcher> crowd = watch(query(BYTES), 1_000);
    write();
    time.advance(hundredSends.multipliedBy(5));
    long latest = write();

    time.advance(hundredSends.multipliedBy(6));

    assertThat(crowd.getLast().index).isEqualTo(latest);
  }

  @Test
  void aSingleWatcherWaitsForOneTurnOfACrowd() {
    var _ = watch(query(BYTES), 1_000);
    var single = new Watcher(query(BYTES), 0);
    long index = write();

    time.advance(hundredSends.multipliedBy(2));

    assertThat(single.index).isEqualTo(index);
  }

  @Test
  void chargesLessForCompressedResponses() {
    BlockingQuery<Body> query = query(BYTES);
    for (int i = 0; i < 100; i++) {
      new Watcher(query, i) {
        @Override
        public boolean acceptsGzip() {
          return true;
        }
      };
    }
    write();

    time.advance(hundredSends.dividedBy(5));

    assertThat(answers).isEqualTo(100);
  }

  @Test
  void chargesTheMeasuredTimeIfItExceedsTheEstimate() {
    new Watcher(query(BYTES), 0) {
      @Override
      public void answer(Indexed<Body> result) {
        busyNanos += 100 * SEND_NANOS;
        super.answer(result);
      }
    };
    write();
    time.advance(Duration.ZERO);
    List<Long> begun = new ArrayList<>();
    long startNanos = time.nanos();

    share.await(() -> {
      begun.add(time.nanos() - startNanos);
      return 0;
    });
    time.advance(hundredSends.multipliedBy(2));

    assertThat(begun).singleElement().matches(nanos -> nanos > hundredSends.toNanos() / 2);
  }

  @Test
  void neverDelaysSmallResponses() {
    var _ = watch(query(BYTES), 1_000);
    List<Watcher> small = watch(query(LargeResultShare.LARGE_BYTES - 1), 1_000);
    for (int i = 0; i < 3; i++) {
      long index = write();
      time.advance(Duration.ZERO);

      assertThat(small).allMatch(watcher -> watcher.index == index);
    }
  }

  @Test
  void answersASingleWatcherOfAnIdleServerAtOnce() {
    var watcher = new Watcher(query(BYTES), 0);
    for (int i = 0; i < 3; i++) {
      long index = write();
      time.advance(Duration.ZERO);

      assertThat(watcher.index).isEqualTo(index);
      time.advance(Duration.ofMillis(10));
    }
  }

  @Test
  void aWaiterThatWasNotReachedYetCanExpire() {
    List<Watcher> watchers = watch(query(BYTES), 100);
    write();
    time.advance(Duration.ZERO);
    long latest = write();
    Watcher last = watchers.getFirst();

    last.parked.expire();
    assertThat(last.index).isEqualTo(latest);
    time.advance(hundredSends.multipliedBy(3));

    assertThat(last.index).isEqualTo(latest);
    assertThat(queries.parked()).isEqualTo(100);
  }

  @Test
  void closesAGroupThatHasNoWaitersAtItsTurn() {
    var _ = watch(query(BYTES), 100);
    write();
    time.advance(Duration.ZERO);
    var waiter = new RecordingWaiter<Body>(loops.getFirst());
    queries.ask(query(BYTES), 0, 1, waiter);
    int before = evaluations;

    time.advance(hundredSends.multipliedBy(3));

    assertThat(evaluations - before).as("one turn of each group").isEqualTo(2);
    assertThat(queries.groups()).isOne();
  }

  @Test
  void aClientThatIsBehindAndFindsNoGroupWaitsForATurnToo() {
    long index = write();
    List<RecordingWaiter<Body>> waiters = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      waiters.add(new RecordingWaiter<>(loops.getFirst()));
      queries.ask(query(BYTES), 0, index - 1, waiters.getLast());
    }
    assertThat(waiters).filteredOn(waiter -> !waiter.answers.isEmpty()).hasSize(1);

    time.advance(hundredSends.multipliedBy(2));

    assertThat(waiters).allMatch(waiter -> waiter.answers.size() == 1);
  }

  @SeededTest(runs = 50)
  void noWatcherMissesTheLastChange(Gen gen) {
    List<BlockingQuery<Body>> all = List.of(query(BYTES), query(20 * BYTES), query(100));
    List<Watcher> watchers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      switch (gen.below(4)) {
        case 0 -> write();
        case 1 -> time.advance(hundredSends.dividedBy(1 + gen.below(200)));
        case 2 -> watchers.add(new Watcher(all.get(gen.below(all.size())), gen.below(2)));
        default ->
            queries
                .ask(all.get(gen.below(all.size())), 0, 1, new RecordingWaiter<>(new Loop()))
                .cancel();
      }
    }
    time.advance(Duration.ofMinutes(2));

    assertThat(watchers).allMatch(watcher -> watcher.index == store.snapshot().index());
    assertThat(queries.parked()).isEqualTo(watchers.size());
  }
}
