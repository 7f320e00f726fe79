package org.consulkv.server.engine.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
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
  private final OutputBudget budget = new OutputBudget(10_000, () -> 20_000, new VirtualTime());
  private final List<Runnable> background = new ArrayList<>();
  private final Store store = new Store(10, 1 << 20, background::add);
  private long flags;

  PinnedRowsTest() {
    var pinned = new PinnedRows(budget);
    store.observe(pinned::changed);
    store.observeTrees(pinned::removed);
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
