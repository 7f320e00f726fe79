package org.consulkv.state.radix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.api.Test;

class TreeScanTest {
  private static final List<String> KEYS =
      List.of("", "a", "aaa", "aaab", "aaé", "ab", "b", "éa", "éé");

  @Test
  void skipsExactlyTheSmallerKeysInEveryTreeOfTheseKeys() {
    for (int subset = 0; subset < (1 << KEYS.size()); subset++) {
      RadixTxn<String> txn = RadixTree.<String>empty(_ -> 1).edit();
      List<String> stored = new ArrayList<>();
      for (int i = 0; i < KEYS.size(); i++) {
        if ((subset & (1 << i)) != 0) {
          var _ = txn.put(Bytes.utf8(KEYS.get(i)), KEYS.get(i));
          stored.add(KEYS.get(i));
        }
      }
      RadixTree<String> tree = txn.commit();
      for (String target : KEYS) {
        TreeScan<String> scan = tree.scan(Bytes.EMPTY, WatchSet.NONE);
        scan.skipTo(Bytes.utf8(target));
        assertThat(scan.toList())
            .isEqualTo(stored.stream().filter(key -> key.compareTo(target) >= 0).toList());
      }
    }
  }
}
