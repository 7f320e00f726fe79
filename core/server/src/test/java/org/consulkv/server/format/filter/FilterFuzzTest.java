package org.consulkv.server.format.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.limits.regex.Regex;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Named;

/// Filters and regular expressions, from their text to their evaluation.
public class FilterFuzzTest extends FuzzTarget {
  private static final String TEXT = "web-1.Example\n\u212a\u00e4\ud83d\ude00 aaab";

  private final Health row = RecordVariants.sample(Health.class);

  @Override
  protected void decode(byte[] input) throws Exception {
    Named named = Named.of(input);
    if (named.name().equals("re")) {
      // The library must accept whatever our parser accepts.
      attempt(
          Regex.Invalid.class,
          () -> Regex.parse(named.content().toUtf8()),
          regex -> {
            assertThat(regex.cost()).isBetween(0, Regex.MAX_COST);
            boolean found = regex.find(TEXT);
            assertThat(regex.groups(TEXT).isEmpty()).isNotEqualTo(found);
            // The printed form is longer, and may exceed a limit.
            attempt(
                Regex.Invalid.class,
                () -> Regex.parse(regex.toString()),
                copy -> assertThat(copy.find(TEXT)).isEqualTo(found));
          });
    } else {
      attempt(
          ApiException.class,
          () -> Filter.parse(new String(input, UTF_8), CatalogSelectors.HEALTH).test(row));
    }
  }

  /// The target compiles twice, and RE2/J makes as many short-lived copies as our parser permits.
  @Override
  protected long baseAllocationBytes() {
    return 768 << 20;
  }
}
