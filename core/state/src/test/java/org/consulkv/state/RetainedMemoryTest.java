package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.util.Optional;
import org.consulkv.ports.Bytes;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.RadixTree;
import org.consulkv.state.radix.RadixTxn;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

/// Only stored rows count towards the capacity, so nothing else may keep removed ones in memory.
class RetainedMemoryTest {
  private RadixTree<Long> tree = RadixTree.empty(Long::longValue);

  @Test
  void aBranchDoesNotKeepTheLongKeyThatCreatedIt() {
    WeakReference<byte[]> removed = branchWithRemovedKey();

    System.gc();

    assertThat(removed.refersTo(null)).as("the key was collected").isTrue();
    assertThat(tree.scan(Bytes.utf8("app/"), WatchSet.NONE).toList()).containsExactly(1L, 3L);
  }

  private WeakReference<byte[]> branchWithRemovedKey() {
    Bytes key = Bytes.utf8("app/b" + "x".repeat(1000));
    RadixTxn<Long> txn = tree.edit();
    txn.put(Bytes.utf8("app/a"), 1L);
    txn.put(key, 2L);
    txn.put(Bytes.utf8("app/c"), 3L);
    txn.remove(key);
    tree = txn.commit();
    return new WeakReference<>(key.shared());
  }

  @Test
  void theVersionOfATableDoesNotKeepItsRows() {
    TestStore driver = new TestStore();
    driver.register("gone");
    Object version = driver.store.snapshot().version(CatalogTables.NODES);
    WeakReference<Node> removed = new WeakReference<>(node(driver).orElseThrow());
    driver.apply(new CatalogCommand.Deregister("gone", "", ""));

    System.gc();

    assertThat(removed.refersTo(null)).as("the node was collected").isTrue();
    assertThat(driver.store.snapshot().version(CatalogTables.NODES)).isNotSameAs(version);
  }

  private static Optional<Node> node(TestStore driver) {
    return driver.store.snapshot().first(CatalogTables.NODE_NAME, "gone", WatchSet.NONE);
  }
}
