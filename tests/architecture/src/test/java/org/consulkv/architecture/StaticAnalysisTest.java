package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs Error Prone and NullAway over the main code and the tests of each module.
///
/// `-Dmodule=state` selects one module.
///
/// As a plugin of the compiler, Error Prone would be loaded about 50 times, for 3 s each.
@Execution(CONCURRENT)
class StaticAnalysisTest {
  /// Its libraries, which are other projects' clients, are not on this class path.
  private static final Path EXCLUDED = Repository.module("interop");

  /// The largest come first, so that the cores finish at about the same time.
  static Stream<Path> modules() {
    String selected = System.getProperty("module");
    return (selected == null ? Repository.projects() : Stream.of(Repository.module(selected)))
        .filter(module -> !module.equals(EXCLUDED) && !sources(module).isEmpty())
        .sorted(Comparator.comparingInt(module -> -sources(module).size()))
        .map(Repository.ROOT::relativize);
  }

  @Test
  void readsSomeModuleUnlessOnlyChangedFilesAreSelected() {
    assertThat(modules().findAny().isPresent() || System.getProperty("changed.files") != null)
        .isTrue();
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("modules")
  void findsNothingIn(Path module) throws IOException {
    Path folder = Repository.ROOT.resolve(module);
    // No profile of the analysis compiles tests/applications.
    Stream<String> uncompiled =
        module.endsWith("applications")
            ? Stream.of("src/main/java")
            : Stream.of("src/test/java", "src/build/java");
    List<Path> sourcePath =
        Stream.concat(
                uncompiled.map(folder::resolve),
                Pom.of(folder).testJars().stream().map(other -> other.resolve("src/test/java")))
            .toList();

    assertThat(StaticAnalysis.findings(sources(folder), sourcePath)).isEmpty();
  }

  @Test
  void findsWarningsAndNullDereferences(@TempDir Path directory) throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("Sample.java"),
            """
            package sample;

            @org.jspecify.annotations.NullMarked
            class Sample {
              int length(@org.jspecify.annotations.Nullable String text) {
                int count = 1;
                return text.length();
              }
            }
            """);

    assertThat(StaticAnalysis.findings(List.of(source), List.of()))
        .contains("[NullAway]", "[UnusedVariable]");
  }

  private static List<Path> sources(Path module) {
    return Repository.selected(Repository.sources(module)).stream()
        .filter(source -> !repeatsPackageInfo(source))
        .toList();
  }

  /// Main code and tests are analysed together, and a package can have only one such file.
  private static boolean repeatsPackageInfo(Path source) {
    Path main = Repository.mainCounterpart(source);
    return source.endsWith("package-info.java") && !main.equals(source) && Files.exists(main);
  }
}
