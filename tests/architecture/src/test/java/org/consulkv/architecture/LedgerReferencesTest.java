package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the compatibility ledger names only keys, tests and scenarios that exist.
///
/// This proves no behaviour: the tests and scenarios do that when they run.
class LedgerReferencesTest {
  private static final String LEDGER = "tests/conformance/ledger.md";
  private static final Pattern ROW = Pattern.compile("\\| (.*) \\| ([a-z ]+) \\| (.*) \\|");
  private static final Pattern SCENARIO = Pattern.compile("`([a-z]+/[a-z_]+)`");
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)`");
  private static final Pattern TESTS_OF_MODULE =
      Pattern.compile("([a-z-]+): ((?:`\\w+Test`(?:, )?)+)");

  @Test
  void namesOnlyConfigurationKeysThatAreActive() throws IOException {
    List<String> active =
        lines("docs/reference/configuration.md").stream()
            .takeWhile(line -> !line.equals("## Renamed keys"))
            .map(line -> line.replaceAll("^(?:\\||#+) (`[^`]+`).*", "$1"))
            .toList();

    assertThat(
            lines(LEDGER).stream()
                .dropWhile(line -> !line.equals("## Configuration"))
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> Stream.of(row.split(" ?\\| ", -1)[1].split(", ", -1))))
        .isNotEmpty()
        .filteredOn(key -> !active.contains(key))
        .isEmpty();
  }

  @Test
  void namesOnlyTestsThatExist() throws IOException {
    String sources = Repository.sources().toString();

    assertThat(TEST.matcher(String.join("\n", lines(LEDGER))).results().map(name -> name.group(1)))
        .isNotEmpty()
        .filteredOn(name -> !sources.contains("/" + name + ".java"))
        .isEmpty();
  }

  @Test
  void namesEachTestWithItsOwnModule() throws IOException {
    List<String> tests =
        Repository.projects()
            .flatMap(module ->
                Repository.sources(module).stream()
                    .map(source -> module.getFileName() + ": " + source.getFileName()))
            .toList();

    assertThat(
            TESTS_OF_MODULE
                .matcher(String.join("\n", lines(LEDGER)))
                .results()
                .flatMap(list ->
                    TEST.matcher(list.group(2))
                        .results()
                        .map(test -> list.group(1) + ": " + test.group(1))))
        .isNotEmpty()
        .filteredOn(test -> !tests.contains(test + ".java"))
        .isEmpty();
  }

  @Test
  void namesOnlyScenariosThatTheBuildRequires() throws IOException {
    Set<String> required = new TreeSet<>(lines("tests/conformance/passing/server.txt"));
    List<String> notRequired = new ArrayList<>();
    for (String line : lines(LEDGER)) {
      Matcher row = ROW.matcher(line);
      if (row.matches() && row.group(2).equals("done")) {
        Matcher scenario = SCENARIO.matcher(row.group(3));
        while (scenario.find()) {
          if (!required.contains(scenario.group(1))) {
            notRequired.add(row.group(1) + ": " + scenario.group(1));
          }
        }
      }
    }

    assertThat(notRequired)
        .as("done by a scenario that is not in tests/conformance/passing/server.txt")
        .isEmpty();
  }

  private static List<String> lines(String file) throws IOException {
    return Files.readAllLines(Repository.ROOT.resolve(file), UTF_8);
  }
}
