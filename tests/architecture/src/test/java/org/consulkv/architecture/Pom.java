package org.consulkv.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The `pom.xml` of a module of this build.
record Pom(String artifactId, String text) {
  private static final Pattern NAME = Pattern.compile("(?m)^  <artifactId>(.*)</artifactId>");
  private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");
  private static final Map<Path, Pom> READ = new ConcurrentHashMap<>();

  static Pom of(Path module) {
    return READ.computeIfAbsent(module, Pom::read);
  }

  private static Pom read(Path module) {
    try {
      String text = Files.readString(module.resolve("pom.xml"));
      return new Pom(NAME.matcher(text).results().findFirst().orElseThrow().group(1), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The directories of the modules that it depends on directly, in any scope or profile.
  List<Path> dependencies() {
    return modulesIn(dependency -> true);
  }

  /// The directories of the modules that its main code depends on directly.
  List<Path> mainDependencies() {
    return modulesIn(dependency -> !dependency.contains("<scope>test</scope>"));
  }

  /// The directories of the modules whose test fixtures it uses.
  List<Path> testJars() {
    return modulesIn(dependency -> dependency.contains("<type>test-jar</type>"));
  }

  private List<Path> modulesIn(Predicate<String> selected) {
    List<String> declared =
        DEPENDENCY.matcher(text).results().map(MatchResult::group).filter(selected).toList();
    return Repository.projects()
        .filter(module -> {
          String name = "<artifactId>" + of(module).artifactId() + "</artifactId>";
          return declared.stream().anyMatch(dependency -> dependency.contains(name));
        })
        .toList();
  }
}
