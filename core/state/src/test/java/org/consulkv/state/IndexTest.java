package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.base.text.FoldedName;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

class IndexTest {
  @SeededTest(runs = 20)
  void noPartOfAKeyCanEndAnother(Gen gen) {
    for (int i = 0; i < 500; i++) {
      String node = name(gen);
      String id = name(gen);
      String otherNode = name(gen);
      String otherId = name(gen);

      assertThat(Index.nameKey(node, id).startsWith(Index.nameKey(otherNode)))
          .isEqualTo(FoldedName.same(node, otherNode));
      assertThat(Index.nameKey(node, id).startsWith(Index.nameKey(otherNode, otherId)))
          .isEqualTo(FoldedName.same(node, otherNode) && FoldedName.same(id, otherId));
      assertThat(Index.nameKey(node).startsWith(Index.namePrefix(otherNode)))
          .isEqualTo(FoldedName.fold(node).startsWith(FoldedName.fold(otherNode)));
    }
  }

  private static String name(Gen gen) {
    return gen.text("\0\1\2sSſ", 3);
  }
}
