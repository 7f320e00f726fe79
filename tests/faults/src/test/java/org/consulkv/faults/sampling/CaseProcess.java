package org.consulkv.faults.sampling;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.testkit.machine.TimeoutWatchdog;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs one case in a JVM of its own. So a case that hangs can be killed with its servers, and a
/// replay starts from the same state as the run that failed.
final class CaseProcess {
  /// Begins the line of each failure in the log.
  private static final String FAILED = "== FAILED ";

  private static final int FAILURE_LINES = 8;
  private static final List<String> JAVA_OPTIONS =
      List.of(
          "-ea",
          "-XX:+UseSerialGC",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED");

  private CaseProcess() {}

  /// Runs the case, and describes its failure.
  ///
  /// @param properties options of the form `-Dname=value`
  /// @param log receives the output, and a thread dump if the case exceeds the limit
  static Optional<String> run(TestCase one, List<String> properties, Duration limit, Path log) {
    List<String> command = new ArrayList<>(List.of(jdkTool("java")));
    command.addAll(JAVA_OPTIONS);
    command.addAll(properties);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(CaseProcess.class.getName(), one.uniqueId()));
    try {
      Files.deleteIfExists(log);
      Process process = start(command, log);
      try {
        if (!process.waitFor(limit)) {
          Process dump = start(List.of(jdkTool("jcmd"), "" + process.pid(), "Thread.print"), log);
          boolean _ = dump.waitFor(Duration.ofSeconds(30));
          dump.destroyForcibly();
          return Optional.of("killed after " + limit.toMinutes() + " min\nlog: " + log);
        }
        return process.exitValue() == 0
            ? Optional.empty()
            : Optional.of(firstFailure(log, process.exitValue()) + "\nlog: " + log);
      } finally {
        killDescendants(process.toHandle());
        process.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + one.name(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  static void killDescendants(ProcessHandle process) {
    process.descendants().toList().forEach(ProcessHandle::destroyForcibly);
  }

  private static Process start(List<String> command, Path log) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  private static String jdkTool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private static String firstFailure(Path log, int status) throws IOException {
    String excerpt =
        new String(Files.readAllBytes(log), UTF_8)
            .lines()
            .dropWhile(line -> !line.startsWith(FAILED))
            .limit(FAILURE_LINES)
            .map("%.300s"::formatted)
            .collect(joining("\n"));
    return excerpt.isEmpty() ? "exit status " + status : excerpt;
  }

  /// Runs the case with this unique ID. Exits with 0 only if a test ran and nothing failed.
  public static void main(String[] arguments) {
    var summary = new SummaryGeneratingListener();
    try {
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectUniqueId(arguments[0]))
                  .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                  .configurationParameter(
                      "junit.jupiter.extensions.autodetection.include",
                      TimeoutWatchdog.class.getName())
                  .build(),
              summary,
              new Progress());
    } finally {
      killDescendants(ProcessHandle.current());
    }
    boolean passed =
        summary.getSummary().getTestsSucceededCount() > 0
            && summary.getSummary().getTotalFailureCount() == 0;
    System.exit(passed ? 0 : 1);
  }

  /// Logs the result of each test, of which a factory or a seeded test has many.
  private static final class Progress implements TestExecutionListener {
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getThrowable().isPresent()) {
        System.out.println(FAILED + test.getDisplayName());
        result.getThrowable().get().printStackTrace(System.out);
      } else if (test.isTest()) {
        System.out.println("== passed " + test.getDisplayName());
      }
    }
  }
}
