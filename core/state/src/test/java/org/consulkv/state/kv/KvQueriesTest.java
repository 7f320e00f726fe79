package org.consulkv.state.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which watches fire at writes to neighbouring keys.
class KvQueriesTest {
  private final Store store = new Store();
  private int values;

  @BeforeEach
  void setKeys() {
    for (String key : List.of("config/demo/data", "config/shop/data", "orders/1")) {
      apply(set(key));
    }
  }

  /// The nearest nodes are `config/` and the root.
  @ParameterizedTest
  @CsvSource({
    "'config/demo,default/', config/demo/data, true",
    "'config/demo,default/', config/shop/new, true",
    "'config/demo,default/', orders/1, false",
    "'config/demo,default/', 'config/demo,default/x', true",
    "config/other/, config/demo/data, true",
    "config/other/, orders/2, false",
    "missing/, config/demo/data, true",
    "missing/, orders/1, true",
    "config/demo/, config/shop/data, false",
    "config/demo/, config/demo/new, true"
  })
  void firesWatchesOfAMissingPrefixAtEveryChangeBelowTheNearestNode(
      String prefix, String written, boolean woken) {
    WaitingList list = new WaitingList(prefix);

    apply(set(written));

    assertThat(list.woken).isEqualTo(woken);
    assertThat(list.index()).as("index passed").matches(now -> !woken || now > list.asked);
  }

  @Test
  void firesWatchesOfAMissingKeyOnlyWhenItIsCreated() {
    boolean[] woken = {false};
    WatchSet watches = new WatchSet();
    KvQueries.get(store.snapshot(), watches, key("config/demo"));
    watches.onChange(() -> woken[0] = true);

    apply(set("config/demo/data"));
    apply(set("config/demo2"));
    apply(set("config/dem"));
    assertThat(woken[0]).isFalse();
    apply(set("config/demo"));
    assertThat(woken[0]).isTrue();
  }

  /// Its index is that of the deletion, which a change elsewhere does not pass.
  @Test
  void ignoresNeighboursOfAPrefixWithATombstone() {
    apply(new KvCommand.DeleteTree(key("config/demo/")));
    WaitingList list = new WaitingList("config/demo/");

    apply(set("config/shop/data"));
    assertThat(list.woken).isFalse();
    apply(set("config/demo/data"));
    assertThat(list.woken).isTrue();
  }

  @Test
  void listsAFolderOnlyIfItContainsAVisibleKey() {
    apply(set("config/shop/more"));
    apply(set("config/top"));

    Indexed<List<Key>> keys =
        KvQueries.keys(
            store.snapshot(),
            WatchSet.NONE,
            key("config/"),
            Optional.of(Bytes.utf8("/")),
            key -> !key.text().endsWith("/data"));

    assertThat(keys.value()).containsExactly(key("config/shop/"), key("config/top"));
  }

  @Test
  void watchesAPrefixWithAnIndexThatAdvancesWithDeletions() {
    WatchSet watches = new WatchSet();
    long before = KvQueries.watch(store.snapshot(), watches, key("config/"));
    Watch watch = watches.onChange(() -> {});
    apply(set("orders/2"));
    assertThat(KvQueries.watch(store.snapshot(), WatchSet.NONE, key("config/"))).isEqualTo(before);
    assertThat(watch.isDone()).isFalse();

    apply(new KvCommand.Delete(key("config/demo/data")));

    assertThat(watch.isDone()).isTrue();
    assertThat(KvQueries.watch(store.snapshot(), WatchSet.NONE, key("config/")))
        .isEqualTo(store.snapshot().index());
  }

  /// One who waits for the next index of `?recurse`, and of `?keys`, which wait alike.
  private final class WaitingList {
    final Key prefix;
    final long asked;
    boolean woken;

    WaitingList(String prefix) {
      this.prefix = key(prefix);
      WatchSet watches = new WatchSet();
      asked = KvQueries.list(store.snapshot(), watches, this.prefix).index();
      watches.onChange(() -> woken = true);
    }

    long index() {
      return KvQueries.keys(store.snapshot(), WatchSet.NONE, prefix, Optional.empty()).index();
    }
  }

  private void apply(Command command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }

  /// With a new value: writing the same again changes nothing.
  private Command set(String key) {
    return new KvCommand.Set(key(key), Bytes.utf8("value " + ++values), 0);
  }

  private static Key key(String text) {
    return new Key(Bytes.utf8(text));
  }
}
