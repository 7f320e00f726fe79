package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs Error Prone and NullAway over the main code and the tests of each module (ADR 0385).
///
/// `-Dmodule=state` selects one module.
@Execution(CONCURRENT)
class StaticAnalysisTest {
  private static final String ERROR_PRONE =
      "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:DoNotCallSuggester:OFF -Xep:NullAway:ERROR"
          + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true";

  /// Its libraries, which are other projects' clients, are not on this class path.
  private static final Path EXCLUDED = Repository.module("interop");

  static Stream<Path> modules() {
    String selected = System.getProperty("module");
    return (selected == null ? Repository.projects() : Stream.of(Repository.module(selected)))
        .filter(module -> !module.equals(EXCLUDED) && !Repository.sources(module).isEmpty())
        .map(Repository.ROOT::relativize);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("modules")
  void findsNothingIn(Path module) throws IOException {
    List<Path> sources =
        Repository.sources(Repository.ROOT.resolve(module)).stream()
            .filter(source -> !repeatsPackageInfo(source))
            .toList();

    assertThat(findings(sources)).isEmpty();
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

    assertThat(findings(List.of(source))).contains("[NullAway]", "[UnusedVariable]");
  }

  /// Main code and tests are analysed together, and a package can have only one such file.
  private static boolean repeatsPackageInfo(Path source) {
    Path main = Repository.mainCounterpart(source);
    return source.endsWith("package-info.java") && !main.equals(source) && Files.exists(main);
  }

  private static String findings(List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var findings = new DiagnosticCollector<JavaFileObject>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(findings, Locale.ROOT, UTF_8)) {
      files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath());
      // The plugin then comes from this JVM's class path, and is loaded once.
      files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
      List<String> options =
          List.of(
              "-proc:none", "-XDcompilePolicy=simple", "--should-stop=ifError=FLOW", ERROR_PRONE);
      var task =
          (JavacTask)
              compiler.getTask(
                  null, files, findings, options, null, files.getJavaFileObjectsFromPaths(sources));
      task.analyze();
      return findings.getDiagnostics().stream().map(Object::toString).collect(joining("\n"));
    }
  }

  private static List<Path> classPath() {
    return Stream.concat(
            Repository.modules().stream().map(Repository::classes),
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of))
        .toList();
  }
}
