package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class KvSyncTest {
  private static final String LIST = "GET /v1/kv/app/?recurse=";
  private static final String OWN_TOKEN = "GET /v1/acl/token/self";
  private static final String INDEX = "X-Consul-Index: 7";

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);
  private final Path parent;
  private final Path root;

  KvSyncTest(@TempDir Path parent) throws IOException {
    this.parent = parent;
    root = Files.createDirectory(parent.resolve("root"));
  }

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void recognizesTheRootDirectoryThatAnUnsetVariableNames() {
    assertThat(Stream.of("/", "//", "/.", "/a/..").map(Path::of)).allMatch(KvSync::isRoot);
    assertThat(KvSync.isRoot(Path.of("/a"))).isFalse();
  }

  @Test
  void sendsOnlyTheDifferenceInOneRequestAndKeepsFlags() throws IOException {
    files("same=1", "changed=2", "d/new=3");
    keys("same=1", "changed=1", "old=1", "d/=", ".hidden=1", "x.md=1");
    agent.on("PUT /v1/kv-sync/app/?cas=7&message=a+b&require-undo=", 200, "{\"Index\":8}");
    assertThat(sync("-prune", "-message=a b", "-exclude=*.md")).isZero();
    assertThat(agent.requests())
        .containsExactly(
            LIST,
            """
            PUT /v1/kv-sync/app/?cas=7&message=a+b&require-undo= {"Set":[\
            {"Key":"app/changed","Value":"Mg==","Flags":5},\
            {"Key":"app/d/new","Value":"Mw==","Flags":0}],"Delete":["app/old"]}\
            """);
    assertThat(shell.out().lines())
        .containsExactly(
            "change app/changed",
            "create app/d/new",
            "delete app/old",
            "Success! Synced at index 8: 1 created, 1 changed, 1 deleted");
  }

  @Test
  void prunesNoFilesWithoutATokenIfKeysMayBeHidden() throws IOException {
    files("secret=1");
    keys("public=1");
    agent.on(OWN_TOKEN, 403, "ACL not found").on(OWN_TOKEN, 401, "ACL support disabled");
    assertThat(sync("-to-files", "-prune")).isEqualTo(1);
    assertThat(root.resolve("secret")).exists();
    assertThat(sync("-to-files", "-prune")).as("without access control").isZero();
    assertThat(root.resolve("secret")).doesNotExist();
  }

  @Test
  void refusesOptionsThatMakeNoSenseWithWatch() {
    assertThat(sync("-watch")).isOne();
    assertThat(sync("-mode=0644")).isOne();
    for (String option : List.of("-dry-run", "-diff", "-prune", "-expand", "-mode=rw")) {
      assertThat(sync("-to-files", "-watch", option)).as(option).isOne();
    }
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void appliesNoPlanThatWasMadeFromKeysOlderThanTheIndex() throws IOException {
    files("a=2");
    keys("a=1");
    assertThat(sync("-index=8")).isEqualTo(1);
    assertThat(agent.requests()).containsExactly(LIST);
  }

  @Test
  void doesNotPruneTheKeysOfAnExcludedFileThatWouldBeExpanded() throws IOException {
    files("dev.yaml=a: 1", "d/prod.yaml=a: 1", "d/prod.txt=1");
    keys("dev/a=1", "d/prod/a=2", "d/prod/b/c=2", "d/production=1");
    assertThat(sync("-prune", "-expand", "-dry-run", "-exclude=prod.*")).isEqualTo(2);
    assertThat(shell.out().lines())
        .containsExactly(
            "delete app/d/production", "Plan at index 7: 0 to create, 0 to change, 1 to delete");
  }

  @Test
  void aDryRunReportsDriftInItsExitStatus() throws IOException {
    files("a=1");
    keys("a=1", "b=2");
    assertThat(sync("-dry-run")).isZero();
    assertThat(shell.out()).contains("Keys without a file: 1", "No changes at index 7");
    assertThat(sync("-dry-run", "-prune", "-diff")).isEqualTo(2);
    assertThat(shell.out().lines())
        .containsExactly(
            "delete app/b", "  -2", "Plan at index 7: 0 to create, 0 to change, 1 to delete");
    assertThat(agent.requests()).containsOnly(LIST);
  }

  @Test
  void failsIfTheKeysChangedAfterThePlan() throws IOException {
    files("a=1");
    agent.on(LIST, 404, "", INDEX).on("PUT /v1/kv-sync/app/?cas=7&require-undo=", 409, "changed");
    agent.on("PUT /v1/kv-sync/app/?cas=6&require-undo=", 409, "changed");
    assertThat(sync("-index=6")).isOne();
    assertThat(shell.err()).contains("have changed since index 6");
    assertThat(sync()).isOne();
    assertThat(shell.err()).contains("have changed since index 7");
  }

  @Test
  void namesTheLargestValueIfTheRequestIsTooLarge() throws IOException {
    files("a=1", "b=123", "c=12");
    agent.on(LIST, 404, "", INDEX).on("PUT /v1/kv-sync/app/?cas=7&require-undo=", 413, "too large");
    assertThat(sync()).isOne();
    assertThat(shell.err()).contains("too large", "app/b with 3 bytes");
  }

  @Test
  void sendsNothingIfAFileIsMalformedOrTheArgumentsAreWrong() throws IOException {
    files("a=1", "b.json={");
    assertThat(sync("-expand")).isOne();
    assertThat(sync("-expand", "-to-files")).isOne();
    assertThat(sync("-exclude=[")).isOne();
    for (String prefix : List.of("", "a//b", "a/..", "//")) {
      assertThat(shell.run("kv", "sync", root.toString(), prefix)).isOne();
    }
    assertThat(shell.run("kv", "sync", root + "/missing", "app")).isOne();
    assertThat(shell.err()).contains("missing: no such file or directory");
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void doesNotPruneAfterAnEmptyOrIncompleteSource() throws IOException {
    keys("a=1");
    agent.on(LIST, 404, "", INDEX);
    agent.on(LIST, 200, list("b=1"), INDEX, "X-Consul-Results-Filtered-By-Acls: true");
    assertThat(sync("-prune")).isOne();
    assertThat(shell.err()).contains("DIRECTORY is empty");
    files("a=1");
    assertThat(sync("-prune", "-token=t", "-to-files")).isOne();
    assertThat(shell.err()).contains("PREFIX is empty");
    assertThat(sync("-prune", "-token=t", "-to-files")).isOne();
    assertThat(shell.err()).contains("may not read all keys");
    assertThat(tree()).containsExactly("root/a=1");
    assertThat(agent.requests()).containsOnly(LIST);
  }

  @Test
  void copiesKeysToFilesAndExchangesFilesAndDirectories() throws IOException {
    files("a=old", "a.tmp=1", "f=file", "d/e/x=1", "gone/x=1", ".git/config=git");
    Files.setPosixFilePermissions(root.resolve("a"), PosixFilePermissions.fromString("rwx------"));
    keys("a=new", "a.tmp=1", "f/x=2", "d=3", "folder/=", ".git/config=evil");
    assertThat(sync("-token=t", "-to-files", "-prune", "-hidden", "-dry-run")).isEqualTo(2);
    assertThat(root.resolve("a")).hasContent("old");
    assertThat(sync("-token=t", "-to-files", "-prune", "-hidden")).isZero();
    assertThat(tree())
        .containsExactly(
            "root/.git/config=git", "root/a.tmp=1", "root/a=new", "root/d=3", "root/f/x=2");
    assertThat(root.toFile().list()).containsOnly(".git", "a", "a.tmp", "d", "f");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a"))))
        .isEqualTo("rwx------");
    assertThat(sync("-token=t", "-to-files", "-prune", "-dry-run")).isZero();
  }

  @Test
  void controlKeysAreNeitherPrunedNorDrift() throws IOException {
    files("a=1");
    String contender = ",{\"Key\":\"app/s\",\"Flags\":16210313421097356768}]";
    agent.on(
        LIST, 200, list("a=1", ".now=", "d/.lock=", "..retry=1").replace("]", contender), INDEX);
    assertThat(sync("-prune", "-hidden", "-dry-run")).isZero();
    assertThat(sync("-token=t", "-to-files", "-prune", "-hidden", "-dry-run")).isZero();
  }

  @Test
  void writesHiddenKeysButPrunesHiddenFilesOnlyOnRequest() throws IOException {
    files(".own=1", ".d/own=1", ".d/a=old");
    keys(".env=1", ".d/a=2");
    assertThat(sync("-token=t", "-to-files", "-prune")).isZero();
    assertThat(tree())
        .containsExactly("root/.d/a=2", "root/.d/own=1", "root/.env=1", "root/.own=1");
    assertThat(sync("-to-files", "-dry-run")).isZero();
  }

  @Test
  void namesTheKeysThatMakeNoFileAndWritesTheOthers() throws IOException {
    keys("=1", "d/=1", "d/a=2", ".git/config=3");
    assertThat(sync("-to-files")).isZero();
    assertThat(tree()).containsExactly("root/d/a=2");
    assertThat(shell.err()).contains("\"app/\"", "\"app/d/\"", "\"app/.git/config\"");
  }

  @Test
  void newFilesArePrivateUnlessAModeIsGiven() throws IOException {
    Files.delete(root);
    keys("d/a=1");
    keys("e/a=1");
    assertThat(sync("-to-files")).isZero();
    assertThat(List.of(mode(""), mode("d"), mode("d/a")))
        .containsExactly("rwx------", "rwx------", "rw-------");
    assertThat(sync("-to-files", "-mode=0440")).isZero();
    assertThat(List.of(mode("e"), mode("e/a"))).containsExactly("rwxr-x---", "r--r-----");
  }

  @Test
  void anInitContainerRunsAgainAfterAWatch() throws IOException {
    try (AtomicDirectory watched = AtomicDirectory.open(root, 0b110_000_000)) {
      watched.replace("1", Map.of("d/a", new byte[1], ".old", "1".getBytes(UTF_8)));
    }
    keys("d/a=2");
    assertThat(sync("-to-files")).as(shell.err()).isZero();
    assertThat(root.resolve("d")).isSymbolicLink();
    assertThat(root.resolve("d/a")).hasContent("2");
    assertThat(root.resolve(".old")).hasContent("1");
    assertThat(sync("-to-files", "-dry-run")).isZero();
  }

  private String mode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name)));
  }

  @Test
  void aWatchRestoresItsDeletedDirectoryWithoutAChange() throws Exception {
    keys("d/a=1");
    agent.on("GET /v1/kv/app/?index=7&recurse=&wait=5000ms", 200, list("d/a=1"), INDEX);
    Thread watch = Thread.ofVirtual().start(() -> sync("-to-files", "-watch"));
    try {
      Await.until(Duration.ofSeconds(20), () -> Files.exists(root.resolve("d/a")), shell::err);
      Files.move(root, parent.resolve("gone"));
      Await.until(Duration.ofSeconds(10), () -> Files.exists(root.resolve("d/a")), shell::err);
    } finally {
      watch.interrupt();
      watch.join();
    }
  }

  static Stream<String> keysThatCannotBeFiles() {
    return Stream.of(
        "../x",
        "b/../../x",
        "..",
        "./x",
        "/tmp/x",
        "b//x",
        "b\0",
        "b\n",
        "x".repeat(256),
        ("y".repeat(200) + "/").repeat(30) + "y",
        "a/x",
        "file/x",
        "directory");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("keysThatCannotBeFiles")
  void writesNothingIfAKeyCannotBeAFileInTheDirectory(String name) throws IOException {
    files("file=1", "directory/x=1");
    keys("a=1", name + "=evil");
    assertThat(sync("-to-files", "-exclude=*.md")).isOne();
    assertThat(tree()).containsExactly("root/directory/x=1", "root/file=1");
  }

  @Test
  void neverWritesThroughALink() throws IOException {
    Files.createSymbolicLink(root.resolve("link"), parent);
    keys("link/x=evil");
    assertThat(sync("-token=t", "-to-files", "-prune")).isOne();
    assertThat(shell.err()).contains("link: is a symbolic link");
    assertThat(sync("-to-files", "-exclude=link")).isZero();
    assertThat(tree()).isEmpty();
  }

  private int sync(String... options) {
    List<String> words = new ArrayList<>(List.of("kv", "sync"));
    words.addAll(List.of(options));
    words.addAll(List.of(root.toString(), "app"));
    return shell.run(words.toArray(String[]::new));
  }

  private void files(String... entries) throws IOException {
    for (String entry : entries) {
      String[] parts = entry.split("=", 2);
      Files.createDirectories(root.resolve(parts[0]).resolve("..").normalize());
      Files.writeString(root.resolve(parts[0]), parts[1]);
    }
  }

  private void keys(String... entries) {
    agent.on(LIST, 200, list(entries), INDEX);
  }

  private static String list(String... entries) {
    return JsonWriter.compact(
        Stream.of(entries)
            .map(entry -> entry.split("=", 2))
            .map(parts ->
                new JsonObject()
                    .put("Key", "app/" + parts[0])
                    .put("Value", Base64.getEncoder().encodeToString(parts[1].getBytes(UTF_8)))
                    .put("Flags", 5))
            .toList());
  }

  /// Lists the files in the directory and next to it.
  private List<String> tree() throws IOException {
    List<String> entries = new ArrayList<>();
    try (Stream<Path> files = Files.walk(parent)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        entries.add(parent.relativize(file) + "=" + Files.readString(file));
      }
    }
    return entries.stream().sorted().toList();
  }
}
