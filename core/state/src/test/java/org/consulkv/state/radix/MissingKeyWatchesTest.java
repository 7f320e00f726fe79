package org.consulkv.state.radix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.api.Test;

class MissingKeyWatchesTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private int fired;

  /// A concurrent map counts an entry only after it has been inserted, when others may use it
  /// already.
  @Test
  void firesWatchesThatTheMapHasNotCountedYet() {
    MissingKeyWatches<Long> watches =
        new MissingKeyWatches<>(
            new ConcurrentHashMap<>() {
              @Override
              public int size() {
                return 0;
              }

              @Override
              public boolean isEmpty() {
                return true;
              }

              @Override
              public long mappingCount() {
                return 0;
              }
            });
    watches.publish(RadixTree.empty(Long::longValue));
    Watch.arm(List.of(watches.ofKey(KEY)), () -> fired++);

    watches.fireCreated(KEY);

    assertThat(fired).isEqualTo(1);
  }
}
