package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples of `docs/guides/kv.md` in a shell, against a server with the configuration of
/// that page.
@Timeout(180)
@ProcessTier
class KvDocumentationTest {
  private static final String CONSUL =
      "consul() { \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData "
          + Main.class.getName()
          + " \"$@\"; }\n";

  @Test
  void examplesPrintWhatThePageSays(@TempDir Path folder) throws IOException {
    String page = Files.readString(findPage());
    var script = new StringBuilder(CONSUL);
    List<String> expected = new ArrayList<>();
    for (String line : blocks(page, "console").lines().toList()) {
      if (line.startsWith("$ ") || line.startsWith("> ")) {
        // The output of curl does not end with a line break.
        script.append(line.startsWith("$") ? "echo\n" : "").append(line.substring(2)).append('\n');
      } else {
        expected.add(Pattern.quote(line).replace("…", "\\E.*\\Q"));
      }
    }
    String server =
        "server = true bootstrap = true bind_addr = \"127.0.0.1\" data_dir = \"%s\"\n"
            .formatted(folder);
    try (TestAgent agent = new TestAgent(false, server + blocks(page, "hcl"))) {
      Await.until(
          Duration.ofSeconds(60),
          () ->
              agent.get("/v1/kv-history/a").startsWith("404")
                  && agent.get("/v1/health/node/node1").contains("passing"),
          () -> "the server is ready");
      assertThat(expected).isNotEmpty();
      assertThat(run(script.toString(), agent))
          .zipSatisfy(expected, (line, pattern) -> assertThat(line).matches(pattern));
    }
  }

  private static List<String> run(String script, TestAgent agent) throws IOException {
    var shell = new ProcessBuilder("bash", "-c", script).redirectErrorStream(true);
    Map<String, String> environment = shell.environment();
    environment.keySet().retainAll(List.of("PATH"));
    environment.put("CONSUL_HTTP_ADDR", "127.0.0.1:" + agent.port);
    environment.put("JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("CLASSPATH", System.getProperty("java.class.path"));
    try (BufferedReader output = shell.start().inputReader(UTF_8)) {
      return output.lines().filter(line -> !line.isEmpty()).toList();
    }
  }

  private static String blocks(String page, String language) {
    Matcher blocks = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(page);
    return blocks.results().map(block -> block.group(1)).collect(Collectors.joining());
  }

  /// Tests run in the directory of the module or in that of the project.
  private static Path findPage() {
    Path page = Path.of("docs", "guides", "kv.md");
    return Files.exists(page) ? page : Path.of("..").resolve(page);
  }
}
