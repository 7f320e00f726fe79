package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compiles the examples in the doc comments, and generates the Javadoc. An example is a fenced
/// block of Java: the body of a method that has a `ConsulClient consul`.
class JavadocTest {
  private static final Path SOURCES = Path.of("src/main/java");
  private static final Path PACKAGE = SOURCES.resolve("org/consulkv/client");
  private static final Pattern EXAMPLE = Pattern.compile("(?s)/// ```java\n(.*?)/// ```");

  private static final List<String> MAIN_TYPES =
      List.of(
          "ConfigBinding",
          "ConfigSource",
          "ConsulClient",
          "ConsulException",
          "EphemeralKeys",
          "FencedLock",
          "Kv",
          "KvBinding",
          "KvHistory",
          "KvOperation",
          "KvPrefixes",
          "LoadBalancer",
          "Locks",
          "PassingKeys",
          "Registration",
          "ServiceIdentity",
          "ServiceInstance",
          "Services",
          "Watch");

  @Test
  void eachMainTypeHasAnExample() throws IOException {
    for (String type : MAIN_TYPES) {
      assertThat(examples(PACKAGE.resolve(type + ".java"))).as(type).isNotEmpty();
    }
  }

  @Test
  void allExamplesCompile(@TempDir Path directory) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none"));
    try (Stream<Path> files = Files.list(PACKAGE)) {
      for (Path file : files.toList()) {
        String type = file.getFileName().toString().replaceAll("\\.java|-", "");
        List<String> examples = examples(file);
        for (int i = 0; i < examples.size(); i++) {
          String name = type + "Example" + i;
          Path source = directory.resolve(name + ".java");
          Files.writeString(source, asClass(name, examples.get(i)));
          arguments.add(source.toString());
        }
      }
    }
    run("javac", directory, arguments);
  }

  @Test
  @IntegrationTier
  void generatesWithoutWarnings(@TempDir Path directory) throws IOException {
    run(
        "javadoc",
        directory,
        List.of(
            "-Xdoclint:all,-missing",
            "-quiet",
            "-sourcepath",
            SOURCES.toString(),
            "org.consulkv.client"));
    assertThat(Files.readString(directory.resolve("org/consulkv/client/Kv.html")))
        .contains("language-java", "ConsulException.html");
  }

  private static String asClass(String name, String example) {
    return """
    import java.net.*;
    import java.net.http.*;
    import java.nio.file.*;
    import java.time.*;
    import java.util.*;
    import java.util.concurrent.*;
    import javax.net.ssl.*;
    import org.consulkv.client.*;

    class %s {
      void example(ConsulClient consul) throws Exception {
    %s  }
    }
    """
        .formatted(name, example);
  }

  private static List<String> examples(Path source) throws IOException {
    return EXAMPLE
        .matcher(Files.readString(source))
        .results()
        .map(block -> block.group(1).replaceAll("(?m)^ */// ?", ""))
        .toList();
  }

  private static void run(String tool, Path output, List<String> arguments) {
    String classPath = System.getProperty("java.class.path");
    List<String> all =
        new ArrayList<>(
            List.of("--release", "25", "-Werror", "-cp", classPath, "-d", output.toString()));
    all.addAll(arguments);
    StringWriter messages = new StringWriter();
    PrintWriter out = new PrintWriter(messages, true);
    int status =
        ToolProvider.findFirst(tool).orElseThrow().run(out, out, all.toArray(String[]::new));
    assertThat(status).as("%s", messages).isZero();
  }
}
