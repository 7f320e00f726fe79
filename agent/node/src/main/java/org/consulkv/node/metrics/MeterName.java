package org.consulkv.node.metrics;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A metric's name and labels.
record MeterName(String name, Map<String, String> labels) {
  static MeterName of(String name, String... labels) {
    SortedMap<String, String> map = new TreeMap<>();
    for (int i = 0; i + 1 < labels.length; i += 2) {
      map.put(labels[i], labels[i + 1]);
    }
    return new MeterName(name, map);
  }

  // Written out because they are called while the agent starts: the methods that Java generates for
  // records are compiled at their first call, which is slow.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MeterName that && name.equals(that.name) && labels.equals(that.labels);
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + labels.hashCode();
  }
}
