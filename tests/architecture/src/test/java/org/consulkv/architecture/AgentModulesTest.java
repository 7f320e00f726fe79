package org.consulkv.architecture;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each module of `agent/` has one job, and its root package holds only its entry points. Split a
/// module that exceeds a limit, or group its classes by capability. Generated classes do not count.
class AgentModulesTest {
  private static final int MAX_PACKAGES = 12;
  private static final int MAX_ROOT_CLASSES = 8;

  static Stream<String> modules() {
    return Repository.projects()
        .filter(folder -> Repository.ROOT.resolve("agent").equals(folder.getParent()))
        .map(folder -> folder.getFileName().toString());
  }

  @ParameterizedTest
  @MethodSource("modules")
  void hasFewPackages(String module) {
    assertThat(classesByPackage(module).keySet()).hasSizeBetween(1, MAX_PACKAGES);
  }

  /// A root package is directly below `org.consulkv`.
  @ParameterizedTest
  @MethodSource("modules")
  void hasFewClassesInItsRootPackage(String module) {
    List<Path> classes =
        classesByPackage(module).entrySet().stream()
            .filter(entry -> entry.getKey().getNameCount() == 1)
            .flatMap(entry -> entry.getValue().stream())
            .toList();

    assertThat(classes).hasSizeLessThanOrEqualTo(MAX_ROOT_CLASSES);
  }

  /// Paths are relative to `org/consulkv`.
  private static Map<Path, List<Path>> classesByPackage(String module) {
    Path root = Repository.ROOT.resolve("agent/" + module + "/src/main/java/org/consulkv");
    return Repository.filesUnder(root, ".java")
        .filter(file -> !file.endsWith("package-info.java"))
        .map(root::relativize)
        .collect(groupingBy(Path::getParent));
  }
}
