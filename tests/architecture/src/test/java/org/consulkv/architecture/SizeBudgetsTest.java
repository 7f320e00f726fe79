package org.consulkv.architecture;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the lines of main code in each module with `tests/benchmarks/size-budgets.txt`.
/// `-Dsize.record=true` rewrites all its budgets.
class SizeBudgetsTest {
  private static final Path FILE = Repository.ROOT.resolve("tests/benchmarks/size-budgets.txt");

  /// A new budget is this far above the count, so that a small fix needs no further commit.
  private static final int HEADROOM = 50;

  /// A budget that is further above the count must be lowered, so that deleted code stays deleted.
  private static final int MAX_SLACK = 200;

  @Test
  void everyModuleIsWithinItsBudget() throws IOException {
    SortedMap<String, Long> counts = counts();
    if (Boolean.getBoolean("size.record")) {
      record(counts);
    }
    assertThat(counts).containsKey("core/state");
    List<String> problems = problems(counts, budgets());
    assertThat(problems)
        .withFailMessage(
            "Make the module smaller, or correct these lines of %s. Raise a budget only in a commit"
                + " of its own that says why.%n%s",
            Repository.ROOT.relativize(FILE), String.join("\n", problems))
        .isEmpty();
  }

  @Test
  void reportsBudgetsThatAreExceededFarTooHighMissingOrUnused() {
    Map<String, Long> counts =
        Map.of("exact", 1000L, "slack", 800L, "over", 1001L, "shrunk", 799L, "new", 10L);
    Map<String, Long> budgets =
        Map.of("exact", 1000L, "slack", 1000L, "over", 1000L, "shrunk", 1000L, "gone", 1000L);

    assertThat(problems(counts, budgets))
        .map(line -> line.replaceAll(" +", " "))
        .containsExactly(
            "# gone has no code: delete its line",
            "new 60 # has 10 lines, and no budget",
            "over 1051 # has 1001 lines, and a budget of 1000",
            "shrunk 849 # has 799 lines, and a budget of 1000");
  }

  @Test
  void countsNoCommentsBlankLinesOrImports() {
    String source =
        """
        package a;

        import b.C;

        /// Purpose.
        class D { // counts
          /*
           * Reason.
           */
          int imports;
        }
        """;

    assertThat(CodeLines.count(source)).isEqualTo(3);
  }

  /// Returns the corrected line of the file for each module whose budget is wrong.
  private static List<String> problems(Map<String, Long> counts, Map<String, Long> budgets) {
    var modules = new TreeSet<>(counts.keySet());
    modules.addAll(budgets.keySet());
    return modules.stream()
        .<String>mapMulti((module, problems) -> {
          Long count = counts.get(module);
          Long budget = budgets.get(module);
          if (count == null) {
            problems.accept("# " + module + " has no code: delete its line");
          } else if (budget == null || count > budget || budget > count + MAX_SLACK) {
            String found = budget == null ? "no budget" : "a budget of " + budget;
            problems.accept(row(module, count) + "  # has " + count + " lines, and " + found);
          }
        })
        .toList();
  }

  private static String row(String module, long count) {
    return String.format(Locale.ROOT, "%-18s %6d", module, count + HEADROOM);
  }

  /// Counts Java sources and schemas below `src/main`, except in the modules of `tests`.
  private static SortedMap<String, Long> counts() throws IOException {
    SortedMap<String, Long> counts = new TreeMap<>();
    for (Path project : Repository.projects().toList()) {
      Path module = Repository.ROOT.relativize(project);
      Path main = project.resolve("src/main");
      if (!module.startsWith("tests") && Files.isDirectory(main)) {
        Stream<Path> sources =
            Stream.of(".java", ".proto").flatMap(ending -> Repository.filesUnder(main, ending));
        for (Path source : sources.toList()) {
          counts.merge(module.toString(), CodeLines.count(Files.readString(source)), Long::sum);
        }
      }
    }
    return counts;
  }

  private static Map<String, Long> budgets() throws IOException {
    Map<String, Long> budgets = new TreeMap<>();
    for (String line : Files.readAllLines(FILE)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] words = line.split(" +", -1);
        assertThat(budgets.put(words[0], Long.valueOf(words[1]))).as("repeated: " + line).isNull();
      }
    }
    return budgets;
  }

  /// Keeps the comment at the start of the file.
  private static void record(SortedMap<String, Long> counts) throws IOException {
    Stream<String> comment =
        Files.readAllLines(FILE).stream().takeWhile(line -> line.isBlank() || line.startsWith("#"));
    Stream<String> rows = counts.entrySet().stream().map(it -> row(it.getKey(), it.getValue()));
    Files.writeString(FILE, Stream.concat(comment, rows).collect(joining("\n", "", "\n")));
  }
}
