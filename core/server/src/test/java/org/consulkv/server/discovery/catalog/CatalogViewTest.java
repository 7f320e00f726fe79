package org.consulkv.server.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.catalog.Check;
import org.junit.jupiter.api.Test;

class CatalogViewTest {
  private final CatalogView view =
      new CatalogView(
          Optional.empty(),
          List.of(),
          List.of(check("a", 20_000), check("b", 20_000), check("c", 1)));

  @Test
  void omitsOnlyTheEntriesThatExceedALimit() {
    assertThat(view.within(1 << 20)).isEqualTo(view);
    assertThat(view.within(60_000).checks()).extracting(Check::id).containsExactly("a", "c");
  }

  private static Check check(String id, int outputChars) {
    return Check.of("node", id, id, "").withResult("passing", "x".repeat(outputChars));
  }
}
