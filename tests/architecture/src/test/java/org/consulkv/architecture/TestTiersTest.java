package org.consulkv.architecture;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the rules of docs/internals/testing.md in the sources of all tests.
///
/// It reads text because the rules also cover `tests/interop`. `mvn verify` lacks the libraries to
/// compile that module, so neither ArchUnit nor Error Prone can read it.
class TestTiersTest {
  private static final Pattern TEST =
      Pattern.compile("@(Test|ParameterizedTest|SeededTest|RepeatedTest|TestFactory)\\b");
  private static final Pattern TIER =
      Pattern.compile("@(ProcessTier|ProgramTier|KubernetesTier|FaultTier|Benchmark)\\b");
  private static final Pattern FAULT_TIER =
      Pattern.compile("@(FaultTier|LongFaultsOnly|UpgradeOnly)\\b");
  private static final Pattern APP_TIER = Pattern.compile("@(ProgramTier|KubernetesTier)\\b");
  private static final Pattern SKIPS =
      Pattern.compile(
          "Assumptions|TestAbortedException|@Disabled|@Enabled(?!OnOs\\(\\s*(value = )?OS.LINUX)");
  private static final Pattern STARTS_AGENT_OR_PROGRAM =
      Pattern.compile(
          "new ProcessBuilder\\(|@ConsulTest"
              + "|\\b(RunningAgent|Embedded(Agent|Cluster)|AgentProcess)\\.(start|builder)\\(");

  private static final Pattern ABSTRACT = Pattern.compile("\n(public )?abstract class ");
  private static final Pattern SUBCLASS_TEST = Pattern.compile("\nclass \\w+Test extends ");

  private static final List<Source> SOURCES =
      Repository.sources().stream()
          .filter(file -> file.toString().contains("/src/test/"))
          .filter(file -> !file.endsWith("TestTiersTest.java"))
          .map(Source::read)
          .toList();

  @Test
  void noTestSkipsItselfOnLinux() {
    assertThat(SOURCES.stream().filter(source -> source.contains(SKIPS)).map(Source::name))
        .as("tests with assumptions or conditions; put them into a tier and let them fail")
        .isEmpty();
  }

  /// A tag of its own would take a test out of the unit tier without putting it into another.
  @Test
  void onlyTheTiersAreTags() {
    assertThat(SOURCES.stream().filter(source -> source.text().contains("@Tag(")).map(Source::name))
        .isEmpty();
  }

  /// `tests/run faults` looks only at the classes of its module whose names end in `Test`.
  @Test
  void theFaultTierFindsAllItsTests() {
    assertThat(SOURCES)
        .filteredOn(source -> source.contains(FAULT_TIER))
        .isNotEmpty()
        .filteredOn(source -> !source.isIn("faults") || !source.name().endsWith("Test"))
        .map(Source::name)
        .as("fault tests that no tier runs")
        .isEmpty();
  }

  /// `tests/run programs` and `tests/run kubernetes` build only `app` and the modules below it.
  @Test
  void theProgramAndKubernetesTiersFindAllTheirTests() {
    assertThat(SOURCES)
        .filteredOn(source -> source.contains(APP_TIER))
        .filteredOn(source -> source.module().matches(".*\\b(tests|sdk)/[a-z]+"))
        .map(Source::name)
        .as("tests of programs that no tier runs")
        .isEmpty();
  }

  /// `mvn verify` does not build that module, so a unit test in it would never run.
  @Test
  void allInteropTestsAreInTheProcessTier() {
    assertThat(SOURCES)
        .filteredOn(source -> source.isIn("interop") && source.isTest())
        .isNotEmpty()
        .filteredOn(source -> !source.text().contains("\n@ProcessTier\n"))
        .map(Source::name)
        .as("classes that need @ProcessTier")
        .isEmpty();
  }

  /// The smoke tests are the exception: `mvn verify` runs them on the packaged distribution.
  @Test
  void testsThatStartAnAgentOrAProgramNameTheirTier() {
    List<Source> starting =
        SOURCES.stream().collect(groupingBy(Source::module)).values().stream()
            .flatMap(TestTiersTest::startingAgentsOrPrograms)
            .filter(Source::isTest)
            .toList();

    assertThat(starting).map(Source::name).contains("MembershipTest", "ClusterFaultsTest");
    assertThat(starting)
        .filteredOn(test -> !test.contains(TIER) && !test.name().endsWith("SmokeIT"))
        .map(Source::name)
        .as("tests that need @ProcessTier, @ProgramTier, @KubernetesTier or @FaultTier")
        .isEmpty();
  }

  /// Returns the sources that start one themselves or through fixtures. `keytool` is part of the
  /// JDK, so unit tests may run it, and the simulator starts only the JDK's `java`.
  private static Stream<Source> startingAgentsOrPrograms(Collection<Source> module) {
    List<Source> found = new ArrayList<>();
    module.stream()
        .filter(source -> source.contains(STARTS_AGENT_OR_PROGRAM))
        .filter(source -> !source.text().contains("keytool") && !source.isIn("simulator"))
        .forEach(found::add);
    for (int i = 0; i < found.size(); i++) {
      if (!found.get(i).isTest()) {
        String name = found.get(i).name();
        Pattern use = Pattern.compile("\\b" + name + "[.(]|extends " + name + "\\b");
        module.stream()
            .filter(source -> !found.contains(source) && source.contains(use))
            .forEach(found::add);
      }
    }
    return found.stream();
  }

  private record Source(String module, String name, String text) {
    static Source read(Path file) {
      try {
        return new Source(
            file.toString().replaceFirst("/src/test/.*", ""),
            file.getFileName().toString().replace(".java", ""),
            Files.readString(file));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    boolean contains(Pattern pattern) {
      return pattern.matcher(text).find();
    }

    boolean isIn(String moduleName) {
      return Path.of(module).endsWith(moduleName);
    }

    boolean isTest() {
      return (contains(TEST) && !contains(ABSTRACT)) || contains(SUBCLASS_TEST);
    }
  }
}
