package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.directory.Exclusions;
import org.consulkv.process.CommandError;
import org.consulkv.testkit.tier.IntegrationTier;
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
        "\uFEFF{\"n\": 1.10,\t\"l\": [true, {\"x\": null}], \"e\": {}, \"f\": [], \"p/q\": \"é\"}");
    write("s.JSON", "\"text\"");
    write("other.txt", "{");
    assertThat(read())
        .containsExactly(
            "d/a/e=",
            "d/a/f=",
            "d/a/l/0=true",
            "d/a/l/1/x=",
            "d/a/n=1.10",
            "d/a/p/q=é",
            "other.txt={",
            "s=text");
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
  void readsABlockScalarThatEndsTheFileAsTheYamlTestSuiteDoes() throws IOException {
    write("a.yml", "first: |\n  😀\nlast: |\n  x\n  y");
    write("b.yml", "folded: >\n  x\n  y");
    write("c.yml", "kept: |+\n  x");
    write("d.yml", "terminated: |\n  x\n");
    write("e.yml", "quoted: \"x\\n\"");
    write("f.yml", "indented: |\n  x\n  ");
    write("g.yml", "L24T: |\n  x\n   ");
    assertThat(read())
        .containsExactly(
            "a/first=😀\n",
            "a/last=x\ny\n",
            "b/folded=x y\n",
            "c/kept=x\n",
            "d/terminated=x\n",
            "e/quoted=x\n",
            "f/indented=x\n",
            "g/L24T=x\n \n");
  }

  @Test
  void readsJsonWithTheCommentsAndTrailingCommasOfDotNet() throws IOException {
    write(
        "a.json",
        """
        // first\r
        { /* "b": 1,
          **/ "url": "http://h/*x*/", // é
          "l": [1, 2/**/, ],
        } // last\
        """);
    assertThat(read()).containsExactly("a/l/0=1", "a/l/1=2", "a/url=http://h/*x*/");
    write("a.json", "/*\n*/ [1,\n,]");
    assertRefused("a.json:3: invalid character ','");
    write("a.json", "{} /* open");
    assertRefused("a.json:1: unexpected end");
    write("a.json", "{} / 1");
    assertRefused("a.json:1: invalid character");
  }

  @Test
  void namesTheLineOfAnUnquotedIpv6AddressInAFlowList() throws IOException {
    write("a.yml", "a: 1\nhosts: [::1]\n");
    assertRefused("a.yml:2: ");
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
        arguments("f.json", "{\n\"a\":\n}", "3: invalid character '}'"),
        arguments("f.json", "", "1: unexpected end"),
        arguments("f.json", "{}\n{}", "2: invalid character '{'"),
        arguments("f.json", "{\"a\": 1,\n\"a\": 2}", "2: duplicate name \"a\""),
        arguments("f.json", "[\n\"\\ud800\"]", "2: the value is not valid Unicode"),
        arguments("f.json", "{\"a/b\": 1,\n\"a\": {\"b\": 2}}", "2: f/a/b is also defined by"),
        arguments("f.json", "[".repeat(101) + "]".repeat(101), "1: more than 100 levels"),
        arguments("f.json", "[".repeat(100_000), "1: exceeded max depth"),
        arguments("f.yaml", "a: 1\nb: c: d\n", "2: mapping values are not allowed"),
        arguments("f.yaml", "a:\n\tb: 1\n", "2: found character"),
        arguments("f.yaml", "a: 1\na: 2\n", "2: duplicate name \"a\""),
        arguments("f.yaml", "a: 1\nb: &b [*b]\n", "2: *b does not follow"),
        arguments("f.yaml", "a: 1\nb: !include x\n", "2: unsupported tag !include"),
        arguments("f.yaml", "a: 1\nb: !!java.net.URL [x]\n", "2: unsupported tag !!java"),
        arguments("f.yaml", "a: 1\n[b]: 2\n", "2: a name must be a scalar"),
        arguments("f.yaml", "a: 1\n<<: 2\n", "2: << needs a mapping"),
        arguments("f.yaml", "a: 1\nb: \1\n", "2: invalid control character"),
        arguments("f.yaml", "a: \"\\UFFFFFFFF\"\n", "1: "),
        arguments("f.yaml", "- ".repeat(100_000), "1: more than 100 levels"),
        arguments("f.properties", "a=\\\n1\nb=\\u12", "3: \\u needs four"),
        arguments("f.yaml", "/a: 1\n'%2Fa': 2", "2: f/%2Fa is also defined by"),
        arguments("f.yaml", "a:\t1\nb:\n\tc: 1", "3: found character"),
        arguments("f.yaml", "a:\t" + "[".repeat(100_000), "1: more than 100 levels"),
        arguments("f.yaml", "a: !!binary '*'", "1: !!binary needs Base64"));
  }

  @ParameterizedTest(name = "{0}:{2}")
  @MethodSource("malformedFiles")
  void aMalformedFileNamesItsLine(String name, String text, String error) throws IOException {
    write(name, text);
    assertRefused(root.resolve(name) + ":" + error);
  }

  @Test
  void namesTheLineOfInvalidUtf8() throws IOException {
    Files.write(root.resolve("f.yaml"), new byte[] {'a', '\n', 'b', '=', (byte) 0xe9});
    assertRefused("f.yaml:2: invalid UTF-8");
  }

  @Test
  @IntegrationTier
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
  @IntegrationTier
  void limitsTheExpansionOfAliases() throws IOException {
    var text = new StringBuilder("a0: &a0 []\n");
    for (int i = 1; i < 60; i++) {
      text.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    write("f.yaml", text.toString());
    assertRefused("more than 1000000 entries");
    String mappings = text.toString().replaceAll("\\[(.+), (.+)]", "{x: $1, y: $2}");
    write("f.yaml", mappings + "---\n" + mappings);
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
    for (String target : List.of("../secret", "..", ".", "link", "absent", ".git", ".git/config")) {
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

  static Stream<Arguments> filesThatUsualReadersAccept() {
    return Stream.of(
        arguments(
            "f.yml",
            "a:\t1\t# c\n\t\n\t# c\nb:\t\n-\t'😀\t'\t\n- x\ty\n\t",
            "f/a=1 f/b/0=😀\t f/b/1=x\ty"),
        arguments(
            "f.yml",
            "a:\t|\t# c\r\n  \tx:\t#\r\n  y\t\r\nb: !!str\t&b\t1",
            "f/a=\tx:\t#\ny\t\n f/b=1"),
        arguments("f.yml", "---\t\n{\n\t\t\"a\"\t:\t[1,\t\t2]\n}", "f/a/0=1 f/a/1=2"),
        arguments(
            "f.yml",
            "a: !!binary aGk=\nb: !!set {x}\nc: ! 1\nd: !!timestamp 2001-01-01",
            "f/a=hi f/b/x= f/c=1 f/d=2001-01-01"),
        arguments(
            "f.yml",
            "/health: 1\nhealth: 2\nhealth/: 3\n5%/x: 4\n/%: 5",
            "f/%2Fhealth=1 f/health=2 f/health%2F=3 f/5%/x=4 f/%2F%25=5"),
        arguments(
            "f.json",
            "{\"\": 1, \"..\": {\"a\\n\": 2}, \"h://x\": 3}",
            "f/%=1 f/%2E%2E/a%0A=2 f/h:%2F%2Fx=3"),
        arguments(
            "f.yml", "a: {x: 1, l: [1, 2]}\n---\na: {l: [3]}\n---\na:\n--- ~", "f/a/x=1 f/a/l/0=3"),
        arguments(
            "f.yml", "a: 1\n---\nspring.profiles.active: x", "f/a=1 f/spring.profiles.active=x"),
        arguments(
            "f.yml",
            "{apiVersion: 1, kind: A}\n---\nkind: B",
            "f/0/apiVersion=1 f/0/kind=A f/1/kind=B"),
        arguments("f.yml", "[a]\n--- b", "f/0/0=a f/1=b"),
        arguments("f-dev.yml", "spring.profiles: dev", "f-dev/spring.profiles=dev"),
        arguments("f.properties", "a=1\n#---\nb=2", "f/a=1 f/b=2"),
        arguments(
            "f.properties",
            "a=1\n!---\nspring.profiles[0]=x\n# c\n#---\na=2",
            "f/a=1 f,x/a=2 f,x/spring.profiles[0]=x"),
        arguments(
            "f.properties",
            "a=1\n# c\n#---\na=2\nspring.profiles=x\n#---\nb=3",
            "f/a=1 f/b=3 f,x/a=2 f,x/spring.profiles=x"));
  }

  @ParameterizedTest
  @MethodSource("filesThatUsualReadersAccept")
  void expandsWhatUsualReadersAccept(String name, String text, String keys) throws IOException {
    write(name, text);
    assertThat(read()).containsExactlyInAnyOrder(keys.split(" ", -1));
  }

  static Stream<Arguments> conditions() {
    return Stream.of(
        arguments("spring: {config: {activate: {on-profile: dev}}}", "dev"),
        arguments("spring.config: {activate.onProfile: [a, b]}", "a b"),
        arguments("spring: {profiles: 'a, b'}", "a b"),
        arguments("spring.profiles: a, !b", "a,!b"),
        arguments("spring.profiles: ../a", "..%2Fa"),
        arguments("spring.config.activate.on-profile: a | b", "a b"),
        arguments("spring.config.activate.on-profile: a & (b | !c)", "a&(b|!c)"),
        arguments("spring.config.activate.on-cloud-platform: kubernetes", "@kubernetes"));
  }

  @ParameterizedTest
  @MethodSource("conditions")
  void neverMergesAProfileIntoTheDefaults(String condition, String folders) throws IOException {
    write("app.yml", "port: 1\n---\nport: 2\n" + condition);
    assertThat(read()).filteredOn(key -> key.startsWith("app/")).containsExactly("app/port=1");
    assertThat(read())
        .filteredOn(key -> key.endsWith("=2"))
        .isEqualTo(Stream.of(folders.split(" ", -1)).map(it -> "app," + it + "/port=2").toList());
  }

  @Test
  void anExcludedFileProtectsTheFoldersOfItsProfiles() throws IOException {
    write("app.yml", "");
    var source = DirectoryReader.source(root, new Exclusions(false, List.of("*.yml")), true);
    assertThat(source.isOfExcludedFile("app,dev/port")).isTrue();
    assertThat(source.isOfExcludedFile("apple/port")).isFalse();
  }

  @Test
  void warnsOfValuesThatAreReplacedOrMisplaced() throws IOException {
    write("a.properties", "a=1\n\na=2");
    write("b.yml", "a: 1\n---\na: 2");
    write("c.yml", "spring.profiles: dev");
    assertThat(read()).contains("a/a=2", "b/a=2");
    assertThat(
            DirectoryReader.source(root, new Exclusions(false, List.of()), true)
                .warnings()
                .toString())
        .contains(
            "a.properties:3: duplicate name", "b.yml:3: replaces", "c.yml:1: the only document");
  }

  @Test
  void readsOtherEncodings() throws IOException {
    Files.writeString(root.resolve("a.properties"), "k=é", StandardCharsets.ISO_8859_1);
    Files.writeString(root.resolve("b.yml"), "\uFEFFk: é", StandardCharsets.UTF_16LE);
    Files.writeString(root.resolve("c.json"), "\"é\"", StandardCharsets.UTF_16);
    assertThat(read()).containsExactly("a/k=é", "b/k=é", "c=é");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void readsPropertiesAfterAByteOrderMark(Charset encoding) throws IOException {
    Files.writeString(root.resolve("a.properties"), "\uFEFFk=é\\\r\n 😀Å\r\n", encoding);
    assertThat(read()).containsExactly("a/k=é😀Å");
  }

  @Test
  void aLineInLatin1DoesNotGarbleTheOthersInUtf8() throws IOException {
    Path file = root.resolve("a.properties");
    Files.writeString(file, "# für\nold=ñ\n", StandardCharsets.ISO_8859_1);
    Files.writeString(file, "new=é", StandardOpenOption.APPEND);
    assertThat(read()).containsExactly("a/new=é", "a/old=ñ");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsTheSubdirectoriesOfAVolumeOnce(boolean hidden) throws IOException {
    write("..2026/db/eu/host", "h");
    Files.createSymbolicLink(root.resolve("..data"), Path.of("..2026"));
    Files.createSymbolicLink(root.resolve("db"), Path.of("..data/db"));
    assertThat(DirectoryReader.source(root, new Exclusions(hidden, List.of()), false).values())
        .containsOnlyKeys("db/eu/host");
  }

  @Test
  void aLinkToADirectoryRevealsNoExcludedFileAndFormsNoCycle() throws IOException {
    write("a/x", "1");
    write("b/local", "2");
    write("b/.env", "secret");
    Files.createSymbolicLink(root.resolve("a/b"), Path.of("../b"));
    assertThat(read()).containsExactly("a/b/local=2", "a/x=1", "b/local=2");
    assertThatThrownBy(
            () -> DirectoryReader.source(root, new Exclusions(false, List.of("b/local")), false))
        .hasMessageContaining("leads to b/local, which is excluded");
    Files.createSymbolicLink(root.resolve("b/a"), Path.of("../a"));
    assertRefused("the links form a cycle");
  }

  @Test
  void readsOneCommitOrFailsWhileALinkIsSwitched() throws Exception {
    for (int i = 0; i < 100; i++) {
      write("0/d/" + i, "0");
      write("1/d/" + i, "1");
    }
    Path link = Files.createSymbolicLink(root.resolve("current"), Path.of("0"));
    var switches =
        new FutureTask<>(() -> {
          for (int i = 0; i < 5000; i++) {
            Path next = Files.createSymbolicLink(root.resolve("next"), Path.of("" + i % 2));
            Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
          }
          return true;
        });
    Thread thread = Thread.ofPlatform().daemon().start(switches);
    try {
      do {
        var source =
            DirectoryReader.source(link.resolve("d"), new Exclusions(false, List.of()), false);
        assertThat(source.values().values().stream().map(value -> value[0]).distinct()).hasSize(1);
      } while (!switches.isDone());
    } catch (CommandError e) {
      assertThat(e).hasMessageContaining("has been switched");
    } finally {
      thread.join();
    }
    assertThat(switches.get()).isTrue();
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
