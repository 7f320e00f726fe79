package org.consulkv.server.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Store;
import org.consulkv.state.WatchSet;
import org.consulkv.state.codec.CommandCodec;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.junit.jupiter.api.Test;

class QueryEvaluatorTest {
  private final Store store = new Store();
  private final ManualEventLoop loop = new ManualEventLoop();
  private final ManualEventLoop otherThread = new ManualEventLoop();
  private final BlockingQueries queries = new BlockingQueries(store::snapshot, otherThread, 100);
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

  @Test
  void answersALongQueryOutsideTheEventLoop() {
    queries.ask(new Visiting(100_000), 0, waiter);
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void refreshesALongQueryOutsideTheEventLoop() {
    queries.ask(new Visiting(100_000), 1, waiter);
    otherThread.run();
    write();
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void expiresALongQueryOutsideTheEventLoop() {
    ParkedQuery parked = queries.ask(new Visiting(100_000), 1, waiter);
    otherThread.run();
    parked.expire();
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void expiresALongQueryBeforeItsFirstEvaluation() {
    queries.ask(new Visiting(100_000), 1, waiter).expire();
    assertAnswersOnlyThroughTheOtherThread();
  }

  @Test
  void doesNotParkALongQueryThatWasCancelled() {
    queries.ask(new Visiting(100_000), 1, waiter).cancel();
    otherThread.run();
    assertThat(queries.parked()).isZero();
  }

  @Test
  void refusesAQueryWhoseResultCannotFitIntoMemory() {
    queries.ask(new Visiting(Runtime.getRuntime().maxMemory()), 0, waiter);
    otherThread.run();
    loop.run();
    assertThat(waiter.failures).singleElement().asString().contains("ask for less");
  }
}
