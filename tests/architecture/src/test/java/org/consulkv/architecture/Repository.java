package org.consulkv.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The source tree of this build.
final class Repository {
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final List<Path> PROJECTS = findProjects();

  /// The directories of all modules with compiled classes.
  static List<Path> modules() {
    return projects().filter(folder -> Files.isDirectory(classes(folder))).toList();
  }

  /// The directory of the module with this name, such as `core/state` for `state`.
  static Path module(String name) {
    return projects()
        .filter(folder -> folder.endsWith(name) && !folder.equals(ROOT))
        .findAny()
        .orElseThrow();
  }

  static Path classes(Path module) {
    return module.resolve("target/classes");
  }

  /// All Java sources, including tests and this module.
  static List<Path> sources() {
    return projects().flatMap(module -> sources(module).stream()).toList();
  }

  static List<Path> sources(Path module) {
    Path folder = module.resolve("src");
    return Files.isDirectory(folder) ? filesUnder(folder, ".java").sorted().toList() : List.of();
  }

  /// The files to analyse: all, or those that the file `-Dchanged.files` lists.
  static List<Path> selected(List<Path> files) {
    String list = System.getProperty("changed.files");
    if (list == null) {
      return files;
    }
    try (Stream<String> lines = Files.lines(Path.of(list))) {
      return lines.map(ROOT::resolve).distinct().filter(files::contains).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The same path under `src/main`, for one under `src/test`; any other path is unchanged.
  static Path mainCounterpart(Path path) {
    return Path.of(path.toString().replace("/src/test/", "/src/main/"));
  }

  /// The Maven projects of the build, to which the examples for users do not belong.
  static Stream<Path> projects() {
    return PROJECTS.stream();
  }

  private static List<Path> findProjects() {
    try (Stream<Path> folders = Files.walk(ROOT, 2)) {
      return folders
          .filter(folder -> Files.exists(folder.resolve("pom.xml")))
          .filter(folder -> !folder.startsWith(ROOT.resolve("examples")))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Stream<Path> filesUnder(Path folder, String ending) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Repository() {}
}
