package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;

/// Runs the `console` blocks of a guide in a shell, and compares the output with the page.
///
/// A script is faster than a reader. Where it must wait, as for the first result of a check, the
/// page has the invisible comment `<!-- wait until: COMMAND -->` between two blocks. The script
/// repeats that command until it succeeds.
final class ShellExamples {
  private static final String CONSUL =
      "#!/bin/sh\nexec \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData "
          + "--enable-native-access=ALL-UNNAMED "
          + Main.class.getName()
          + " \"$@\"\n";

  /// A code block whose first line is a comment with the name of its file.
  private static final Pattern SOURCE_FILE =
      Pattern.compile("(?s)```\\w+\n((?:#|//) (\\w+\\.\\w+)\n.*?)```");

  private static final Pattern WAIT = Pattern.compile("(?m)^<!-- wait until: (.*) -->$");

  private ShellExamples() {}

  /// Uses a server with the configuration in the `hcl` blocks of the guide.
  ///
  /// @param continuation further examples, whose configuration is ignored
  /// @param programs executables that are not on the `PATH`
  static void verify(String guide, String continuation, Path folder, Path... programs)
      throws Exception {
    Path shell = Files.createDirectory(folder.resolve("shell"));
    for (Path program : programs) {
      Files.createSymbolicLink(shell.resolve(program.getFileName()), program);
    }
    saveSourceFiles(guide, shell);
    String page = withWaits(withFreePorts(guide + continuation));
    var script = new StringBuilder();
    List<String> expected = new ArrayList<>();
    for (String line : blocks(page, "console").lines().toList()) {
      if (line.startsWith("$ ") || line.startsWith("> ")) {
        // The output of curl does not end with a line break.
        script.append(line.startsWith("$") ? "echo\n" : "").append(line.substring(2)).append('\n');
      } else if (!line.isEmpty()) {
        expected.add(Pattern.quote(line).replace("…", "\\E.*\\Q"));
      }
    }
    String server =
        "server = true bootstrap = true bind_addr = \"127.0.0.1\" data_dir = \"%s\"\n"
            .formatted(folder.resolve("data"));
    String settings = withFreePorts(blocks(guide, "hcl"));
    try (TestAgent agent = new TestAgent(false, server + settings)) {
      Await.until(
          Duration.ofSeconds(60),
          () ->
              (!settings.contains("kv_history") || agent.get("/v1/kv-history/a").startsWith("404"))
                  && agent.get("/v1/health/node/node1").contains("passing"),
          () -> "the server is ready");
      assertThat(expected).isNotEmpty();
      assertThat(run(withPortsOf(agent, script.toString()), agent, shell))
          .zipSatisfy(expected, (line, pattern) -> assertThat(line).matches(pattern));
    }
  }

  /// Saves the code blocks that name a file.
  static void saveSourceFiles(String guide, Path folder) throws IOException {
    Matcher source = SOURCE_FILE.matcher(guide);
    while (source.find()) {
      Files.writeString(folder.resolve(source.group(2)), source.group(1));
    }
  }

  private static String withWaits(String page) {
    return WAIT.matcher(page)
        .replaceAll("```console\n\\$ until { $1; } >/dev/null 2>&1; do sleep 0.2; done\n```");
  }

  private static String withPortsOf(TestAgent agent, String script) {
    return script
        .replace("-p 8600", "-p " + agent.dnsPort)
        .replace("localhost:8500", "localhost:" + agent.port);
  }

  /// Replaces the ports on which the examples start servers.
  private static String withFreePorts(String page) {
    Map<String, String> ports = new HashMap<>();
    return Pattern.compile("\\b808[0-9]\\b")
        .matcher(page)
        .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> "" + FreePort.next()));
  }

  private static List<String> run(String script, TestAgent agent, Path folder)
      throws IOException, InterruptedException {
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("consul"), CONSUL),
        PosixFilePermissions.fromString("rwx------"));
    Path output = folder.resolve("output");
    var builder = new ProcessBuilder("bash", "-c", script).directory(folder.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(List.of("PATH"));
    environment.merge("PATH", folder.toString(), (rest, first) -> first + ":" + rest);
    environment.put("GOCACHE", folder.resolve("go-cache").toString());
    environment.put("TMPDIR", folder.toString());
    environment.put("CONSUL_HTTP_ADDR", "127.0.0.1:" + agent.port);
    environment.put("JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("CLASSPATH", absoluteClassPath());
    Process shell = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      boolean ended = shell.waitFor(Duration.ofSeconds(170));
      assertThat(ended)
          .as("the examples end; their output:%n%s", Files.readString(output))
          .isTrue();
      return Files.readAllLines(output).stream().filter(line -> !line.isEmpty()).toList();
    } finally {
      if (shell.isAlive()) {
        List<ProcessHandle> children = shell.descendants().toList();
        shell.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        stopDaemons(folder);
      }
    }
  }

  private static String absoluteClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(":", -1))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(":"));
  }

  private static void stopDaemons(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".pid")).toList()) {
        for (String pid : Files.readAllLines(file)) {
          ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
        }
      }
    }
  }

  static String blocks(String page, String language) {
    Matcher blocks = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(page);
    return blocks.results().map(block -> block.group(1)).collect(Collectors.joining());
  }

  /// Returns the text from a heading up to the next heading of any level.
  static String section(String page, String heading) {
    Matcher section =
        Pattern.compile("(?ms)^##+ \\Q" + heading + "\\E$.*?(?=^##|\\z)").matcher(page);
    assertThat(section.find()).as("the page has the heading %s", heading).isTrue();
    return section.group();
  }

  /// Tests run in the directory of the module or in that of the project.
  static String page(String section, String name) throws IOException {
    Path page = Path.of("docs", section, name);
    return Files.readString(Files.exists(page) ? page : Path.of("..").resolve(page));
  }
}
