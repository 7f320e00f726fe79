package org.consulkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds a JDK that can run the agent.
final class JdkLocator {
  private static final String VARIABLE = "CONSUL_JAVA_HOME";
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");

  /// The home of Java in an installation: on Linux, on macOS, and from Homebrew.
  private static final List<String> LAYOUTS =
      List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home");

  private JdkLocator() {}

  static Path find() throws IOException {
    String home = System.getProperty("user.home");
    return find(
        System.getenv(),
        Stream.of(
                "/usr/lib/jvm",
                "/usr/java",
                "/opt/java",
                "/Library/Java/JavaVirtualMachines",
                "/opt/homebrew/opt",
                "/usr/local/opt",
                home + "/Library/Java/JavaVirtualMachines",
                home + "/.sdkman/candidates/java",
                home + "/.jdks",
                home + "/.gradle/jdks")
            .map(Path::of)
            .toList());
  }

  /// @param parents directories that contain JDKs
  static Path find(Map<String, String> environment, List<Path> parents) throws IOException {
    String chosen = environment.getOrDefault(VARIABLE, "");
    if (!chosen.isEmpty()) {
      if (!isSuitable(Path.of(chosen))) {
        throw new IllegalStateException(
            VARIABLE + " is not a JDK " + AgentLauncher.AGENT_JAVA + " or later: " + chosen);
      }
      return Path.of(chosen);
    }
    List<Path> candidates = new ArrayList<>();
    // Build servers set variables such as JAVA_HOME_25_X64.
    new TreeMap<>(environment)
        .forEach((name, value) -> {
          if (name.startsWith("JAVA_HOME") && !value.isEmpty()) {
            candidates.add(Path.of(value));
          }
        });
    for (Path parent : parents) {
      if (Files.isDirectory(parent) && Files.isReadable(parent)) {
        try (Stream<Path> jdks = Files.list(parent)) {
          jdks.sorted().forEach(jdk -> LAYOUTS.forEach(home -> candidates.add(jdk.resolve(home))));
        }
      }
    }
    for (Path candidate : candidates) {
      if (isSuitable(candidate)) {
        return candidate;
      }
    }
    throw new IllegalStateException(
        "the agent needs JDK "
            + AgentLauncher.AGENT_JAVA
            + " or later: install one, and set "
            + VARIABLE
            + " to its directory");
  }

  private static boolean isSuitable(Path jdk) throws IOException {
    Path release = jdk.resolve("release");
    Matcher version =
        VERSION.matcher(
            Files.isReadable(release) ? new String(Files.readAllBytes(release), UTF_8) : "");
    return version.find() && Integer.parseInt(version.group(1)) >= AgentLauncher.AGENT_JAVA;
  }
}
