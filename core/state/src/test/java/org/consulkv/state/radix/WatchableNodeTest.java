package org.consulkv.state.radix;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.InnerNode.LeafNode;
import org.junit.jupiter.api.Test;

class WatchableNodeTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes MISSING = Bytes.utf8("missing");

  private RadixTree<Long> tree = put(RadixTree.empty(Long::longValue), KEY, 1);

  @Test
  void removesCancelledWatches() {
    for (int i = 0; i < 10_000; i++) {
      wait(KEY, () -> {}).cancel();
    }
    LeafNode<Long> leaf = tree.leaf(KEY.shared());
    assertThat(leaf).isNotNull();
    assertThat(leaf == null ? 0 : leaf.listLength()).isLessThan(100);
  }

  @Test
  void keepsActiveWatches() {
    int[] fired = {0};
    for (int i = 0; i < 1_000; i++) {
      wait(KEY, () -> fired[0]++);
      wait(KEY, () -> fired[0]++).cancel();
    }
    put(tree, KEY, 2);
    assertThat(fired[0]).isEqualTo(1_000);
  }

  @Test
  void removesTheWatchesOfAMissingKeyWithTheLastOne() {
    Watch one = wait(MISSING, () -> {});
    Watch two = wait(MISSING, () -> {});
    one.cancel();
    assertThat(tree.missing.size()).isEqualTo(1);
    two.cancel();
    assertThat(tree.missing.size()).isZero();
  }

  @Test
  void ignoresNeighboursOfAMissingKey() {
    int[] fired = {0};
    wait(MISSING, () -> fired[0]++);
    tree = put(tree, Bytes.utf8("missing2"), 2);
    tree = put(tree, Bytes.utf8("missin"), 3);
    tree = put(tree, Bytes.utf8("m"), 4);
    assertThat(fired[0]).isZero();
    tree = put(tree, MISSING, 5);
    assertThat(fired[0]).isEqualTo(1);
  }

  @Test
  void firesOnceForSeveralWatchPoints() {
    int[] fired = {0};
    WatchSet watches = new WatchSet();
    tree.get(KEY, watches);
    tree.get(MISSING, watches);
    tree.scan(Bytes.EMPTY, watches);
    watches.onChange(() -> fired[0]++);
    tree = put(tree, KEY, 2);
    tree = put(tree, MISSING, 3);
    assertThat(fired[0]).isEqualTo(1);
    assertThat(tree.missing.size()).isZero();
  }

  private Watch wait(Bytes key, Runnable action) {
    WatchSet watches = new WatchSet();
    tree.get(key, watches);
    return watches.onChange(action);
  }

  private static RadixTree<Long> put(RadixTree<Long> tree, Bytes key, long value) {
    RadixTxn<Long> txn = tree.edit();
    txn.put(key, value);
    RadixTree<Long> next = txn.commit();
    txn.fireWatches(next, Runnable::run);
    return next;
  }
}
