package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;

/// A network namespace with free default ports, and terminals in which a test types as a person
/// does: one command at a time, after the output of the one before has appeared. The working
/// directory has `./consul`, which is also on the `PATH`.
///
/// Threading: confined to the thread of the test.
final class DemoMachine implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final String DONE = "-- exit status ";

  private static final Pattern VARYING =
      Pattern.compile(
          "…|^\\d\\d:\\d\\d:\\d\\d|(?<=server-)\\d|^\\d+(?= (put|delete) )"
              + "|\\d+(?= ms| of \\d+ failed| failed|s ago)");

  /// These commands are repeated until they match, because a check may be a second behind. A job in
  /// the background is not.
  private static final Pattern READS_HEALTH =
      Pattern.compile("(?s)(^dig |consul health | -passing )(?!.*&$)");

  private final Path folder;
  private final Process namespace;
  private final List<Process> shells = new ArrayList<>();

  DemoMachine(Path folder) throws IOException {
    this.folder = folder;
    Files.createDirectory(folder.resolve("tmp"));
    Files.createSymbolicLink(
        folder.resolve("consul"), Path.of(System.getProperty("consul.dist"), "bin", "consul"));
    namespace =
        new ProcessBuilder(
                "unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat")
            .redirectErrorStream(true)
            .start();
    assertThat(namespace.inputReader().readLine())
        .as("a namespace, which needs root")
        .isEqualTo("up");
  }

  /// Opens a shell that is the leader of its own process group, as in a terminal.
  Shell open() throws IOException {
    Path output = Files.createFile(folder.resolve("terminal-" + shells.size()));
    var builder =
        new ProcessBuilder("nsenter", "-t", "" + namespace.pid(), "--net", "setsid", "bash");
    Map<String, String> environment = builder.directory(folder.toFile()).environment();
    environment.clear();
    environment.put("PATH", folder + ":" + System.getenv("PATH"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("TMPDIR", folder.resolve("tmp").toString());
    shells.add(builder.redirectErrorStream(true).redirectOutput(output.toFile()).start());
    var shell = new Shell(shells.getLast(), output);
    String _ = shell.run("trap : INT");
    return shell;
  }

  /// The names in the temporary directory of the terminals.
  List<Path> temporaryFiles() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("tmp"))) {
      return files.map(Path::getFileName).toList();
    }
  }

  /// The processes in the namespace, other than the terminals.
  List<ProcessHandle> programs() {
    String own = namespaceOf(namespace.toHandle());
    return ProcessHandle.allProcesses()
        .filter(it -> namespaceOf(it).equals(own) && it.pid() != namespace.pid())
        .filter(it -> shells.stream().noneMatch(shell -> shell.pid() == it.pid()))
        .toList();
  }

  private static String namespaceOf(ProcessHandle process) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/ns/net")).toString();
    } catch (IOException _) {
      return ""; // it has exited
    }
  }

  @Override
  public void close() {
    programs().forEach(ProcessHandle::destroyForcibly);
    shells.forEach(Process::destroyForcibly);
    namespace.destroyForcibly();
  }

  /// A terminal.
  ///
  /// Threading: confined to the thread of the test.
  static final class Shell {
    private final Process process;
    private final Path output;
    private int start;

    private Shell(Process process, Path output) {
      this.process = process;
      this.output = output;
    }

    /// Starts a command without waiting for it.
    void type(String command) throws IOException {
      start = Files.readString(output).length();
      String line = "{ %s\n} </dev/null; printf '\\n%%s\\n' \"%s$?\"\n".formatted(command, DONE);
      process.getOutputStream().write(line.getBytes(UTF_8));
      process.getOutputStream().flush();
    }

    /// Returns the output of a command, followed by `-- exit status N`.
    String run(String command) throws IOException {
      type(command);
      return awaitEnd();
    }

    String awaitEnd() {
      return await(text -> text.contains(DONE), "the end of the command");
    }

    /// Fails at once if the command ends without printing the text.
    String awaitOutput(String expected) {
      String text = await(it -> it.contains(expected) || it.contains(DONE), expected);
      assertThat(text).contains(expected);
      return text;
    }

    /// Sends SIGINT to all processes of the terminal, as Ctrl+C does.
    void interrupt() throws Exception {
      Process kill = new ProcessBuilder("bash", "-c", "kill -INT -- -" + process.pid()).start();
      assertThat(kill.waitFor(60, SECONDS) && kill.exitValue() == 0).isTrue();
    }

    /// Runs the commands of `console` blocks, and compares what each prints with the lines after
    /// it. `…` stands for any text, and alone in a line for one or more lines. A measured number, a
    /// time, an index or a server stands for any other. The order is free, because a job in the
    /// background may print first.
    void follow(String page) throws IOException {
      String transcript = ShellExamples.blocks(page, "console");
      assertThat(transcript).startsWith("$ ");
      for (String step : transcript.substring(2).split("\n\\$ ", -1)) {
        String[] commandAndOutput = (step + "\n").split("\n(?!> )", 2);
        String command = commandAndOutput[0].replace("\n> ", "\n");
        List<String> expected = linesOf(commandAndOutput[1]);
        long startNanos = System.nanoTime();
        String printed;
        do {
          type(command);
          printed = awaitEnd();
        } while (READS_HEALTH.matcher(command).find()
            && !matches(printed, expected)
            && System.nanoTime() - startNanos < LIMIT.toNanos());
        if (!READS_HEALTH.matcher(command).find()) {
          printed = await(text -> linesOf(text).size() >= expected.size(), step);
        }
        assertThat(matches(printed, expected)).as("%s%nbut got:%n%s", step, printed).isTrue();
      }
    }

    private static boolean matches(String text, List<String> expected) {
      List<String> printed = linesOf(text);
      return (printed.size() == expected.size() || expected.contains("…"))
          && expected.stream().allMatch(line -> printed.stream().anyMatch(pattern(line)));
    }

    private static Predicate<String> pattern(String line) {
      String regex =
          VARYING
              .splitAsStream(line + " ")
              .map(part -> Pattern.quote(part).replaceAll(" +", "\\\\E +\\\\Q"))
              .collect(Collectors.joining(".*"));
      return printed -> (printed + " ").matches(regex);
    }

    private static List<String> linesOf(String text) {
      return text.lines().filter(line -> !line.isEmpty() && !line.startsWith(DONE)).toList();
    }

    private String await(Predicate<String> condition, String what) {
      Await.until(LIMIT, () -> condition.test(text()), () -> what + "\nbut got:\n" + text());
      return text();
    }

    private String text() {
      try {
        return Files.readString(output).substring(start);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
