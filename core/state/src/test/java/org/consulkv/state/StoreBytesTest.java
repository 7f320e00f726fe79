package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.state.kv.KvGen;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class StoreBytesTest {
  private final TestStore driver = new TestStore();

  @Test
  void growAndShrinkWithTheSizeOfValues() {
    driver.put("a", "x".repeat(10_000));
    long one = driver.store.bytes();
    driver.put("b", "x".repeat(10_000));

    assertThat(one).isBetween(10_000L, 10_500L);
    assertThat(driver.store.bytes()).isEqualTo(2 * one);

    driver.delete("a");

    assertThat(driver.store.bytes()).isBetween(one, one + 500);
  }

  /// A deletion cannot be refused.
  @Test
  void doNotGrowWhenAKeyIsDeleted() {
    String key = "k".repeat(10_000);
    driver.put(key, "");
    long stored = driver.store.bytes();

    driver.delete(key);

    assertThat(driver.store.bytes()).isLessThanOrEqualTo(stored);
  }

  @SeededTest(runs = 50)
  void areEqualAfterARestoreAndAfterApplyingCommands(Gen gen) throws IOException {
    KvGen commands = new KvGen(gen);
    driver.apply(KvGen.NODE);
    for (int i = 0; i < 100; i++) {
      driver.apply(commands.command(driver.index()), commands.command(driver.index()));
    }
    TestStore restored = new TestStore();
    restored.restore(driver.image());

    assertThat(driver.store.bytes()).isEqualTo(restored.store.bytes());
  }
}
