package org.consulkv.benchmarks.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The result of a run: the level of each resource by quarter, and the reasons why it failed.
///
/// Threading: confined to one thread.
final class Verdict {
  private static final int GROWN_CLASSES = 20;

  private final List<String> rows = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  void fail(String problem) {
    problems.add("- " + problem + "\n");
  }

  void judge(String agent, List<Resource> resources, List<Sample> samples) {
    if (samples.size() < 4) {
      fail(agent + " has too few samples");
      return;
    }
    for (Resource resource : resources) {
      List<Double> values = samples.stream().map(sample -> sample.value(resource)).toList();
      String levels = cells(Stream.of(1, 2, 3, 4).map(quarter -> resource.level(values, quarter)));
      boolean flat = resource.isFlat(values);
      rows.add(
          "| "
              + String.join(" | ", agent, resource.title(), levels, flat ? "flat" : "grows")
              + " |\n");
      if (!flat) {
        fail(
            agent
                + " grows: "
                + resource.title()
                + (resource == Resource.HEAP ? classes(samples) : ""));
      }
    }
  }

  private static String classes(List<Sample> samples) {
    Sample middle = samples.get(samples.size() / 2);
    return samples.getLast().classesGrownSince(middle, GROWN_CLASSES).stream()
        .collect(Collectors.joining("\n    ", "\n    ", ""));
  }

  static String cells(Stream<Double> values) {
    return values
        .map(value -> String.format(Locale.ROOT, "%.1f", value))
        .collect(Collectors.joining(" | "));
  }

  boolean passed() {
    return problems.isEmpty();
  }

  /// The levels as a Markdown table, and the result.
  String text() {
    return """
    | agent | resource | quarter 1 | 2 | 3 | 4 | second half |
    | --- | --- | --- | --- | --- | --- | --- |
    """
        + String.join("", rows)
        + (passed() ? "\nThe second half is flat.\n" : "\nThe run failed:\n")
        + String.join("", problems);
  }
}
