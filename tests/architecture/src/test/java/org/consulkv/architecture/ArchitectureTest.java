package org.consulkv.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.Ascii;
import org.junit.jupiter.api.Test;

/// Dependencies that the poms of the modules cannot forbid.
class ArchitectureTest {
  static final JavaClasses CLASSES =
      new ClassFileImporter()
          .importPaths(Repository.modules().stream().map(Repository::classes).toList());

  private static final String[] LIBRARIES = {
    "org.apache.ratis..",
    "io.netty..",
    "tools.jackson..",
    "org.slf4j..",
    "ch.qos..",
    "io.micrometer.."
  };

  @Test
  void stateDependsOnlyOnTheRuntimeAndItsCodec() {
    classes()
        .that()
        .resideInAPackage("org.consulkv.state..")
        .should()
        .onlyDependOnClassesThat(
            JavaClass.Predicates.resideInAnyPackage(
                    "org.consulkv.state..",
                    "org.consulkv.ports..",
                    "org.consulkv.base.binary",
                    "org.consulkv.base.check",
                    "org.consulkv.base.collection",
                    "org.consulkv.base.digest",
                    "org.consulkv.base.text..",
                    "java.lang..",
                    "java.util..",
                    "java.io",
                    "java.nio",
                    "java.nio.charset",
                    "java.time",
                    "java.math",
                    "com.google.protobuf",
                    "com.google.errorprone.annotations..",
                    "org.jspecify.annotations")
                .or(JavaClass.Predicates.belongToAnyOf(Ascii.class, AddressFormat.class)))
        .check(CLASSES);
  }

  @Test
  void theCoreOfGossipHasNoInputOutputOrThreads() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "org.consulkv.gossip.swim..",
            "org.consulkv.gossip.serf..",
            "org.consulkv.gossip.wire..",
            "org.consulkv.base.msgpack..",
            "org.consulkv.gossip.coordinate..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "org.consulkv.gossip.net..", "org.slf4j..", "java.nio.file..", "java.util.concurrent..")
        .check(CLASSES);
  }

  /// Other modules describe their messages in schemas. The gRPC health check and OTLP are protocols
  /// of others.
  @Test
  void onlyStateChecksAndMetricsEncodeProtobufByHand() {
    onlyIn(
        "com.google.protobuf..",
        "org.consulkv.state..",
        "org.consulkv.checks..",
        "org.consulkv.telemetry.metrics");
  }

  @Test
  void onlyConsensusUsesRatis() {
    onlyIn("org.apache.ratis..", "org.consulkv.consensus..");
  }

  /// Its other types are public only because it has several packages.
  @Test
  void otherModulesUseOnlyTheEntryPointsOfConsensus() {
    noClasses()
        .that()
        .resideOutsideOfPackage("org.consulkv.consensus..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "org\\.consulkv\\.consensus\\."
                + "(?!config\\.|(peer\\.RaftPeerFilter|storage\\.LogRecovery)\\b)[a-z]+\\..*")
        .check(CLASSES);
  }

  @Test
  void onlyModulesWithSocketsUseNetty() {
    onlyIn(
        "io.netty..",
        "org.consulkv.http..",
        "org.consulkv.checks..",
        "org.consulkv.benchmarks.load..",
        "org.consulkv.benchmarks.fleet..",
        "org.consulkv.rpc..",
        "org.consulkv.interop.rpc..",
        "org.consulkv.mesh.routes..",
        "org.consulkv.dns..",
        "org.consulkv.gossip.net..");
  }

  /// It builds operations. HTTP/2 is only the transport of the subscriptions that it receives.
  @Test
  void theProtocolOfConsulBuildsNoUrlAndNoHttpRequest() {
    noClasses()
        .that()
        .resideInAPackage("org.consulkv.interop.rpc..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "(org\\.consulkv\\.(http|client)|java\\.net\\.http)\\..*|java\\.net\\.UR[IL].*"
                + "|io\\.netty\\.handler\\.codec\\.http\\..*(Request|QueryString).*")
        .check(CLASSES);
  }

  @Test
  void onlyItsParserCallsTheLibraryForRegularExpressions() {
    onlyIn("com.google.re2j..", "org.consulkv.limits.regex..");
  }

  /// Only one package of the agent uses gossip; the others see members and servers.
  @Test
  void onlyTheClusterPackageOfTheAgentUsesGossip() {
    onlyIn(
        "org.consulkv.gossip..",
        "org.consulkv.gossip..",
        "org.consulkv.membership.pool..",
        "org.consulkv.benchmarks..");
  }

  @Test
  void onlyPkiUsesBouncyCastle() {
    onlyIn("org.bouncycastle..", "org.consulkv.pki..");
  }

  /// That class passes only bounded input to it.
  @Test
  void onlyJwtKeyUsesNimbus() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName("org.consulkv.login.server.JwtKey")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.nimbusds..")
        .check(CLASSES);
  }

  /// Everything else records through `Metrics`, which has only declared metrics.
  @Test
  void onlyTelemetryAndLibrariesForApplicationsUseMicrometer() {
    onlyUsedBy(
        "io\\.micrometer\\..*",
        "telemetry\\.metrics\\.\\w+|embedded\\.EmbeddedAgent|spring\\.ConsulKvAutoConfiguration");
  }

  /// Commands that read no YAML must not load it.
  @Test
  void onlyReadersOfYamlFilesUseSnakeYaml() {
    onlyUsedBy(
        "org\\.snakeyaml\\.(?!.*\\.YamlUnicodeReader\\.).*",
        "cli\\.directory\\.Yaml(Parser|Tabs)|autojoin\\.Kubeconfig");
    onlyUsedBy("org\\.snakeyaml\\..*\\.YamlUnicodeReader\\..*", "base\\.file\\.TextFiles");
  }

  /// Users' files are decoded by `TextFiles`. The exceptions read what the system or this program
  /// has written, typed answers, or bytes. The Java client and its JUnit extension lack `base`.
  @Test
  void onlyTextFilesDecodesTheFilesOfUsers() {
    String exceptions =
        "(testkit|benchmarks|applications|simulator|faults|examples)\\..*"
            + "|(environment|telemetry|consensus)\\..*|runtime\\.snapshot\\.SafetySnapshotFiles"
            + "|.*\\.(NetworkInterfaces|BindingFile|FormerNames|CheckResumption|SecureFiles|HostInfo"
            + "|CompletionInstall|Draft|RaftRecover|StartupCacheTraining|MachineName|NativeProcess"
            + "|MigrateFollow|ProcessMark|DirectoryStore)"
            + "|gossip\\.net\\.SnapshotFile|demo\\.Supervisor"
            + "|client\\.(AgentTls|TokenSource|StateDirectory)";
    onlyUsedBy(
        "java\\.nio\\.file\\.Files\\.(readString|readAllLines|lines|newBufferedReader)\\(.*"
            + "|java\\.(io\\.(File|InputStream)Reader|util\\.Scanner)\\.<init>.*",
        exceptions);
    onlyUsedBy(
        ".*\\.(InputFiles\\.(read|dataOf)|Pipes\\.read)\\(.*",
        "base\\.(file\\.TextFiles|pem\\.PemStores)|cli\\.(command\\.InputFiles|kv\\.KvPut)");
    String reads =
        "java\\.nio\\.file\\.Files\\.(readAllBytes|newInputStream)\\(.*"
            + "|java\\.io\\.FileInputStream\\.<init>.*|.*\\.Terminal\\.in\\(\\)";
    DescribedPredicate<JavaAccess<?>> reading = targetMatches(reads);
    noClasses()
        .that(
            describe(
                "read files",
                (JavaClass type) -> type.getAccessesFromSelf().stream().anyMatch(reading)))
        .and()
        .haveNameNotMatching("org\\.consulkv\\.(" + exceptions + ")(\\$.*)?")
        .should()
        .accessTargetWhere(targetMatches("java\\.lang\\.String\\.<init>\\(\\[B.*"))
        .check(CLASSES);
  }

  @Test
  void onlyTheirAdaptersUseSpringAndGrpc() {
    onlyIn("org.springframework..", "org.consulkv.spring..", "org.consulkv.applications..");
    onlyIn("io.grpc..", "org.consulkv.grpc..", "org.consulkv.applications..");
  }

  @Test
  void onlyDnsUsesDnsjava() {
    onlyIn("org.xbill..", "org.consulkv.dns..");
  }

  /// The command line starts fast because it loads few classes. Of SnakeYAML, another rule allows
  /// only the reader of Unicode text.
  @Test
  void keepsTheBaseFreeOfEverythingButTheJdk() {
    classes()
        .that()
        .resideInAnyPackage("org.consulkv.base..", "org.consulkv.net")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "org.consulkv.base..",
            "org.consulkv.net",
            "java..",
            "javax..",
            "org.snakeyaml.engine.v2.api",
            "org.w3c.dom",
            "org.xml.sax..",
            "com.google.errorprone.annotations..",
            "org.jspecify.annotations")
        .check(CLASSES);
  }

  /// Applications get it with the Java client.
  @Test
  void theProtocolsOfClientsDependOnlyOnTheJdk() {
    classes()
        .that()
        .resideInAPackage("org.consulkv.protocol..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "org.consulkv.protocol..",
            "org.consulkv.net",
            "java..",
            "javax.net.ssl",
            "jdk.net",
            "org.jspecify.annotations")
        .check(CLASSES);
  }

  /// Options of commands have such names too, followed by a placeholder in upper case.
  @Test
  void onlyBlockingQueryNamesTheParametersOfABlockingQuery() throws IOException {
    Pattern parameter =
        Pattern.compile(
            "\"(index|hash|wait)\"(?!,\\s+\"[A-Z]+\")|[\"?&](index|hash|wait)=(?![A-Z])");
    assertThat(clientsThatSpell(parameter)).containsExactly("BlockingQuery.java");
  }

  /// `Transport` has the probe for extensions. `StateDirectory` builds no request, but recognizes
  /// these paths for the names of its files.
  @Test
  void onlyKvCallsSpellsThePathsOfKeys() throws IOException {
    assertThat(clientsThatSpell(Pattern.compile("\"/v1/kv")))
        .containsExactlyInAnyOrder("KvCalls.java", "Transport.java", "StateDirectory.java");
  }

  /// The names of the clients' main files that contain this outside comments.
  private static List<String> clientsThatSpell(Pattern text) throws IOException {
    List<String> users = new ArrayList<>();
    for (Path file : Repository.sources()) {
      if (isOfClient(file)
          && file.toString().contains("/src/main/")
          && text.matcher(Files.readString(file).replaceAll("(?m)^ *//.*", "")).find()) {
        users.add(file.getFileName().toString());
      }
    }
    return users;
  }

  /// A decision about a retry needs the budget, `Retry-After` or jitter. The exceptions choose an
  /// instance or a port, or use only the public API of the Java client.
  @Test
  void onlyRetriesDecidesWhenClientsRepeatARequest() {
    String deciding =
        "org\\.consulkv\\.protocol\\.http\\.(RetryBudget\\.(tryTake|refund)|ClientError\\.retryAfter)\\(.*";
    onlyUsedBy(deciding, "protocol\\.retry\\.Retries");
    noClasses()
        .that(describe("are clients", (JavaClass type) -> isOfClient(file(type))))
        .and()
        .haveNameNotMatching(
            "org\\.consulkv\\.(protocol\\.(retry\\.Retries|http\\.SystemClock)|client\\.LoadBalancer"
                + "|embedded\\.LoopbackPorts|grpc\\.ConsulNameResolver)(\\$.*)?")
        .should()
        .accessTargetWhere(
            targetMatches(
                "java\\.util\\.(Random|concurrent\\.ThreadLocalRandom)\\..*|.*\\.(Math|ClientClock)\\.random\\(\\)"))
        .check(CLASSES);
  }

  @Test
  void theRuntimeUsesNoLibraries() {
    noClasses()
        .that()
        .resideInAPackage("org.consulkv.ports..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(LIBRARIES)
        .check(CLASSES);
  }

  /// Private members of a library can change in any release. The exceptions access our own classes,
  /// or a record that the caller passes for that purpose. Only `OpenSegment` reaches into a library
  /// (ADR 0227).
  @Test
  void nothingOpensPrivateMembersByReflection() {
    onlyUsedBy(
        "java\\.lang\\..*\\.(setAccessible|trySetAccessible|privateLookupIn)\\(.*",
        "state\\.HeapSize|server\\.format\\.json\\.RecordAccess|client\\.RecordBinder"
            + "|base\\.collection\\.OrderedKey(\\$1)?"
            + "|consensus\\.ratis\\.OpenSegment|testkit\\..*|.*\\.jmh_generated\\..*");
  }

  /// A mapping names components by strings, which are checked when its class is initialized.
  @Test
  void everyJsonMappingCanBeCreated() throws ClassNotFoundException {
    List<String> owners =
        CLASSES.stream()
            .filter(type ->
                type.getFields().stream()
                    .anyMatch(field -> field.getRawType().getSimpleName().equals("JsonMapping")))
            .map(JavaClass::getName)
            .toList();

    assertThat(owners).contains("org.consulkv.server.discovery.catalog.CatalogJson");
    for (String owner : owners) {
      assertThat(Class.forName(owner).getName()).isEqualTo(owner);
    }
  }

  /// Java has no API for what these classes do. Speed is no reason to add one.
  @Test
  void onlySignalsProcessesDatagramsAndInodesNeedNativeCalls() {
    onlyUsedBy(
        "org\\.consulkv\\.base\\.process\\.CLibrary\\..*",
        "checks\\.probe\\.command\\.ProcessGroup|environment\\.process\\.IgnoredSignals|telemetry\\.unix\\.\\w+"
            + "|base\\.process\\.(CLibrary|NativeProcess|OrphanReaper)"
            + "|process\\.(ProcessMark|Signal|SignalCatcher)");
    onlyUsedBy(
        "(java\\.lang\\.foreign\\.Linker|sun\\.misc)\\..*|java\\.lang\\.(System|Runtime)\\.load(Library)?\\(.*",
        "base\\.process\\.CLibrary");
  }

  @Test
  void theLauncherHasNoCompilerDirectivesAndOpensNoModules() throws IOException {
    Path dist = Repository.module("app").resolve("src/dist");
    for (String folder : List.of("bin", "jvm", "libexec")) {
      for (Path file : Repository.filesUnder(dist.resolve(folder), "").toList()) {
        assertThat(Files.isDirectory(file) ? "" : Files.readString(file))
            .doesNotContain("CompileCommand", "CompilerDirectives", "--add-opens", "--add-exports");
      }
    }
  }

  @Test
  void packagesHaveMeaningfulNames() {
    Stream.of("util", "utils", "impl", "dto", "helper", "helpers", "handlers", "common", "misc")
        .forEach(name ->
            noClasses().should().resideInAPackage("org.consulkv.." + name + "..").check(CLASSES));
  }

  /// @param members a pattern for qualified names of fields, and of methods with their parameters
  /// @param users a pattern for names of classes, without `org.consulkv.`
  private static void onlyUsedBy(String members, String users) {
    noClasses()
        .that()
        .haveNameNotMatching("org\\.consulkv\\.(" + users + ")(\\$.*)?")
        .should()
        .accessTargetWhere(targetMatches(members))
        .check(CLASSES);
  }

  private static DescribedPredicate<JavaAccess<?>> targetMatches(String members) {
    Pattern pattern = Pattern.compile(members);
    return describe(
        "the target matches " + members,
        access -> pattern.matcher(access.getTarget().getFullName()).matches());
  }

  private static Path file(JavaClass type) {
    return Path.of(type.getSource().orElseThrow().getUri());
  }

  /// @param file a source or a class
  private static boolean isOfClient(Path file) {
    return Repository.ROOT
        .relativize(file)
        .toString()
        .matches("(sdk|cli|app/(embedded|junit)|extensions/.*/cli)/.*");
  }

  private static void onlyIn(String library, String... users) {
    noClasses()
        .that()
        .resideOutsideOfPackages(users)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(CLASSES);
  }
}
