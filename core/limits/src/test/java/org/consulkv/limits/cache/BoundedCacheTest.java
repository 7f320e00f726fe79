package org.consulkv.limits.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BoundedCacheTest {
  private long limitBytes = 100;
  private final BoundedCache<Integer, String> cache =
      new BoundedCache<>(() -> limitBytes, 3, value -> value.equals("busy"));

  @Test
  void evictsTheOldestEntriesUntilTheBytesFit() {
    cache.put(1, "a", 40);
    cache.put(2, "b", 40);

    assertThat(cache.put(3, "c", 70)).containsExactly("a", "b");
    assertThat(cache.usedBytes()).isEqualTo(70);
  }

  @Test
  void keepsAnEntryThatIsReadWhileManyOthersPass() {
    cache.put(0, "hot", 1);
    for (int i = 1; i < 20; i++) {
      assertThat(cache.get(0)).isEqualTo("hot");
      cache.put(i, "cold", 1);
    }

    assertThat(cache.size()).isEqualTo(3);
  }

  @Test
  void evictsTouchedEntriesInTheOrderOfTheirUse() {
    cache.put(1, "a", 50);
    cache.put(2, "b", 50);

    assertThat(cache.touch(2)).isEqualTo("b");
    assertThat(cache.touch(1)).isEqualTo("a");
    assertThat(cache.put(3, "c", 50)).containsExactly("b");
  }

  @Test
  void peekingDoesNotProtectAnEntry() {
    cache.put(1, "a", 50);
    cache.put(2, "b", 50);

    assertThat(cache.peek(1)).isEqualTo("a");
    assertThat(cache.put(3, "c", 50)).containsExactly("a");
  }

  @Test
  void evictsEntriesThatWereReadIfThereAreNoOthers() {
    cache.put(1, "a", 60);

    assertThat(cache.get(1)).isEqualTo("a");
    assertThat(cache.put(2, "b", 60)).containsExactly("a");
  }

  @Test
  void keepsTheNewEntryAndThoseInUseBeyondTheLimit() {
    cache.put(1, "busy", 60);
    cache.put(2, "b", 10);

    assertThat(cache.put(3, "large", 200)).containsExactly("b");
    assertThat(cache.values()).containsExactly("busy", "large");
  }

  @Test
  void countsNeitherReplacedNorRemovedEntries() {
    cache.put(1, "a", 60);
    cache.put(2, "b", 20);

    assertThat(cache.put(1, "c", 70)).isEmpty();
    cache.remove(2);
    assertThat(cache.usedBytes()).isEqualTo(70);
    assertThat(cache.values()).containsExactly("c");
  }

  @Test
  void followsALimitThatShrinks() {
    cache.put(1, "a", 40);
    limitBytes = 50;

    assertThat(cache.put(2, "b", 40)).containsExactly("a");
  }
}
