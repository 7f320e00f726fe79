package org.consulkv.state.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.state.Snapshot;
import org.consulkv.state.TestStore;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GapTest {
  private final TestStore store = new TestStore();

  /// The gap of a very long key stands for all keys with the same start.
  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void hidesOnlyItsKeysAndOnlyBeforeTheirDeletion(int length) {
    Key gone = Key.of("a/" + "x".repeat(length));
    store.apply(
        new HistoryCommand.Configure(new HistoryRetention(Duration.ofDays(1), 10, 1 << 20), 1));
    store.put(gone.text(), "");
    store.delete(gone.text());
    long deleted = store.index();
    store.apply(new HistoryCommand.Purge(gone));
    Snapshot view = store.store.snapshot();

    assertThat(Gap.hidesKey(view, gone, deleted - 1)).isTrue();
    assertThat(Gap.hidesKeys(view, Key.of("a/"), deleted - 1)).isTrue();
    assertThat(Gap.hidesUnknownKeys(view, Key.of("a/"), deleted - 1)).isEqualTo(length > 256);
    assertThat(Gap.hidesKey(view, gone, deleted)).isFalse();
    assertThat(Gap.hidesKeys(view, Key.of("a/"), deleted)).isFalse();
    assertThat(Gap.hidesKey(view, Key.of("a/y"), deleted - 1)).isFalse();
    assertThat(Gap.hidesKeys(view, Key.of("b/"), deleted - 1)).isFalse();
  }
}
