package org.consulkv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `tests/frameworks` and `examples/check` run the other examples of the page.
@ProcessTier
class EmbeddedExampleTest {
  @Test
  void theDependencyOfTheDocumentationIsThisModule() throws Exception {
    Matcher dependency =
        Pattern.compile("<dependency>\\s*(\\S+)\\s*(\\S+)\\s*(\\S+)")
            .matcher(Files.readString(Path.of("../../docs/guides/jvm.md")));
    assertThat(dependency.find()).isTrue();
    String pom = Files.readString(Path.of("pom.xml"));
    assertThat(pom.substring(0, pom.indexOf("<name>")))
        .contains(dependency.group(1), dependency.group(2), dependency.group(3));
  }

  @Test
  void theExampleOfTheDocumentationRuns(@TempDir Path directory) throws Exception {
    Matcher example =
        Pattern.compile("```java\n([^`]*public class Demo[^`]*)```")
            .matcher(Files.readString(Path.of("../../docs/guides/jvm.md")));
    assertThat(example.find()).isTrue();
    Path source = Files.writeString(directory.resolve("Demo.java"), example.group(1));
    assertThat(
            ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                    System.out,
                    System.err,
                    "-d",
                    directory.toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    source.toString()))
        .isZero();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      loader
          .loadClass("example.Demo")
          .getMethod("main", String[].class)
          .invoke(null, (Object) new String[] {directory.resolve("data").toString()});
    }
    assertThat(directory.resolve("data/raft")).isNotEmptyDirectory();
  }
}
