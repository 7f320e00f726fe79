package org.consulkv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.consulkv.spring.ConfigLayout.Format;
import org.junit.jupiter.api.Test;

class ConfigLayoutTest {
  @Test
  void thePrefixesHaveTheOrderThatNamesASavedState() {
    assertEquals(List.of("a/", "a,p/", "a,q/", "b/", "b,p/", "b,q/"), prefixes(Format.YAML));
    assertEquals(
        List.of("a.", "a-p.", "a-q.", "b.", "b-p.", "b-q.", "a,p.", "a,q.", "b,p.", "b,q."),
        prefixes(Format.FILES));
  }

  private static List<String> prefixes(Format format) {
    return new ConfigLayout(List.of("a", "b"), List.of("p", "q"), ",", format, "data", true)
        .prefixes();
  }
}
