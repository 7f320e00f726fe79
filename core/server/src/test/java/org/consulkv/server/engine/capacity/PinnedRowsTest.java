package org.consulkv.server.engine.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class PinnedRowsTest {
  private final OutputBudget budget =
      new OutputBudget(
          10_000,
          gapBytes -> Math.min(20_000 + gapBytes, 100_000 - stateBytes()),
          new VirtualTime());
  private final List<Runnable> background = new ArrayList<>();
  private final Store store = new Store(10, 1 << 20, background::add);
  private long flags;

  PinnedRowsTest() {
    var pinned = new PinnedRows(budget);
    store.observe(pinned::changed);
    store.observeTrees(pinned::removed);
    store.observeDiscards(pinned::replaced);
  }

  private long stateBytes() {
    return store.bytes();
  }

  /// Begins a stream of a state whose keys were deleted meanwhile.
  private OutputBudget.Charge drain(int keys) {
    write(keys);
    long mark = budget.stateMark();
    store.apply(List.of(CommandCodec.encode(new KvCommand.DeleteTree(Key.of("k")))));
    OutputBudget.Charge stream = streamOf(mark);
    background.forEach(Runnable::run);
    background.clear();
    return stream;
  }

  private OutputBudget.Charge streamOf(long mark) {
    return budget.chargeStream(CallerId.SYSTEM, 1, OutputBudget.Shared.ofState(mark));
  }

  private void write(int keys) {
    for (int i = 0; i < keys; i++) {
      var set = new KvCommand.Set(Key.of("k" + i), Bytes.owning(new byte[1000]), flags++);
      store.apply(List.of(CommandCodec.encode(set)));
    }
  }

  @Test
  void closesAStreamThatKeepsTooManyReplacedRows() {
    write(30);
    OutputBudget.Charge stream = budget.chargeStream(CallerId.SYSTEM, 1, OutputBudget.Shared.NONE);

    for (int round = 0; round < 100; round++) {
      write(5);
    }
    assertThat(stream.endWait()).as("only the first version of each key is kept").isTrue();

    write(30);
    assertThat(stream.endWait()).isFalse();
  }

  @Test
  void countsTheRowsThatWereDeletedBeforeAStreamBegan() {
    OutputBudget.Charge first = drain(30);
    write(1);
    assertThat(first.endWait()).as("it uses the memory that the state has freed").isTrue();

    OutputBudget.Charge second = drain(30);

    assertThat(first.endWait()).isFalse();
    assertThat(second.endWait()).isTrue();
  }

  @Test
  void closesAStreamOfDeletedRowsWhenTheStateNeedsTheirMemory() {
    OutputBudget.Charge stream = drain(50);
    write(20);
    assertThat(stream.endWait()).isTrue();

    write(50);

    assertThat(stream.endWait()).isFalse();
  }

  @Test
  void countsRowsOnceThatSeveralStreamsHaveMissed() {
    write(15);
    long mark = budget.stateMark();
    write(15);

    List<OutputBudget.Charge> streams = Stream.generate(() -> streamOf(mark)).limit(10).toList();

    assertThat(streams).allMatch(OutputBudget.Charge::endWait);
  }

  @Test
  void closesAStreamOfAStateThatARestoreHasReplaced() throws IOException {
    var image = new ByteArrayOutputStream();
    write(30);
    store.capture().writeTo(image);
    OutputBudget.Charge stream = streamOf(budget.stateMark());

    store.restore(new ByteArrayInputStream(image.toByteArray()));

    assertThat(stream.endWait()).isFalse();
  }

  @Test
  void closesOnlyTheStreamsThatBeganBeforeALargeTreeWasDeleted() {
    write(30);
    OutputBudget.Charge earlier = budget.chargeStream(CallerId.SYSTEM, 1, OutputBudget.Shared.NONE);
    store.apply(List.of(CommandCodec.encode(new KvCommand.DeleteTree(Key.of("k")))));
    OutputBudget.Charge later = budget.chargeStream(CallerId.SYSTEM, 1, OutputBudget.Shared.NONE);

    background.forEach(Runnable::run);

    assertThat(earlier.endWait()).isFalse();
    assertThat(later.endWait()).isTrue();
  }
}
