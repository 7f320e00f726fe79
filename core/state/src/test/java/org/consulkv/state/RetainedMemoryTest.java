package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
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

  @Test
  void rowsShareRepeatedPartsAlsoAfterARestore() throws IOException {
    TestStore driver = new TestStore();
    for (String node : List.of("a", "b")) {
      driver.register(node, Service.of(node, "web", "web", 80));
      driver.register(node, TestStore.check(node, "alive", "web", "passing"));
    }
    assertShared(driver);

    driver.restore(driver.image());

    assertShared(driver);
  }

  private static void assertShared(TestStore driver) {
    List<Service> services = driver.store.snapshot().rows(CatalogTables.SERVICES).toList();
    List<Check> checks = driver.store.snapshot().rows(CatalogTables.CHECKS).toList();
    assertThat(services.get(0).name()).isSameAs(services.get(1).name());
    assertThat(services.get(0).weights()).isSameAs(services.get(1).weights());
    assertThat(checks.get(0).status()).isSameAs(checks.get(1).status());
    assertThat(checks.get(0).definition()).isSameAs(checks.get(1).definition());
  }

  private static Optional<Node> node(TestStore driver) {
    return driver.store.snapshot().first(CatalogTables.NODE_NAME, "gone", WatchSet.NONE);
  }
}
