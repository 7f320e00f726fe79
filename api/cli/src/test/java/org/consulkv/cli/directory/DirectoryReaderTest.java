package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.cli.command.CommandError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryReaderTest {
  private final Path root;

  DirectoryReaderTest(@TempDir Path parent) throws IOException {
    root = Files.createDirectory(parent.resolve("root"));
  }

  @Test
  void expandsJsonAndKeepsTheNotationOfNumbers() throws IOException {
    write(
        "d/a.json",
        "\uFEFF{\"n\": 1.10,\t\"l\": [true, {\"x\": null}], \"e\": {}, \"p/q\": \"é\"}");
    write("s.JSON", "\"text\"");
    write("other.txt", "{");
    assertThat(read())
        .containsExactly(
            "d/a/l/0=true", "d/a/l/1/x=", "d/a/n=1.10", "d/a/p/q=é", "other.txt={", "s=text");
  }

  @Test
  void expandsYamlWithoutInterpretingScalars() throws IOException {
    write("empty.yaml", "# nothing\n");
    write("a.yml", "---\nl: [no, 010, 1.10, ~, 'null']\nnull: 😀\ntext: |\n  x\n  y\n---\n");
    assertThat(read())
        .containsExactly(
            "a/l/0=no",
            "a/l/1=010",
            "a/l/2=1.10",
            "a/l/3=",
            "a/l/4=null",
            "a/null=😀",
            "a/text=x\ny\n");
  }

  @Test
  void ownEntriesAndEarlierMappingsWinInAMerge() throws IOException {
    write("m.yaml", "a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc:\n  x: 3\n  <<: [*a, *b]\n");
    assertThat(read()).endsWith("m/c/x=3", "m/c/y=1", "m/c/z=2");
  }

  @Test
  void readsPropertiesLikeTheJdk() throws IOException {
    String text = "# c\\\na.b = 1\r\nc: x\\\n  #y\\\\\nd\\ e \\u00e9\n\n!f\ng\nh=\\\n\ni=ü\\";
    write("p.properties", text);
    var expected = new Properties();
    expected.load(new StringReader(text));
    assertThat(read())
        .hasSize(6)
        .containsExactlyInAnyOrderElementsOf(
            expected.stringPropertyNames().stream()
                .map(name -> "p/" + name + "=" + expected.getProperty(name))
                .toList());
  }

  static Stream<Arguments> malformedFiles() {
    return Stream.of(
        arguments("f.json", "{\n\"a\": 1,\n}", "3: invalid character '}'"),
        arguments("f.json", "", "1: unexpected end"),
        arguments("f.json", "{}\n{}", "2: invalid character '{'"),
        arguments("f.json", "{\"a\": 1,\n\"a\": 2}", "2: duplicate name \"a\""),
        arguments("f.json", "{\n\"..\": {\"x\": 1}}", "2: f/../x has the part \"..\""),
        arguments("f.json", "{\n\"\": 1}", "2: f/ has an empty part"),
        arguments("f.json", "{\n\"a\\n\": 1}", "2: \"f/a\\n\" has a control character"),
        arguments("f.json", "[\n\"\\ud800\"]", "2: the value is not valid Unicode"),
        arguments("f.json", "{\"a/b\": 1,\n\"a\": {\"b\": 2}}", "2: f/a/b is also defined by"),
        arguments("f.json", "[".repeat(101) + "]".repeat(101), "1: more than 100 levels"),
        arguments("f.json", "[".repeat(100_000), "1: exceeded max depth"),
        arguments("f.yaml", "a: 1\nb: c: d\n", "2: mapping values are not allowed"),
        arguments("f.yaml", "a:\n\tb: 1\n", "2: found character"),
        arguments("f.yaml", "a: 1\na: 2\n", "2: duplicate name \"a\""),
        arguments("f.yaml", "a: 1\n---\nb: 2\n", "3: a second document"),
        arguments("f.yaml", "a: 1\nb: &b [*b]\n", "2: *b does not follow"),
        arguments("f.yaml", "a: 1\nb: !include x\n", "2: unsupported tag !include"),
        arguments("f.yaml", "a: 1\nb: !!java.net.URL [x]\n", "2: unsupported tag !!java"),
        arguments("f.yaml", "a: 1\n[b]: 2\n", "2: a name must be a scalar"),
        arguments("f.yaml", "a: 1\n<<: 2\n", "2: << needs a mapping"),
        arguments("f.yaml", "a: 1\nb: \1\n", "2: invalid control character"),
        arguments("f.yaml", "a: \"\\UFFFFFFFF\"\n", "1: "),
        arguments("f.yaml", "- ".repeat(100_000), "1: more than 100 levels"),
        arguments("f.properties", "a=\\\n1\nb=\\u12", "3: \\u needs four"),
        arguments("f.properties", "a=1\n\na=2", "3: duplicate name \"a\""));
  }

  @ParameterizedTest(name = "{0}:{2}")
  @MethodSource("malformedFiles")
  void aMalformedFileNamesItsLine(String name, String text, String error) throws IOException {
    write(name, text);
    assertRefused(root.resolve(name) + ":" + error);
  }

  @Test
  void namesTheLineOfInvalidUtf8() throws IOException {
    Files.write(root.resolve("f.properties"), new byte[] {'a', '\n', 'b', '=', (byte) 0xe9});
    assertRefused("f.properties:2: invalid UTF-8");
  }

  @Test
  void limitsTheEntriesOfAFileWhileItIsParsed() throws IOException {
    String zeros = "[" + "0,".repeat(Node.MAX_PER_FILE) + "0, the end is not parsed";
    String lines =
        IntStream.rangeClosed(0, Node.MAX_PER_FILE)
            .mapToObj(i -> i + "\n")
            .collect(Collectors.joining());
    for (var file : Map.of("f.json", zeros, "f.yaml", zeros, "f.properties", lines).entrySet()) {
      write(file.getKey(), file.getValue());
      assertRefused("more than 200000 entries");
      Files.delete(root.resolve(file.getKey()));
    }
  }

  @Test
  void limitsTheExpansionOfAliases() throws IOException {
    var text = new StringBuilder("a0: &a0 []\n");
    for (int i = 1; i < 60; i++) {
      text.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    write("f.yaml", text.toString());
    assertRefused("more than 1000000 entries");
  }

  @Test
  void refusesAFileThatIsLargerThanTheHeapWithoutReadingIt() throws IOException {
    try (var sparse = new RandomAccessFile(root.resolve("large").toFile(), "rw")) {
      sparse.setLength(Runtime.getRuntime().maxMemory());
    }
    assertRefused("large: the data needs more than");
  }

  @Test
  void refusesTwoFilesForOneKey() throws IOException {
    write("a/b", "1");
    write("a.yaml", "b: 2");
    assertRefused("a.yaml:1: a/b is also defined by " + root.resolve("a/b"));
  }

  @Test
  void leavesOutExcludedNames() throws IOException {
    for (String name : List.of(".git/config", ".env", "a/.Git", "a/x.md", "a/b/c", "b/c")) {
      write(name, "");
    }
    assertThat(read()).containsExactly("a/b/c=", "a/x.md=", "b/c=");
    assertThat(
            DirectoryReader.source(root, new Exclusions(true, List.of("*.md", "a/b/")), false)
                .values())
        .containsOnlyKeys(".env", "b/c");
  }

  @Test
  void followsOnlyLinksToItsOwnFiles() throws IOException {
    write("../secret", "s");
    write(".git/config", "s");
    write("d/a", "1");
    Path link = Files.createSymbolicLink(root.resolve("link"), Path.of("d/a"));
    assertThat(read()).containsExactly("d/a=1", "link=1");
    for (String target : List.of("../secret", "..", ".", "d", ".git/config")) {
      Files.delete(link);
      Files.createSymbolicLink(link, Path.of(target));
      assertRefused(link + ": ");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {".env", ".ssh/id", "d/.env", "..env", "..old/a", "..1/a", "a.key", "d/local/a"})
  void followsNoLinkToAFileThatItWouldLeaveOut(String target) throws IOException {
    write(target, "secret");
    Files.createSymbolicLink(root.resolve("link"), Path.of(target));
    var exclusions = new Exclusions(false, List.of("*.key", "d/local"));
    assertThatThrownBy(() -> DirectoryReader.source(root, exclusions, false))
        .hasMessageContaining("link: the link leads to " + target + ", which is excluded");
    assertThat(DirectoryReader.source(root, new Exclusions(true, List.of()), false).values())
        .containsKey("link");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "volume/"})
  void readsAVolumeOfKubernetesWithoutItsHiddenFiles(String volume) throws IOException {
    String version = "..2026_01_01_00_00_00.123";
    write(volume + version + "/a", "1");
    write(volume + version + "/.env", "secret");
    Files.createSymbolicLink(root.resolve(volume + "..data"), Path.of(version));
    Files.createSymbolicLink(root.resolve(volume + "a"), Path.of("..data/a"));
    Files.createSymbolicLink(root.resolve(volume + ".env"), Path.of("..data/.env"));
    assertThat(read()).containsExactly(volume + "a=1");
    Files.createSymbolicLink(root.resolve(volume + "b"), Path.of("..data/.env"));
    assertRefused("which is excluded");
  }

  private void assertRefused(String error) {
    assertThatThrownBy(this::read).isInstanceOf(CommandError.class).hasMessageContaining(error);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).resolve("..").normalize());
    Files.writeString(root.resolve(name), text);
  }

  private List<String> read() throws IOException {
    List<String> entries = new ArrayList<>();
    DirectoryReader.source(root, new Exclusions(false, List.of()), true)
        .values()
        .forEach((name, value) -> entries.add(name + "=" + new String(value, UTF_8)));
    return entries;
  }
}
