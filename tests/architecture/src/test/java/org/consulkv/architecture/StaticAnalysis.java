package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.errorprone.VisitorState;
import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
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

/// Runs Error Prone with NullAway and our own checks, which `META-INF/services` lists.
final class StaticAnalysis {
  private static final String ERROR_PRONE =
      "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:DoNotCallSuggester:OFF -Xep:NullAway:ERROR"
          + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true";

  /// The warnings of the root pom, because `tests/architecture/check` does not compile the tests.
  private static final String LINT =
      "-Xlint:all,-path,-processing,-serial,-classfile,-requires-automatic";

  static boolean isMainCode(VisitorState state) {
    return state.getPath().getCompilationUnit().getSourceFile().getName().contains("/src/main/");
  }

  /// Returns the findings of one check.
  static String findingsOf(String check, List<Path> sources, String... flags) throws IOException {
    return analyze(
        sources,
        List.of(),
        ERROR_PRONE + " -XepDisableAllChecks -Xep:" + check + ":WARN " + String.join(" ", flags));
  }

  /// Returns the findings of all checks.
  ///
  /// @param sourcePath folders with sources that are needed and are not compiled
  static String findings(List<Path> sources, List<Path> sourcePath) throws IOException {
    return analyze(sources, sourcePath, ERROR_PRONE);
  }

  private static String analyze(List<Path> sources, List<Path> sourcePath, String plugin)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var findings = new DiagnosticCollector<JavaFileObject>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(findings, Locale.ROOT, UTF_8)) {
      files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath());
      files.setLocationFromPaths(StandardLocation.SOURCE_PATH, sourcePath);
      // The plugin then comes from this JVM's class path, and is loaded once.
      files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
      List<String> options =
          List.of(
              "-proc:none",
              "-XDcompilePolicy=simple",
              "--should-stop=ifError=FLOW",
              // For the sources of our own checks.
              "--add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED",
              "--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED",
              "--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED",
              LINT,
              plugin);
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

  private StaticAnalysis() {}
}
