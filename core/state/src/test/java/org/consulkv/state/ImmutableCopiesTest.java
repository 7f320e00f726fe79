package org.consulkv.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

class ImmutableCopiesTest {
  @SeededTest(runs = 50)
  void anOrderedCopyBehavesLikeASortedMapThatCannotChange(Gen gen) {
    Map<String, Integer> source = new HashMap<>();
    for (int i = gen.below(20); i > 0; i--) {
      source.put(gen.text("abZ", 3), i);
    }
    Map<String, Integer> model = new TreeMap<>(source);

    Map<String, Integer> copy = requireNonNull(ImmutableCopies.ordered(source));
    source.clear();

    assertThat(copy).containsExactlyEntriesOf(model).isEqualTo(model).hasSameHashCodeAs(model);
    String key = gen.text("abZ", 3);
    assertThat(copy.get(key)).isEqualTo(model.get(key));
    assertThat(copy.containsKey(key)).isEqualTo(model.containsKey(key));
    assertThatThrownBy(() -> copy.put(key, 0)).isInstanceOf(UnsupportedOperationException.class);
  }
}
