package org.consulkv.base.collection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OrderedKeyTest {
  private static final int KEYS = 2048;

  /// A quadratic table needs 1,024 comparisons for each key on average.
  private static final long MAX_COMPARISONS = 100L * KEYS;

  private final AtomicLong comparisons = new AtomicLong();

  /// Has the hash code of all others, and counts how often it is compared.
  record Name(int number, AtomicLong comparisons) implements Comparable<Name> {
    @Override
    public int compareTo(Name other) {
      comparisons.incrementAndGet();
      return Integer.compare(number, other.number);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Name name && compareTo(name) == 0;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  private record Row(@Nullable String absent, Object part) {}

  private record Length(String text) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Length that && text.length() == that.text.length();
    }

    @Override
    public int hashCode() {
      return text.length();
    }
  }

  static Stream<Function<Name, Object>> shapes() {
    return Stream.of(
        name -> name,
        name -> List.of("node", name),
        Set::of,
        name -> Map.of("key", name),
        Optional::of,
        name -> new Row(null, new Row("", List.of(name))));
  }

  @ParameterizedTest
  @MethodSource("shapes")
  void findsEachOfManyCollidingKeysWithFewComparisons(Function<Name, Object> shape) {
    Set<OrderedKey> table = new HashSet<>();

    names().forEach(name -> table.add(new OrderedKey(shape.apply(name))));

    assertThat(names().filter(name -> table.contains(new OrderedKey(shape.apply(name)))).count())
        .isEqualTo(KEYS);
    assertThat(comparisons).hasValueLessThan(2 * MAX_COMPARISONS);
  }

  @Test
  void comparesEqualValuesAsZero() {
    Map<Object, Object> pairs =
        Map.of(
            List.of("a"),
            new ArrayList<>(List.of("a")),
            new LinkedHashSet<>(List.of("a", "b")),
            new LinkedHashSet<>(List.of("b", "a")),
            Map.of("a", 1),
            new HashMap<>(Map.of("a", 1)),
            new Length("a"),
            new Length("b"));

    pairs.forEach((one, other) ->
        assertThat(new OrderedKey(one)).isEqualByComparingTo(new OrderedKey(other)));
  }

  @Test
  void copiesCollidingKeysWithFewComparisons() {
    Map<Name, String> map = new HashMap<>();
    names().forEach(name -> map.put(name, ""));
    comparisons.set(0);

    assertThat(HashTables.copyOf(map).size()).isEqualTo(KEYS);
    assertThat(HashTables.copyOf(map.keySet()).size()).isEqualTo(KEYS);
    assertThat(comparisons).hasValueLessThan(2 * MAX_COMPARISONS);
  }

  @Test
  void keepsTheFirstElementOfEachIdentity() {
    assertThat(Stream.of("b", "aa", "a").filter(HashTables.distinctBy(String::length)))
        .containsExactly("b", "aa");
  }

  private Stream<Name> names() {
    return IntStream.range(0, KEYS).mapToObj(number -> new Name(number, comparisons));
  }
}
