package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.junit.jupiter.api.Test;

class PrefixWatchTest {
  private final Store store = new Store(2, 1_000_000, Runnable::run);
  private int fired;

  private void apply(KvCommand command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }

  private void put(String key) {
    apply(new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0));
  }

  @Test
  void isQuietUpToTheFirstChangeOfItsPrefix() {
    PrefixWatch watch = new PrefixWatch(store, store.snapshot(), Key.of("a/"), () -> fired++);
    List.of("b", "c", "d").forEach(this::put);
    long quiet = store.snapshot().index();
    assertThat(watch.quietIndex()).isEqualTo(quiet);

    List.of("a/1", "a/2", "e").forEach(this::put);

    assertThat(watch.quietIndex()).isEqualTo(quiet);
    assertThat(fired).isOne();
  }

  @Test
  void noticesAKeyThatWasCreatedAndDeletedBeforeItWasArmed() {
    Snapshot before = store.snapshot();
    put("a/1");
    apply(new KvCommand.Delete(Key.of("a/1")));

    PrefixWatch watch = new PrefixWatch(store, before, Key.of("a/"), () -> fired++);

    assertThat(watch.quietIndex()).isEqualTo(before.index());
    assertThat(fired).isOne();
  }

  @Test
  void doesNotFireForChangesOfOtherKeysBeforeItWasArmed() {
    put("a/1");
    Snapshot before = store.snapshot();
    put("b");

    PrefixWatch watch = new PrefixWatch(store, before, Key.of("a/"), () -> fired++);

    assertThat(watch.quietIndex()).isEqualTo(store.snapshot().index());
    assertThat(fired).isZero();
  }
}
