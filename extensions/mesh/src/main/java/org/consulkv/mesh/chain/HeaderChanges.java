package org.consulkv.mesh.chain;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.net.Ascii;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Text;

/// The changes of headers in the splits of a `service-splitter`.
final class HeaderChanges {
  private static final List<String> DIRECTIONS = List.of("RequestHeaders", "ResponseHeaders");
  private static final List<String> WITH_VALUES = List.of("Add", "Set");

  private HeaderChanges() {}

  /// The number of headers that a split adds, sets or removes.
  static int count(Fields split) {
    int count = 0;
    for (String direction : DIRECTIONS) {
      Fields changes = split.object(direction);
      count += changes.object("Add").fields().size() + changes.object("Set").fields().size();
      count += changes.get("Remove") instanceof Items removed ? removed.items().size() : 0;
    }
    return count;
  }

  /// Returns the inner split with the changes of the split that leads to it. If both add or both
  /// set a header, the inner value applies, because that split is closer to the service.
  static Fields merge(Fields outer, Fields inner) {
    Fields split = inner;
    for (String direction : DIRECTIONS) {
      if (outer.has(direction)) {
        split = split.with(direction, changes(outer.object(direction), inner.object(direction)));
      }
    }
    return split;
  }

  private static Fields changes(Fields outer, Fields inner) {
    Fields merged = Fields.NONE;
    for (String verb : WITH_VALUES) {
      Map<String, ConfigValue> values = new LinkedHashMap<>();
      for (Fields changes : List.of(outer, inner)) {
        changes.object(verb).fields().forEach((name, it) -> values.put(Ascii.lower(name), it));
      }
      merged = merged.with(verb, new Fields(values));
    }
    return merged.with(
        "Remove",
        new Items(
            Stream.concat(outer.texts("Remove").stream(), inner.texts("Remove").stream())
                .distinct()
                .<ConfigValue>map(Text::new)
                .toList()));
  }
}
