package org.consulkv.state.radix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeSet;
import org.consulkv.base.binary.Bytes;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

class InnerNodeTest {
  /// A node with many children finds them by a binary search.
  @SeededTest(runs = 10)
  void findsAndOrdersAnyNumberOfChildren(Gen gen) {
    RadixTxn<Long> txn = RadixTree.<Long>empty(Long::longValue).edit();
    TreeSet<Long> model = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      long label = gen.below(256);
      if (gen.onceIn(4)) {
        txn.remove(key(label));
        model.remove(label);
      } else {
        txn.put(key(label), label);
        model.add(label);
      }
    }
    RadixTree<Long> tree = txn.commit();

    assertThat(tree.scan(Bytes.EMPTY, WatchSet.NONE).toList()).containsExactlyElementsOf(model);
    for (long label = 0; label < 256; label++) {
      assertThat(tree.scan(key(label), WatchSet.NONE).count())
          .isEqualTo(model.contains(label) ? 1 : 0);
    }
  }

  private static Bytes key(long label) {
    return Bytes.owning(new byte[] {'k', (byte) label});
  }
}
