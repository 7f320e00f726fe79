package org.consulkv.server.engine.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class QueryEvaluatorTest {
  private final Store store = new Store();
  private final ManualEventLoop loop = new ManualEventLoop();
  private final ManualEventLoop otherThread = new ManualEventLoop();
  private final BlockingQueries queries =
      new BlockingQueries(
          store::snapshot,
          new VirtualTime(),
          new VirtualTime(),
          otherThread,
          100,
          new Account(64 << 20));
  private final RecordingWaiter<Long> waiter = new RecordingWaiter<>(loop);

  /// Visits so many rows, and returns the index of the state.
  private record Visiting(long rows) implements BlockingQuery<Long> {
    @Override
    public Indexed<Long> evaluate(Snapshot snapshot, WatchSet watches) {
      snapshot.visit(rows);
      return new Indexed<>(KvQueries.get(snapshot, watches, Key.of("a")).index(), snapshot.index());
    }
  }

  private void write() {
    var set = new KvCommand.Set(Key.of("a"), Bytes.EMPTY, store.snapshot().index());
    store.apply(List.of(CommandCodec.encode(set)));
  }

  private void assertAnswersOnlyThroughTheOtherThread() {
    loop.run();
    assertThat(waiter.answers).isEmpty();
    otherThread.run();
    assertThat(waiter.answers).isEmpty();
    loop.run();
    assertThat(waiter.answers).extracting(Indexed::value).containsExactly(store.snapshot().index());
    assertThat(queries.parked()).isZero();
  }

  private record Page(List<KvEntry> entries, Map<Key, String> names) {}

  @Test
  void measuresWhatAResultHasBesidesItsRows() {
    store.apply(
        List.of(
            CommandCodec.encode(
                new KvCommand.Set(Key.of("a"), Bytes.owning(new byte[100_000]), 0))));
    KvEntry row = KvQueries.get(store.snapshot(), WatchSet.NONE, Key.of("a")).value().orElseThrow();
    Map<Key, String> names =
        IntStream.range(0, 100)
            .mapToObj(Integer::toString)
            .collect(Collectors.toMap(Key::of, name -> name));

    assertThat(QueryEvaluator.builtBytes(new Page(List.of(row, row), Map.of()))).isLessThan(200);
    assertThat(QueryEvaluator.builtBytes(new Page(List.of(row), names)))
        .isBetween(10_000L, 15_000L);
  }

  @Test
  void answersALongQueryOutsideTheEventLoop() {
    queries.ask(new Visiting(100_000), 0, 0, waiter);
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void refreshesALongQueryOutsideTheEventLoop() {
    queries.ask(new Visiting(100_000), 0, 1, waiter);
    otherThread.run();
    write();
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void expiresALongQueryOutsideTheEventLoop() {
    ParkedQuery parked = queries.ask(new Visiting(100_000), 0, 1, waiter);
    otherThread.run();
    parked.expire();
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void expiresALongQueryBeforeItsFirstEvaluation() {
    queries.ask(new Visiting(100_000), 0, 1, waiter).expire();
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void doesNotParkALongQueryThatWasCancelled() {
    queries.ask(new Visiting(100_000), 0, 1, waiter).cancel();
    otherThread.run();
    assertThat(queries.parked()).isZero();
  }

  @Test
  void refusesAQueryWhoseResultCannotFitIntoMemory() {
    queries.ask(new Visiting(Runtime.getRuntime().maxMemory()), 0, 0, waiter);
    otherThread.run();
    loop.run();
    assertThat(waiter.failures).singleElement().asString().contains("ask for less");
  }

  @Test
  void endsTheWaitOfALongQueryThatIsCancelledAfterItsFirstEvaluation() {
    ParkedQuery parked = queries.ask(new Visiting(100_000), 0, 1, waiter);
    otherThread.run();
    assertThat(queries.parked()).isOne();

    parked.cancel();

    assertThat(queries.parked()).isZero();
  }

  @Test
  void movesAQueryThatReportsItselfAsSlowToAnotherThread() {
    BlockingQuery<Long> slow =
        (snapshot, watches) -> {
          QueryEvaluator.reportSlow();
          return new Visiting(0).evaluate(snapshot, watches);
        };

    queries.ask(slow, 0, 0, waiter);

    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void refusesTheLongQueriesOfAFloodButEvaluatesThatOfAnotherCallerNext() {
    var evaluator = new QueryEvaluator(otherThread, new Account(100_000), new VirtualTime());
    var order = new AtomicInteger();
    var flood =
        IntStream.range(0, 100)
            .mapToObj(_ -> evaluator.supply(CallerId.ofToken("noisy"), 0, order::incrementAndGet))
            .toList();
    var other = evaluator.supply(CallerId.ofToken("modest"), 0, order::incrementAndGet);
    otherThread.run();

    assertThat(flood.getLast().exceptionNow())
        .hasMessageContaining("too many long queries")
        .hasFieldOrPropertyWithValue("kind", ErrorKind.OVERLOADED);
    assertThat(other.resultNow()).as("after those that had a thread").isLessThanOrEqualTo(5);
  }

  @Test
  void boundsOtherReadsByTheirPlace() {
    long tooMany = Runtime.getRuntime().maxMemory();

    assertThat(read(QueryLength.SHORT, 10)).isEqualTo(10);
    assertThat(read(QueryLength.LONG, 100_000)).isEqualTo(100_000);
    assertThatThrownBy(() -> read(QueryLength.SHORT, 100_000))
        .isInstanceOf(RowMeter.Exceeded.class);
    assertThatThrownBy(() -> read(QueryLength.LONG, tooMany)).isInstanceOf(ApiException.class);
  }

  @Test
  void reportsTheMemoryOfAResultToIt() {
    AtomicLong bytes = new AtomicLong();
    BlockingQuery<QueryEvaluator.Measured> query =
        (snapshot, _) -> {
          snapshot.visit(1000);
          return new Indexed<>(1, (measured, _) -> bytes.set(measured));
        };

    QueryEvaluator.evaluate(query, store.snapshot(), WatchSet.NONE, QueryLength.SHORT);

    assertThat(bytes).hasValue(8000);
  }

  @Test
  void failsALongQueryThatExpiresWhileTooManyOthersWait() {
    var few =
        new BlockingQueries(
            store::snapshot,
            new VirtualTime(),
            new VirtualTime(),
            otherThread,
            100,
            new Account(1));
    ParkedQuery parked = few.ask(new Visiting(100_000), 0, 1, waiter);
    otherThread.run();
    for (int i = 0; i < 5; i++) {
      var _ = few.evaluator().supply(CallerId.SYSTEM, 0, () -> true);
    }

    parked.expire();
    loop.run();

    assertThat(waiter.failures).singleElement().asString().contains("too many long queries");
  }

  private long read(QueryLength length, long rows) {
    return QueryEvaluator.bounded(
        store.snapshot(),
        length,
        snapshot -> {
          snapshot.visit(rows);
          return rows;
        });
  }
}
