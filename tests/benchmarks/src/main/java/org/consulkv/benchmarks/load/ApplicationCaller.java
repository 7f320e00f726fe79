package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The JVM of a `TimedCaller` of `tests/applications`.
///
/// Threading: confined to one thread.
///
/// @param name `client`, `before`, `socket`, `curator` or `jetcd`
/// @param suffix names the executable of its servers, if there are several
record ApplicationCaller(String name, String suffix, Process process) implements AutoCloseable {
  private static final String ANSWER = "timed ";

  static ApplicationCaller start(String name, String suffix, ServerProcess server)
      throws IOException {
    Security security = server.security();
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-Dslf4j.internal.verbosity=WARN"));
    Stream.of(System.getenv().getOrDefault("CALLER_OPTS", "").replace("{}", name).split(" ", -1))
        .filter(option -> !option.isEmpty())
        .forEach(command::add);
    command.addAll(
        List.of(
            "-cp",
            classPath(name),
            "org.consulkv.applications.timed.TimedCaller",
            library(name),
            server.endpoint().url(),
            security.hasTls() ? security.certificates().authority().toString() : "",
            String.valueOf(security.secret()),
            System.getProperty("threads", "platform")));
    return new ApplicationCaller(
        name,
        suffix,
        Programs.builder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
  }

  private static String library(String name) {
    return name.equals("before") ? "client" : name;
  }

  /// A property with the caller's name replaces its libraries.
  private static String classPath(String name) throws IOException {
    Path built = Path.of(System.getProperty("applications", "tests/applications/target/classpath"));
    String libraries = System.getProperty(name);
    return built.resolveSibling("classes")
        + File.pathSeparator
        + (libraries != null
            ? libraries
            : Files.readString(built.resolveSibling("classpath-peers")).strip());
  }

  boolean can(ApplicationTask task) {
    return task.suits(library(name));
  }

  String label() {
    return name + suffix;
  }

  /// Returns a number for each [ApplicationTask.Figure].
  List<Double> measure(ApplicationTask task, Duration length, int pause) throws IOException {
    String order =
        task.task()
            + " "
            + task.threads()
            + " "
            + task.bytes()
            + " "
            + length.toMillis()
            + " "
            + Math.max(pause, task.pause());
    process.outputWriter(UTF_8).append(order).append('\n').flush();
    while (true) {
      String line = process.inputReader(UTF_8).readLine();
      if (line == null) {
        throw new IOException(label() + " ended during " + task.name());
      }
      if (line.startsWith(ANSWER)) {
        return Stream.of(line.split(" ", -1)).skip(1).map(Double::valueOf).toList();
      }
      System.err.println(line); // of a profiler
    }
  }

  /// Lets the JVM end by itself, so that a profiler writes its file.
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }
}
