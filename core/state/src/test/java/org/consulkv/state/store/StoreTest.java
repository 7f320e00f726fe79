package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.state.TestStore;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.Test;

class StoreTest {
  private final TestStore driver = new TestStore();

  @Test
  void removesPurgedValuesFromTheChangeLog() {
    long start = driver.index();
    driver.put("a", "hunter2");
    driver.put("a", "public");
    assertThat(driver.store.changes().since(start)).isPresent();

    driver.apply(new HistoryCommand.Purge(Key.of("a")));

    assertThat(driver.store.changes().since(start)).isEmpty();
  }

  @Test
  void knowsNoChangesAcrossALoadedSnapshot() throws IOException {
    long start = driver.index();
    TestStore leader = new TestStore();
    leader.put("a", "1");

    driver.restore(leader.image());

    assertThat(driver.store.changes().since(start)).isEmpty();
  }

  @Test
  void countsItsKeys() throws IOException {
    List.of("a", "b", "c").forEach(key -> driver.put(key, "1"));
    byte[] three = driver.image();
    driver.put("a", "2");
    driver.delete("b");
    assertThat(driver.store.keys()).isEqualTo(2);

    driver.restore(three);

    assertThat(driver.store.keys()).isEqualTo(3);
  }
}
