package org.consulkv.server.format.json;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The fields of a JSON object. Of names that differ only in case, the last one counts.
///
/// Threading: immutable.
final class CaseInsensitiveFields {
  /// Up to this many fields, a linear search is faster than building an index.
  private static final int MAX_UNINDEXED = 32;

  private final String[] names;
  private final JsonNode[] values;
  private final @Nullable Map<String, JsonNode> index;

  CaseInsensitiveFields(Set<Map.Entry<String, JsonNode>> fields) {
    names = new String[fields.size()];
    values = new JsonNode[names.length];
    index = names.length > MAX_UNINDEXED ? new TreeMap<>() : null;
    int count = 0;
    for (Map.Entry<String, JsonNode> field : fields) {
      names[count] = field.getKey();
      values[count++] = field.getValue();
      if (index != null) {
        index.put(Ascii.lower(field.getKey()), field.getValue());
      }
    }
  }

  /// The names as they were written; not to be modified.
  List<String> names() {
    return Arrays.asList(names);
  }

  @Nullable JsonNode get(String name) {
    if (index != null) {
      return index.get(Ascii.lower(name));
    }
    for (int i = names.length - 1; i >= 0; i--) {
      if (Ascii.same(name, names[i])) {
        return values[i];
      }
    }
    return null;
  }
}
