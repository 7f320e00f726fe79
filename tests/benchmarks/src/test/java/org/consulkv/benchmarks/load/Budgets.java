package org.consulkv.benchmarks.load;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The limits of `tests/benchmarks/budgets.txt`, by path and name of the count.
record Budgets(Map<String, Map<String, Long>> limits) {
  /// Parses a table whose first row names the counts. A dash stands for no limit.
  static Budgets parse(String text) {
    List<String[]> rows =
        text.lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.strip().split(" +", -1))
            .toList();
    String[] names = rows.getFirst();
    Map<String, Map<String, Long>> limits = new HashMap<>();
    for (String[] row : rows.subList(1, rows.size())) {
      Map<String, Long> ofPath = new HashMap<>();
      for (int i = 1; i < names.length; i++) {
        ofPath.put(names[i], row[i].equals("-") ? Long.MAX_VALUE : Long.parseLong(row[i]));
      }
      limits.put(row[0], ofPath);
    }
    return new Budgets(limits);
  }

  /// Describes each count that is above its budget. A count without an entry has a budget of 0.
  List<String> exceeded(String path, Map<String, Long> counts) {
    return counts.entrySet().stream()
        .filter(count -> count.getValue() > limit(path, count.getKey()))
        .map(count -> describe(path, count.getKey(), count.getValue()))
        .sorted()
        .toList();
  }

  private long limit(String path, String name) {
    return limits.getOrDefault(path, Map.of()).getOrDefault(name, 0L);
  }

  private String describe(String path, String name, long count) {
    long limit = limit(path, name);
    return String.format(
        Locale.ROOT,
        "%s: %d %s, %d above the budget of %d",
        path,
        count,
        name,
        count - limit,
        limit);
  }
}
