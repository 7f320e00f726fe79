package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs every line of the shell examples in `docs/guides/migration.md`, in the order of the page.
@ProcessTier
class MigrationGuideTest {
  private static final Path GUIDE = Path.of("../docs/guides/migration.md");
  private static final String TOKEN = "management";

  @TempDir private Path folder = Path.of("");

  /// The lines of the report that the page shows.
  static List<String> sampleReport() throws IOException {
    return blockLines("\n\n```\n", Files.readString(GUIDE));
  }

  @Test
  void everyCommandSucceedsAndEachWayCopiesTheKeys() throws IOException {
    Files.writeString(folder.resolve("shop.hcl"), "key_prefix \"shop/\" { policy = \"write\" }");
    Files.writeString(
        Files.createDirectory(folder.resolve("consul.d")).resolve("agent.hcl"),
        "data_dir = \"data\"\nbind_addr = \"127.0.0.1\"");
    String key = "/v1/kv/shop/section?raw&token=" + TOKEN;
    List<String> sections =
        Stream.of(Files.readString(GUIDE).split("\n## ", -1))
            .filter(section -> section.contains("```sh"))
            .toList();
    assertThat(sections).isNotEmpty();

    try (TestAgent old = MigrationTest.secured("old-1", TOKEN);
        TestAgent next = MigrationTest.secured("new-1", TOKEN)) {
      for (String section : sections) {
        String title = section.lines().findFirst().orElseThrow();
        (title.equals("Roll back to Consul") ? next : old).put(key, title);

        for (String line : blockLines("```sh\n", section)) {
          // The page says to add this flag after an earlier run, which the line before has made.
          String flags = line.endsWith(" -switch") ? " -overwrite" : "";
          if (line.startsWith("consul migrate follow")
              && flags.isEmpty()) { // needs a cluster without keys
            next.answer("DELETE", key, "");
          }
          run(
              line.replace("old:8500", "127.0.0.1:" + old.port)
                      .replace("new:8500", "127.0.0.1:" + next.port)
                  + flags);
        }

        if (!title.equals("Prepare a separate cluster")) {
          assertThat(List.of(old.get(key), next.get(key))).containsOnly("200 " + title);
        }
      }
    }
  }

  private static List<String> blockLines(String opening, String text) {
    return Pattern.compile(opening + "([^`]*)```")
        .matcher(text)
        .results()
        .flatMap(block -> block.group(1).strip().lines())
        .map(String::strip)
        .toList();
  }

  /// Runs `diff`, or `consul` with an optional `> file`. The operator's input is `switch`.
  private void run(String line) throws IOException {
    String[] parts = line.split(" > ", 2);
    List<String> words = Stream.of(parts[0].split(" ", -1)).map(this::resolveFile).toList();
    if (words.getFirst().equals("diff")) {
      assertThat(Path.of(words.get(1)))
          .isNotEmptyFile()
          .hasSameBinaryContentAs(Path.of(words.get(2)));
      return;
    }
    assertThat(words.getFirst()).isEqualTo("consul");
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int status =
        Main.cli()
            .run(
                words.subList(1, words.size()),
                new Terminal(
                    Map.of("CONSUL_HTTP_TOKEN", TOKEN, "CONSUL_FROM_TOKEN", TOKEN),
                    new ByteArrayInputStream("switch\n".getBytes(UTF_8)),
                    out,
                    err));
    assertThat(status).as("%s%n%s%s", line, out.toString(UTF_8), err.toString(UTF_8)).isZero();
    if (parts.length == 2) {
      Files.write(folder.resolve(parts[1]), out.toByteArray());
    }
  }

  private String resolveFile(String word) {
    return word.replaceFirst("[a-z]+\\.[a-z]+$", Matcher.quoteReplacement(folder + "/") + "$0");
  }
}
