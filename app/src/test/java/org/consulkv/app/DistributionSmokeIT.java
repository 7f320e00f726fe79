package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies the distribution that the build has made to another directory, and uses it as a new user
/// would.
///
/// `mvn verify` runs the tests of the packaging. Those of the launcher are in the tier `processes`,
/// whose distribution has start-up caches.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DistributionSmokeIT {
  @TempDir static Path directory;

  /// Classes that only servers, other commands or optional features need.
  private static final Pattern NOT_FOR_CLIENT_AGENTS =
      Pattern.compile(
          """
          org\\.apache\\.ratis\\. | org\\.bouncycastle\\. | com\\.nimbusds\\. | databind\\.ObjectMapper
          | io\\.micrometer\\.registry
          | org\\.consulkv\\.(
              consensus\\. | interop\\.rpc\\. | runtime\\.(server | bootstrap)\\.
              | cli\\.(kv | acl)\\. | login\\.cli\\. | autojoin\\.(?!AutoJoinExtension)
              | interop\\.(ConsulAgents | migrate\\.(?!MigrateCommands) | takeover\\.ModeController)
              | mesh\\.(cli\\. | ca\\.CaMaintenance\\b)
              | server\\.(LeaderDuties | engine\\.log\\.Command | \\S*[a-z]Maintenance\\b)
              | state\\.(Database | store\\.(Store | Tables) | acl\\.AclCodec | \\S*Apply\\b))
          """,
          Pattern.COMMENTS);

  private final int httpPort = FreePort.next();
  private final int lanPort = FreePort.next();

  /// Omits start-up caches that are incomplete, because `./consul` may be making them.
  @BeforeAll
  void copy() throws Exception {
    String script =
        """
        mkdir -p consul-kv/aot && cd consul-kv || exit
        for file in "$0"/*; do [ "$file" = "$0/aot" ] || cp -Rp "$file" . || exit; done
        [ ! -f "$0/aot/trained" ] || cp "$0"/aot/*.aot "$0/aot/trained" aot
        """;
    run("sh", "-c", script, System.getProperty("consul.dist"));
  }

  @Test
  void everyUserCanReadTheFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("consul-kv"))) {
      for (Path file :
          files.filter(it -> !it.toString().contains("/consul-kv/aot")).skip(1).toList()) {
        assertThat(Files.getPosixFilePermissions(file))
            .as("%s", file)
            .contains(PosixFilePermission.OTHERS_READ);
      }
    }
  }

  @Test
  @IntegrationTier
  void theLibrariesAreThoseOfTheBillOfMaterials() throws Exception {
    Map<String, String> namesByHash = new HashMap<>();
    for (Path jar : libraries()) {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
      namesByHash.put(HexFormat.of().formatHex(hash), jar.toFile().getName());
    }
    Object bill =
        JsonReader.read(Files.readAllBytes(directory.resolve("consul-kv/share/sbom.cdx.json")));
    List<JsonObject> components =
        bill instanceof JsonObject object ? object.objects("components") : List.of();

    assertThat(namesByHash)
        .isNotEmpty()
        .containsOnlyKeys(
            components.stream()
                .flatMap(component -> component.objects("hashes").stream())
                .filter(hash -> hash.text("alg").equals("SHA-256"))
                .map(hash -> hash.text("content"))
                .toList());
  }

  @Test
  void theNoticeNamesEveryLibraryWithoutALicenceFile() throws Exception {
    List<String> named =
        Pattern.compile("(?m)^- (\\S+)\\*:")
            .matcher(text(directory.resolve("consul-kv/NOTICE")))
            .results()
            .map(entry -> entry.group(1))
            .toList();

    for (Path jar : libraries()) {
      String name = jar.toFile().getName();
      if (!name.startsWith("consul-kv-") && !hasEntry(jar, "META-INF/LICENSE.*")) {
        assertThat(named).as("the entry of NOTICE for %s", name).anyMatch(name::startsWith);
      }
    }
  }

  /// A signed jar that the launcher does not know would only slow the start.
  @Test
  void theLauncherKnowsEverySignedJar() throws Exception {
    List<String> signed = new ArrayList<>();
    for (Path jar : libraries()) {
      if (hasEntry(jar, "META-INF/[^/]+\\.SF")) {
        signed.add(jar.toFile().getName());
      }
    }

    assertThat(text(directory.resolve("consul-kv/lib/signed-jars")).strip().split(" "))
        .containsExactlyInAnyOrderElementsOf(signed);
    assertThat(run(consul(), "tls", "ca", "create")).contains("consul-agent-ca.pem");
  }

  @Test
  void aServerKeepsAKeyAcrossARestart() throws Exception {
    assertThat(run(consul(), "version")).startsWith("Consul v").contains("consul-kv");
    List<String> server = serverCommand();

    withAgent(
        server,
        () -> {
          run(consul(), "kv", "put", "greeting", "hello");
          assertThat(get("/ui/")).contains("<html");
        });
    withAgent(
        server,
        () -> {
          assertThat(run(consul(), "kv", "get", "greeting")).isEqualTo("hello\n");
          run(consul(), "kv", "delete", "greeting");
          assertThat(run(consul(), "kv", "get", "-recurse")).isEmpty();
        });
  }

  @ParameterizedTest
  @ProcessTier
  @ValueSource(booleans = {false, true})
  void theProtocolOfConsulsAgentsIsLoadedOnlyWithItsSetting(boolean enabled) throws Exception {
    Path classes = directory.resolve("classes-" + enabled + ".log");
    List<String> server = new ArrayList<>();
    server.addAll(List.of("env", "CONSUL_JAVA_OPTS=-Xlog:class+load:file=" + classes));
    server.addAll(serverCommand());
    server.add("-hcl=consul_clients { enabled = " + enabled + " }");

    withAgent(server, () -> assertThat(get("/v1/operator/consul-clients")).contains("Mode"));

    assertThat(text(classes).contains(" org.consulkv.interop.rpc.")).isEqualTo(enabled);
  }

  /// Java loads all classes of a start-up cache, so this also tests the content of the cache.
  @Test
  @ProcessTier
  void aClientAgentLoadsNothingThatOnlyServersNeed() throws Exception {
    Path classes = directory.resolve("classes-client.log");
    int port = FreePort.next();
    List<String> client =
        List.of(
            "env",
            "CONSUL_JAVA_OPTS=-Xlog:class+load:file=" + classes,
            consul(),
            "agent",
            "-node=client",
            "-data-dir=client-data",
            "-bind=127.0.0.1",
            "-retry-join=127.0.0.1:" + lanPort,
            "-http-port=" + port,
            "-dns-port=" + FreePort.next(),
            "-serf-lan-port=" + FreePort.next());
    String script =
        """
        export CONSUL_HTTP_ADDR=127.0.0.1:$1
        until "$0" kv put forwarded 1; do sleep 0.1; done
        "$0" services register -name=web || exit
        until "$0" catalog services | grep web; do sleep 0.1; done
        "$0" kv get -stale forwarded && "$0" kv delete forwarded
        """;

    withAgent(
        serverCommand(),
        () -> withAgent(client, () -> run("sh", "-c", script, consul(), "" + port)));

    assertThat(text(classes)).contains(" org.consulkv.registry.sync.NodeCatalog ");
    assertThat(text(classes).lines().filter(NOT_FOR_CLIENT_AGENTS.asPredicate())).isEmpty();
  }

  @Test
  @ProcessTier
  @EnabledOnOs(OS.LINUX)
  void aClientAgentHasFewEventLoopsOnALargeMachine() throws Exception {
    List<String> client =
        List.of(
            "env",
            "CONSUL_JAVA_OPTS=-XX:ActiveProcessorCount=32",
            consul(),
            "agent",
            "-data-dir=large-data",
            "-bind=127.0.0.1",
            "-pid-file=large.pid",
            "-http-port=" + httpPort,
            "-dns-port=" + FreePort.next(),
            "-serf-lan-port=" + FreePort.next());

    withAgent(
        client,
        () ->
            assertThat(run("sh", "-c", "grep -h ^dns- /proc/$(cat large.pid)/task/*/comm").lines())
                .hasSizeBetween(1, 4));
  }

  @Test
  @ProcessTier
  @EnabledOnOs(OS.LINUX)
  void argumentsAreUtf8WithALocaleThatIsNotInstalledAndChildrenKeepThatLocale() throws Exception {
    String script =
        """
        unset LC_ALL; export LANG=xx_XX.UTF-8
        "$0" kv put word "$(printf '\\303\\274')" >/dev/null && "$0" kv get -base64 word
        "$0" lock locale 'echo "$LANG ${LC_ALL-unset}"'
        "$0" kv delete word && "$0" kv delete -recurse locale
        """;
    withAgent(
        serverCommand(),
        () -> assertThat(run("sh", "-c", script, consul())).contains("w7w=", "xx_XX.UTF-8 unset"));
  }

  @ParameterizedTest
  @ProcessTier
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          agent -server                       |                          | G1     | true
          agent -config-dir servers           |                          | G1     | true
          agent -config-file=servers/a.json   |                          | G1     | true
          agent -hcl server=true              |                          | G1     | true
          agent -config-file=/dev/stdin       |                          | G1     | true
          agent -server=false                 |                          | Serial | true
          agent -server=f -config-dir=servers |                          | Serial | true
          agent -server -dev=1                |                          | Serial | true
          agent -config-dir=clients           |                          | Serial | true
          agent -dev                          |                          | Serial | true
          kv get                              |                          | Serial | true
          agent -server                       | -XX:+UseSerialGC         | Serial | true
          agent -config-dir=clients           | -XX:+UseG1GC             | G1     | true
          agent -config-dir=clients           | -Xmx48m                  | Serial | true
          agent -server                       | -Xmx48m                  | G1     | true
          agent -server                       | -XX:MinHeapSize=128m     | G1     | true
          agent -server                       | -XX:+UseZGC              | Z      | false
          agent -server                       | -Xshare:off              | G1     | false
          kv get                              | -XX:SharedArchiveFile=a  | Serial | false
          kv get                              | -Xms512m -XX:+UseG1GC    | G1     | true
          """)
  void theCollectorFollowsTheRoleUnlessTheUserChoosesOne(
      String arguments, @Nullable String options, String collector, boolean cached)
      throws Exception {
    Files.writeString(
        Files.createDirectories(directory.resolve("servers")).resolve("a.json"),
        "{\"Server\" :\n true}");
    Files.writeString(
        Files.createDirectories(directory.resolve("clients")).resolve("a.hcl"),
        "server = false\nports { server = 8300 }\nverify_server_hostname = true");
    // With AOTMode=on, Java fails if it cannot use the cache.
    boolean trained = cached && Files.exists(directory.resolve("consul-kv/aot/trained"));
    String check = trained ? "-XX:AOTMode=on " : "";

    assertThat(javaFlags(check + (options == null ? "" : options), arguments))
        .contains("-XX:+Use" + collector + "GC")
        .doesNotContain("warning");
  }

  @ParameterizedTest
  @ProcessTier
  @CsvSource({
    "agent -server, 2g, 1024",
    "agent, 2g, 512",
    "kv, 2g, 256",
    "agent -server, 256g, 30720"
  })
  void theHeapFollowsTheRoleAndTheMachine(String arguments, String memory, long heapMib)
      throws Exception {
    // In a file, the launcher does not see the option that stands for the machine.
    Files.writeString(directory.resolve("machine"), "-XX:MaxRAM=" + memory);

    assertThat(javaFlags("@machine", arguments)).contains("-XX:MaxHeapSize=" + (heapMib << 20));
  }

  @Test
  @ProcessTier
  void onlyADevelopmentAgentIgnoresTheRecordedProfiles() throws Exception {
    assertThat(javaFlags("", "agent -dev")).contains("-XX:-AOTReplayTraining");
    for (String role : List.of("agent", "agent -server")) {
      assertThat(javaFlags("", role))
          .contains("-XX:Tier2InvokeNotifyFreqLog=")
          .doesNotContain("-XX:-AOTReplayTraining");
    }
  }

  /// The memory that is counted for large values depends on the size of G1's regions.
  @Test
  @ProcessTier
  void namingTheCollectorOfTheRoleKeepsItsSettings() throws Exception {
    assertThat(javaFlags("-XX:+UseG1GC", "agent -server"))
        .contains("-XX:MaxGCPauseMillis=20 ", "-XX:G1HeapRegionSize=4194304 ");
    assertThat(javaFlags("-XX:+UseSerialGC", "agent")).contains("-XX:MaxNewSize=16777216 ");
  }

  @ParameterizedTest
  @ProcessTier
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -server, -XX:MaxGCPauseMillis=90, -XX:MaxGCPauseMillis=90",
    "JDK_JAVA_OPTIONS, -server, -XX:-ExitOnOutOfMemoryError, -XX:-ExitOnOutOfMemoryError",
    "JAVA_TOOL_OPTIONS, -dev, -XX:+ShrinkHeapInSteps, -XX:+ShrinkHeapInSteps",
    "JAVA_TOOL_OPTIONS, -server, -XX:+UseParallelGC, -XX:+UseParallelGC",
    "JDK_JAVA_OPTIONS, -server, -Xmx48m, -XX:MaxHeapSize=50331648",
    "JAVA_TOOL_OPTIONS, -dev, -Xmn32m, -XX:MaxNewSize=33554432"
  })
  void optionsInTheVariablesOfJavaOverrideThoseOfTheLauncher(
      String variable, String role, String option, String flag) throws Exception {
    String print = "CONSUL_JAVA_OPTS=-XX:+PrintCommandLineFlags -version";

    assertThat(run("env", variable + "=" + option, print, consul(), "agent", role).lines())
        .filteredOn(line -> line.startsWith("-XX:"))
        .singleElement()
        .asString()
        .contains(flag + " ");
  }

  /// A release is built on one processor and runs on others.
  @ParameterizedTest
  @ProcessTier
  @CsvSource({"agent -server", "agent -dev", "kv get"})
  void usesNoMachineCodeFromTheCaches(String arguments) throws Exception {
    assertThat(javaFlags("", arguments)).contains("-XX:-AOTAdapterCaching ");
  }

  @Test
  @ProcessTier
  void theLauncherNeitherReadsNorChangesLowerCaseVariables() throws Exception {
    String script =
        """
        mkdir -p jdk/bin && echo 'JAVA_VERSION="25"' >jdk/release
        printf '#!/bin/sh\\necho "$@"; env' >jdk/bin/java && chmod +x jdk/bin/java
        variables=$(grep -ohE '[a-z]+' "$0" "${0%/*}"/../libexec/* | sort -u | sed 's/$/=mine/')
        env -i PATH="$PATH" JAVA_HOME=jdk JAVA_TOOL_OPTIONS=-ea $variables "$0" agent -config-dir=jdk
        """;

    String output = run("sh", "-c", script, consul());

    assertThat(output.lines().findFirst().orElseThrow()).doesNotContain("mine/");
    assertThat(output.lines().filter(line -> line.matches("[a-z]+=.*")))
        .contains("release=mine")
        .allMatch(line -> line.endsWith("=mine"));
  }

  private String javaFlags(String options, String arguments) throws Exception {
    String variable = "CONSUL_JAVA_OPTS=" + options + " -XX:+PrintCommandLineFlags -version";
    return run(
        Stream.concat(Stream.of("env", variable, consul()), Stream.of(arguments.split(" ")))
            .toArray(String[]::new));
  }

  /// All jars except the program itself, which is the subject of the bill of materials.
  private static List<Path> libraries() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("consul-kv/lib"))) {
      return files
          .filter(file -> file.toString().endsWith(".jar"))
          .filter(file -> !file.toFile().getName().matches("consul(-providers(-2)?)?\\.jar"))
          .toList();
    }
  }

  private static boolean hasEntry(Path jar, String pattern) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().anyMatch(entry -> entry.getName().matches(pattern));
    }
  }

  private String consul() {
    return directory.resolve("consul-kv/bin/consul").toString();
  }

  private List<String> serverCommand() {
    return List.of(
        consul(),
        "agent",
        "-server",
        "-bootstrap",
        "-ui",
        "-node=smoke",
        "-data-dir=data",
        "-bind=127.0.0.1",
        "-http-port=" + httpPort,
        "-dns-port=" + FreePort.next(),
        "-server-port=" + FreePort.next(),
        "-serf-lan-port=" + lanPort,
        "-serf-wan-port=" + FreePort.next());
  }

  private void withAgent(List<String> command, Steps steps) throws Exception {
    Path log = Files.createTempFile(directory, "agent", ".log");
    Process agent = start(command, log);
    try {
      Await.until(
          Duration.ofMinutes(1),
          () -> !agent.isAlive() || text(log).contains("Consul agent running!"),
          () -> "the agent to start:\n" + text(log));
      assertThat(agent.isAlive()).as(() -> text(log)).isTrue();
      steps.run();
      agent.destroy();
      assertThat(agent.waitFor(60, SECONDS)).as(() -> "stopped:\n" + text(log)).isTrue();
    } finally {
      agent.destroyForcibly().waitFor();
    }
  }

  /// Returns the output of a command, which must succeed.
  private String run(String... command) throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "command", ".log");
    Process process = start(List.of(command), output);
    try {
      assertThat(process.waitFor(60, SECONDS)).as("%s ended", List.of(command)).isTrue();
      assertThat(process.exitValue()).as("%s: %s", List.of(command), text(output)).isZero();
      return text(output);
    } finally {
      process.destroyForcibly();
    }
  }

  private Process start(List<String> command, Path output) throws IOException {
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    builder.environment().put("CONSUL_HTTP_ADDR", "127.0.0.1:" + httpPort);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  private String get(String path) throws IOException {
    try (InputStream body =
        URI.create("http://127.0.0.1:" + httpPort + path).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private interface Steps {
    void run() throws Exception;
  }
}
