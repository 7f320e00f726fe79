package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentationTest {
  /// Pages of the internals that are beside the code that they describe.
  private static final List<String> PAGES_BESIDE_CODE =
      List.of(
          "core/consensus/ratis-defects.md",
          "tests/benchmarks/README.md",
          "tests/conformance/ledger.md");

  private static final Pattern LINK =
      Pattern.compile("\\]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern CLASS = Pattern.compile("`((?:[a-z]+\\.)+[A-Z][A-Za-z]+)`");

  /// A package. The names of most other modules also begin keys, calls or file names.
  private static final Pattern PACKAGE =
      Pattern.compile("`((?:http|server|cli|interop|protocol)(?:\\.[a-z]+)+)`");

  /// A path in the repository. `agent/` and `app/` also begin names of scenarios and keys.
  private static final Pattern PATH =
      Pattern.compile(
          "(?<![\\w/.-])(?:core|api|extensions|sdk|tools|tests|docs|examples|app/src|\\.ci)/[\\w./-]*[\\w/](?![\\w./-]*[*<])");

  /// The modules that a Maven command selects.
  private static final Pattern MODULES = Pattern.compile(" -pl ([a-z][a-z/,-]*)");

  /// The text of a log message after "logs", "logged as" or "the warning".
  private static final Pattern LOG_MESSAGE =
      Pattern.compile("\\b(?:logs?|logged as|the warning) `(\\w+ [^`]+)`");

  @Test
  void everyLinkLeadsToAFileAndItsHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      Matcher link = LINK.matcher(Files.readString(page, UTF_8));
      while (link.find()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(target)
            || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
          broken.add(Repository.ROOT.relativize(page) + ": " + link.group());
        }
      }
    }

    assertThat(broken).isEmpty();
  }

  @Test
  void everyClassNamedInTheInternalsExists() throws IOException {
    String sources = Repository.sources().toString();
    List<String> missing = new ArrayList<>();
    for (Path page : internals()) {
      CLASS
          .matcher(Files.readString(page, UTF_8))
          .results()
          .map(name -> name.group(1))
          .filter(name ->
              sources.contains("/org/consulkv/" + name.substring(0, name.indexOf('.')) + "/"))
          .filter(name -> !sources.contains("/" + name.replace('.', '/') + ".java"))
          .forEach(name -> missing.add(page.getFileName() + ": " + name));
    }
    assertThat(missing).as("classes that a page names and that do not exist").isEmpty();
  }

  @Test
  void everyPackageNamedInTheInternalsExists() throws IOException {
    String sources = Repository.sources().toString();
    List<String> missing = new ArrayList<>();
    for (Path page : internals()) {
      PACKAGE
          .matcher(Files.readString(page, UTF_8))
          .results()
          .map(name -> name.group(1))
          .filter(name -> !sources.contains("/org/consulkv/" + name.replace('.', '/') + "/"))
          .forEach(name -> missing.add(page.getFileName() + ": " + name));
    }
    assertThat(missing).as("packages that a page names and that do not exist").isEmpty();
  }

  @Test
  void everyPathAndModuleThatAPageNamesExists() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page, UTF_8);
      Stream.concat(
              PATH.matcher(text).results().map(MatchResult::group),
              MODULES.matcher(text).results().flatMap(list -> Stream.of(list.group(1).split(","))))
          .filter(path -> !path.contains("/target") && !Files.exists(Repository.ROOT.resolve(path)))
          .forEach(path -> missing.add(Repository.ROOT.relativize(page) + ": " + path));
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void everyLogMessageThatAGuideOrItsReferenceQuotesExists() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path guide :
        Repository.filesUnder(Repository.ROOT.resolve("docs/guides"), ".md").toList()) {
      Path reference = Repository.ROOT.resolve("docs/reference").resolve(guide.getFileName());
      String details = Files.exists(reference) ? Files.readString(reference, UTF_8) : "";
      String text = (Files.readString(guide, UTF_8) + details).replaceAll("\\s+", " ");
      LOG_MESSAGE.matcher(text).results().forEach(message -> missing.add(message.group(1)));
    }
    assertThat(missing).isNotEmpty();

    for (Path source : Repository.sources()) {
      if (source.toString().contains("/src/main/")) {
        missing.removeIf(Files.readString(source, UTF_8).replaceAll("\"\\s+\\+ \"", "")::contains);
      }
    }

    assertThat(missing).as("log messages that a guide quotes and no source has").isEmpty();
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = pagesBesideCodeAndUnder("docs", "examples");
    try (Stream<Path> files = Files.list(Repository.ROOT)) {
      files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    return pages;
  }

  private static List<Path> internals() {
    return pagesBesideCodeAndUnder("docs/internals");
  }

  private static List<Path> pagesBesideCodeAndUnder(String... folders) {
    List<Path> pages = new ArrayList<>();
    for (String page : PAGES_BESIDE_CODE) {
      pages.add(Repository.ROOT.resolve(page));
    }
    for (String folder : folders) {
      Repository.filesUnder(Repository.ROOT.resolve(folder), ".md").forEach(pages::add);
    }
    return pages;
  }

  /// The names that GitHub gives to the headings of a page.
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page, UTF_8))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .toList();
  }
}
