package org.consulkv.architecture;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Rules for the dependencies that the poms declare.
class ModuleDependenciesTest {
  private static final Pattern REQUIRED = Pattern.compile("requires org\\.consulkv\\.(\\w+);");
  private static final Pattern CHECKED_CLASSES = Pattern.compile("<include>([^*<]+)/\\*");

  /// What the modules of each top folder may use, besides each other. The columns that serve and
  /// that call meet only at the top and in `core/base` and `core/net`.
  private static final Map<String, List<String>> BELOW =
      Map.of(
          "core", List.of(),
          "agent", List.of("core"),
          "api", List.of("agent", "core"),
          "sdk", List.of("core/net"),
          "cli", List.of("sdk/protocol", "core/base", "core/net"),
          "extensions", List.of("api", "agent", "core", "cli", "sdk/protocol"),
          "app", List.of("extensions", "api", "agent", "core", "cli", "sdk"));

  @Test
  void noDependencyPointsUpwardsOrIntoTheOtherColumn() {
    assertThat(productModules())
        .isNotEmpty()
        .allSatisfy(module ->
            assertThat(Pom.of(module).mainDependencies())
                .as("modules that %s uses", Repository.ROOT.relativize(module))
                .allMatch(other -> mayUse(module, other)));
  }

  /// Tests also get `testkit`, and those of the libraries for Java programs a real agent.
  @Test
  void testsKeepTheLayoutToo() {
    assertThat(productModules())
        .isNotEmpty()
        .allSatisfy(module ->
            assertThat(Pom.of(module).dependencies())
                .as("modules that the tests of %s use", Repository.ROOT.relativize(module))
                .allMatch(other ->
                    mayUse(module, other)
                        || isIn(other, "tests/testkit")
                        || (isIn(module, "sdk") && isIn(other, "app/embedded", "app/junit"))));
  }

  /// Every module's tests use it, so it must not bring them another column.
  @Test
  void testkitUsesOnlyTheLowestModules() {
    assertThat(modulesBelow(Repository.module("testkit")))
        .containsExactly(
            Repository.module("base"), Repository.module("net"), Repository.module("ports"));
  }

  @Test
  void theDistributionContainsEveryExtension() {
    assertThat(extensionsBelow(Repository.module("app")))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            Repository.projects().filter(module -> isIn(module, "extensions")).toList());
  }

  /// The descriptor is added to the jar after compilation, so no compiler checks it.
  @Test
  void theEmbeddedAgentRequiresOnlyModulesThatItDependsOn() throws IOException {
    Path embedded = Repository.module("embedded");
    String descriptor = Files.readString(embedded.resolve("module-info.java"));
    assertThat(REQUIRED.matcher(descriptor).results().map(name -> name.group(1)))
        .isNotEmpty()
        .isSubsetOf(
            modulesBelow(embedded).stream()
                .map(
                    module -> Pom.of(module).artifactId().replaceAll("^consul-kv-(consul-)?|-", ""))
                .toList());
  }

  /// A missing export would fail only at run time, on the module path.
  @Test
  void theProtocolsAreExportedToTheClientAlone() throws IOException {
    Path protocol = Repository.module("protocol");
    String descriptor = Files.readString(protocol.resolve("module-info.java"));
    assertThat(descriptor.replaceAll("\\s+", " "))
        .contains(
            Repository.filesUnder(protocol.resolve("src/main"), "package-info.java")
                .map(file -> file.getName(file.getNameCount() - 2))
                .map(name -> "exports org.consulkv.protocol." + name + " to org.consulkv.client;")
                .toList());
  }

  /// The plugin passes if a pattern matches no class, as after a module or package was renamed.
  @Test
  void theRulesOfForbiddenApisNameOnlyDirectoriesThatExist() {
    String pom = Pom.of(Repository.module("architecture")).text();
    assertThat(CHECKED_CLASSES.matcher(pom).results().map(directory -> directory.group(1)))
        .isNotEmpty()
        .allSatisfy(directory -> assertThat(Repository.ROOT.resolve(directory)).isDirectory());
  }

  private static Stream<Path> productModules() {
    return Repository.projects()
        .filter(module -> !module.equals(Repository.ROOT) && !isIn(module, "tests"));
  }

  /// The bill of materials only lists the versions of all libraries.
  private static boolean mayUse(Path module, Path other) {
    String folder = Repository.ROOT.relativize(module).getName(0).toString();
    List<String> below = requireNonNull(BELOW.get(folder), folder + " is not in the layout");
    return module.endsWith("bom")
        || isIn(other, folder)
        || isIn(other, below.toArray(String[]::new));
  }

  private static List<Path> extensionsBelow(Path module) {
    return modulesBelow(module).stream().filter(other -> isIn(other, "extensions")).toList();
  }

  private static Set<Path> modulesBelow(Path module) {
    Set<Path> found = new TreeSet<>();
    Queue<Path> pending = new ArrayDeque<>(List.of(module, Repository.ROOT));
    while (!pending.isEmpty()) {
      for (Path dependency : Pom.of(pending.remove()).dependencies()) {
        if (found.add(dependency)) {
          pending.add(dependency);
        }
      }
    }
    return found;
  }

  private static boolean isIn(Path module, String... folders) {
    return Stream.of(folders).map(Repository.ROOT::resolve).anyMatch(module::startsWith);
  }
}
