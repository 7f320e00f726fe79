package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that `docs/internals/compatibility-ledger.md` agrees with the configuration keys and the
/// recorded scenarios.
class CompatibilityTableTest {
  private static final String KEYS = "agent/config/src/main/resources/org/consulkv/config/keys.txt";
  private static final Pattern ROW = Pattern.compile("\\| (.*) \\| ([a-z ]+) \\| (.*) \\|");
  private static final Pattern SCENARIO = Pattern.compile("`([a-z]+/[a-z_]+)`");
  private static final Map<String, String> STATES =
      Map.of(
          "active",
          "done",
          "ignored",
          "quiet",
          "inactive",
          "read",
          "refused",
          "refused",
          "removed",
          "gone");

  @Test
  void listsEveryConfigurationKeyWithItsState() throws IOException {
    Map<String, String> stated = new HashMap<>();
    String section = "";
    for (String line : lines("docs/internals/compatibility-ledger.md")) {
      if (line.startsWith("## ")) {
        section = sectionOf(line);
      }
      Matcher row = ROW.matcher(line);
      if (!section.isEmpty() && row.matches()) {
        String state = row.group(2).equals("partly") ? "done" : row.group(2); // the code knows it
        stated.put(section + row.group(1), state);
      }
    }

    assertThat(stated).containsAllEntriesOf(keys());
  }

  @Test
  void namesOnlyScenariosThatTheBuildRequires() throws IOException {
    Set<String> required = new TreeSet<>(lines("tests/conformance/passing/server.txt"));
    List<String> notRequired = new ArrayList<>();
    for (String line : lines("docs/internals/compatibility-ledger.md")) {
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

  /// The section of `keys.txt` for a heading of the table, followed by a slash; empty for other
  /// headings.
  private static String sectionOf(String heading) {
    String about = "## Configuration: keys";
    if (!heading.startsWith(about)) {
      return "";
    }
    return heading.equals(about) ? "root/" : heading.replaceAll(".*`(.*)`.*", "$1/");
  }

  private static Map<String, String> keys() throws IOException {
    Map<String, String> keys = new HashMap<>();
    String section = "";
    for (String line : lines(KEYS)) {
      String text = line.replaceAll("#.*", "").strip();
      if (text.startsWith("[")) {
        section = text.substring(1, text.length() - 1) + "/";
      } else if (!text.isEmpty()) {
        List<String> words = List.of(text.split(" +", -1));
        keys.put(
            section + "`" + words.getFirst() + "`",
            STATES.getOrDefault(words.getLast(), "done")); // deprecated names set the new key
      }
    }
    return keys;
  }

  private static List<String> lines(String file) throws IOException {
    return Files.readAllLines(Repository.ROOT.resolve(file), UTF_8);
  }
}
