package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the references to the architecture decision records, and the names in them.
class DecisionRecordsTest {
  private static final Path FOLDER = Repository.ROOT.resolve("docs/internals/adr");

  /// Folders that tools fill.
  private static final Set<String> GENERATED = Set.of(".git", "target", "node_modules");

  /// Larger files are not written by people.
  private static final long MAX_FILE_BYTES = 1 << 20;

  /// The number may be on the next line of a comment.
  private static final Pattern NUMBER_REFERENCE = Pattern.compile("ADR[\\s/#*]+(\\d{4})");

  private static final Pattern FILE_REFERENCE = Pattern.compile("adr/(\\d{4}[\\w-]*\\.md)");

  /// A class with its package, as in `http.route.Route`.
  private static final Pattern QUALIFIED_NAME =
      Pattern.compile("`(?:org\\.consulkv\\.)?([a-z]+(?:\\.[a-z]+)*)\\.([A-Z]\\w*)[.`(]");

  /// The first parts of packages that are not ours.
  private static final Set<String> FOREIGN =
      Set.of("java", "javax", "jdk", "sun", "org", "io", "com");

  private static final Pattern TEST_CLASS = Pattern.compile("`([A-Z]\\w*Test)`");

  private final List<DecisionRecord> records =
      Repository.filesUnder(FOLDER, ".md")
          .filter(file -> !file.endsWith("README.md"))
          .sorted()
          .map(file -> new DecisionRecord(file.getFileName().toString(), read(file, UTF_8)))
          .toList();

  private record DecisionRecord(String file, String text) {
    String number() {
      return file.substring(0, 4);
    }

    Stream<MatchResult> find(Pattern pattern) {
      return pattern.matcher(text).results();
    }
  }

  @Test
  void everyRecordHasANumberOfItsOwn() {
    assertThat(records).extracting(DecisionRecord::number).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void theIndexListsEveryRecord() {
    String index = read(FOLDER.resolve("README.md"), UTF_8);

    assertThat(records.stream().map(DecisionRecord::file).filter(file -> !index.contains(file)))
        .as("records to add to their topic in docs/internals/adr/README.md")
        .isEmpty();
  }

  @Test
  void everyRecordThatTheRepositoryMentionsExists() throws IOException {
    Set<String> known =
        records.stream()
            .flatMap(record -> Stream.of(record.number(), record.file()))
            .collect(toSet());
    List<String> missing = new ArrayList<>();
    for (Path file : allFiles()) {
      String text = read(file, ISO_8859_1); // decodes binary files too
      Stream.of(NUMBER_REFERENCE, FILE_REFERENCE)
          .flatMap(pattern -> pattern.matcher(text).results())
          .map(reference -> reference.group(1))
          .filter(reference -> !known.contains(reference))
          .forEach(reference -> missing.add(Repository.ROOT.relativize(file) + ": " + reference));
    }

    assertThat(missing).as("references to records that do not exist").isEmpty();
  }

  @Test
  void everyClassThatARecordNamesWithItsPackageExists() {
    List<Path> sources = Repository.sources();

    assertThat(
            unknownNames(
                QUALIFIED_NAME,
                name -> {
                  String folder = name.group(1).replace('.', '/');
                  String file = "org/consulkv/" + folder + "/" + name.group(2) + ".java";
                  return FOREIGN.contains(folder.split("/", 2)[0])
                      || sources.stream().anyMatch(source -> source.endsWith(file));
                }))
        .as("classes that records name and that do not exist")
        .isEmpty();
  }

  @Test
  void everyTestThatARecordNamesExists() {
    Set<String> classes =
        Repository.sources().stream()
            .map(file -> file.getFileName().toString().replace(".java", ""))
            .collect(toSet());

    assertThat(unknownNames(TEST_CLASS, name -> classes.contains(name.group(1))))
        .as("tests that records name and that do not exist")
        .isEmpty();
  }

  /// The matches of the pattern in all records for which `exists` is false.
  private List<String> unknownNames(Pattern pattern, Predicate<MatchResult> exists) {
    return records.stream()
        .flatMap(record ->
            record
                .find(pattern)
                .filter(exists.negate())
                .map(name -> record.file() + ": " + name.group()))
        .toList();
  }

  private static List<Path> allFiles() throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        Repository.ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return GENERATED.stream().anyMatch(Repository.ROOT.relativize(folder)::endsWith)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile() && attributes.size() <= MAX_FILE_BYTES) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }

  private static String read(Path file, Charset charset) {
    try {
      return Files.readString(file, charset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
