package org.consulkv.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.FileInputs;
import org.consulkv.cli.command.Terminal;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Every command reads a text file with CRLF, a byte order mark or UTF-16 like a clean one, and
/// replaces no invalid byte. A command with a new file option fails here until it has a row.
@ProcessTier
class UsersFilesTest {
  private static final String RULES = "key_prefix \"büro/\" {\n policy = \"deny\"\n}\n";
  private static final String TEMPLATED =
      "TemplatedPolicy \"builtin/service\" {\n Name = \"büro\"\n}\n";
  private static final String SERVICE = "service {\n name = \"web\"\n id = \"büro\"\n}\n";
  private static final String ENTRY = "Kind = \"service-defaults\"\nName = \"büro\"\n";
  private static final String EXPORT = "[\n{\"key\":\"büro\",\"value\":\"\"}]\n";
  private static final String OBJECT = "{\n\"Name\":\"büro\",\"TTL\":\"1m\"}\n";
  private static final String BASE64 = "YsO8cm8="; // büro
  private static final String TOKEN = "s3cret\n";
  private static final String METHOD = "acl auth-method create -name=a -type=kubernetes ";
  private static final String TLS = "kv put -http-addr=HTTPS ";
  private static final String SIGN = "tls cert create -cli -additional-ipaddress=none ";

  /// Files that are written, that are bytes, or that are no files.
  private static final String NO_TEXTS =
      "kv put|services run -config|snapshot \\w+|kv export -snapshot|alert setup|secure init|debug"
          + " -output|.* -(token-sink-file|data-dir|socket)|connect envoy"
          + " -(admin|envoy|prometheus)-.*|agent -(pid-file|log-file|ui-dir|ui-content-path)";

  /// It needs a start of the agent; see `SecureModeTest`.
  private static final String JOIN_FILE = "agent -secure-join";

  @TempDir private static Path folder = Path.of("");
  private static @Nullable TestAgent agent;

  /// @param inputs a pattern for the [FileInputs] that share this code
  /// @param line `{}` is the file, which is also standard input, and `{dir}` its directory
  /// @param effect appears in the requests or the output if the file was understood
  record Row(String inputs, String line, String file, String text, String effect) {
    Row(String inputs, String line, String text, String effect) {
      this(inputs, line, "file.hcl", text, effect);
    }

    @Override
    public String toString() {
      return line + " " + file;
    }
  }

  static Stream<Row> table() throws IOException {
    String client = "-client-cert=PEM/own.pem -client-key=PEM/own-key.pem a";
    String trust = "-ca-file=PEM/ca.pem ";
    return Stream.of(
        new Row(".* -token-file", "kv get -token-file={} a", TOKEN, "Token: s3cret\r"),
        new Row(
            "migrate \\w+ -from-token-file",
            "migrate switch -dry-run -from=FAKE -from-token-file={}",
            TOKEN,
            "GET /v1/"),
        pem(".* -(from-)?ca-file", TLS + "-ca-file={} " + client, "ca.pem", "Success"),
        pem(".* -ca-path", TLS + "-ca-path={dir} " + client, "ca.pem", "Success"),
        pem(
            ".* -(from-)?client-cert",
            TLS + trust + "-client-cert={} -client-key=PEM/own-key.pem a",
            "own.pem",
            "Success"),
        pem(
            ".* -(from-)?client-key",
            TLS + trust + "-client-cert=PEM/own.pem -client-key={} a",
            "own-key.pem",
            "Success"),
        pem("tls cert create -ca", SIGN + "-ca={} -key=PEM/root-key.pem", "root.pem", "Using"),
        pem("tls cert create -key", SIGN + "-ca=PEM/root.pem -key={}", "root-key.pem", "Using"),
        new Row("acl bootstrap", "acl bootstrap {}", TOKEN, "\"s3cret\""),
        new Row("acl bootstrap", "acl bootstrap -", TOKEN, "\"s3cret\""),
        new Row("acl policy \\w+ -rules", "acl policy create -name=a -rules=@{}", RULES, "büro"),
        new Row("acl policy \\w+ -rules", "acl policy create -name=a -rules=-", RULES, "büro"),
        new Row(
            "acl policy create -from-token",
            "acl policy create -name=a -from-token=@{}",
            TOKEN,
            "translate/s3cret"),
        new Row(
            "acl translate-rules", "acl translate-rules @{}", RULES.replace("_prefix", ""), "büro"),
        new Row(
            "acl (role|token) \\w+ -(\\w+-)?templated-policy-file",
            "acl role create -name=a -templated-policy-file={}",
            TEMPLATED,
            "büro"),
        new Row(
            "acl templated-policy preview -file",
            "acl templated-policy preview -file={}",
            TEMPLATED,
            "büro"),
        new Row("acl auth-method \\w+ -config", METHOD + "-config=@{}", OBJECT, "büro"),
        new Row(
            "acl auth-method \\w+ -kubernetes-ca-cert",
            METHOD + "-kubernetes-host=h -kubernetes-service-account-jwt=j -kubernetes-ca-cert=@{}",
            "büro\n",
            "büro"),
        new Row(
            "login -bearer-token-file",
            "login -method=a -bearer-token-file={} -token-sink-file={dir}/sink",
            TOKEN,
            "\"s3cret\""),
        new Row("config write", "config write {}", ENTRY, "büro"),
        new Row("config write", "config write -", ENTRY, "büro"),
        new Row("config delete -filename", "config delete -filename={}", ENTRY, "b%C3%BCro"),
        new Row(
            "connect ca set-config -config-file",
            "connect ca set-config -config-file={}",
            OBJECT,
            "büro"),
        new Row("intention create -file", "intention create -file {}", OBJECT, "büro"),
        new Row("kv bind -check-file", "kv bind -check-file={} a", OBJECT, "büro"),
        new Row("kv import", "kv import @{}", EXPORT, "b%C3%BCro"),
        new Row("kv import", "kv import -", EXPORT, "b%C3%BCro"),
        new Row("kv sync", "kv sync -expand {dir} a/", "f.json", OBJECT, BASE64),
        new Row("kv sync", "kv sync -expand {dir} a/", "f.yaml", "a: büro\n", BASE64),
        new Row("kv sync", "kv sync -expand {dir} a/", "f.properties", "a=büro\n", BASE64),
        new Row("services register", "services register {}", SERVICE, "büro"),
        new Row("services deregister", "services deregister {}", SERVICE, "/v1/agent/"),
        new Row(
            "validate|agent -config-(file|dir)",
            "validate {dir}",
            "data_dir = \"" + folder + "\"\nbind_addr = \"127.0.0.1\"\n" + SERVICE,
            "is valid"));
  }

  private static Row pem(String inputs, String line, String file, String effect)
      throws IOException {
    return new Row(inputs, line, file, "# büro\n" + Files.readString(folder.resolve(file)), effect);
  }

  @BeforeAll
  static void start() throws IOException, GeneralSecurityException {
    new TestCertificateAuthority(folder).certify("own", "localhost");
    KeyPair keys = Issuer.newKeys();
    var root =
        new CertificateRequest(
            "root",
            List.of(),
            List.of(),
            List.of(),
            true,
            List.of(),
            List.of(),
            Duration.ofDays(1));
    Files.writeString(
        folder.resolve("root.pem"),
        Issuer.of("root", keys).sign(root, keys.getPublic(), InstantSource.system()));
    Files.writeString(folder.resolve("root-key.pem"), Issuer.pem(keys.getPrivate()));
    agent =
        new TestAgent(
            """
            ports { https = HTTPS }
            acl { enabled = true default_policy = "allow" tokens { initial_management = "root" } }
            tls { https {
              ca_file = "PEM/ca.pem" cert_file = "PEM/own.pem" key_file = "PEM/own-key.pem"
              verify_incoming = true
            } }
            """
                .replace("PEM", folder.toString()));
    agent.awaitRegistered();
  }

  @AfterAll
  static void stop() throws IOException {
    requireNonNull(agent).close();
  }

  @Test
  void everyFileOfEveryCommandHasARow() throws IOException {
    List<String> patterns =
        Stream.concat(table().map(Row::inputs), Stream.of(NO_TEXTS, JOIN_FILE)).toList();
    List<String> inputs = FileInputs.all();

    assertThat(inputs).filteredOn(input -> patterns.stream().noneMatch(input::matches)).isEmpty();
    assertThat(patterns).filteredOn(it -> inputs.stream().noneMatch(i -> i.matches(it))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("table")
  void readsAFileAsPeopleSaveIt(Row row, @TempDir Path directory) throws IOException {
    Path file = directory.resolve(row.file());
    String clean = run(row, file, row.text().getBytes(UTF_8));
    assertThat(clean).contains(row.effect());

    String windows = row.text().replace("\n", "\r\n");
    assertThat(run(row, file, windows.getBytes(UTF_8))).as("CRLF").isEqualTo(clean);
    for (Charset encoding : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      assertThat(run(row, file, ("\uFEFF" + windows).getBytes(encoding)))
          .as("%s with a byte order mark", encoding)
          .isEqualTo(clean);
    }

    boolean allowsLatin1 = row.file().matches(".*\\.(pem|properties)");
    if (allowsLatin1) {
      assertThat(run(row, file, row.text().getBytes(ISO_8859_1))).isEqualTo(clean);
    }
    String invalid = (allowsLatin1 ? "ï»¿" : "") + "\nü" + row.text();
    if (row.file().endsWith(".pem")) { // as in Go, no byte around the blocks matters
      assertThat(run(row, file, invalid.getBytes(ISO_8859_1))).isEqualTo(clean);
      return;
    }
    assertThat(run(row, file, invalid.getBytes(ISO_8859_1)))
        .contains((row.line().endsWith("-") ? "stdin" : file) + ":2: invalid UTF-8")
        .doesNotStartWith("0")
        .doesNotContain("PUT /", "POST /", "DELETE /");
  }

  @Test
  void aValueKeepsItsBytes(@TempDir Path directory) throws IOException {
    byte[] value = "ï»¿ü\r\n".getBytes(ISO_8859_1);
    Path file = Files.write(directory.resolve("value"), value);

    assertThat(requireNonNull(agent).consul("kv", "put", "raw", "@" + file)).startsWith("Success");
    try (Response stored = agent.client().get("/v1/kv/raw?raw").sendOk()) {
      assertThat(stored.bytes()).isEqualTo(value);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PUT | acl/policy | {"Name":"a","Rules":"key \\"büro\\" { policy = \\"deny\\" }"}
          PUT | acl/role | {"Name":"a","Description":"büro"}
          POST | acl/rules/translate | key "büro" { policy = "deny" }
          PUT | config | {"Kind":"service-defaults","Name":"a","Meta":{"a":"büro"}}
          POST | connect/intentions | {"SourceName":"büro","DestinationName":"a","Action":"deny"}
          PUT | agent/service/register | {"Name":"a","Tags":["büro"]}
          PUT | agent/check/register | {"Name":"büro","TTL":"1m"}
          """)
  void theApiReplacesNoByteOfSuchAText(String method, String path, String body) {
    assertThat(send(method, path, body.getBytes(ISO_8859_1)))
        .doesNotStartWith("2")
        .contains("body:1: invalid UTF-8");
    assertThat(send(method, path, body.getBytes(UTF_8))).startsWith("200");
  }

  private static String send(String method, String path, byte[] body) {
    var client = requireNonNull(agent).client();
    try (Response answer =
        client.request(method, "/v1/" + path + "?token=root").body(body).send()) {
      return answer.status() + " " + answer.text();
    }
  }

  /// Returns the exit status, the output and the requests. Rules keep their line breaks, so an
  /// escaped CRLF counts as LF.
  private static String run(Row row, Path file, byte[] content) throws IOException {
    Files.write(file, content);
    try (var fake = new FakeAgent()) {
      fake.on("GET /v1/kv/a/?recurse=", 404, "", "X-Consul-Index: 1");
      String line =
          row.line()
              .replace("HTTPS", "https://127.0.0.1:" + requireNonNull(agent).securePort)
              .replace("FAKE", fake.address())
              .replace("PEM", folder.toString())
              .replace("{dir}", String.valueOf(file.getParent()))
              .replace("{}", file.toString());
      var out = new ByteArrayOutputStream();
      var environment = Map.of("CONSUL_HTTP_ADDR", fake.address());
      var terminal = new Terminal(environment, new ByteArrayInputStream(content), out, out);
      int status = Main.cli().run(List.of(line.split(" ")), terminal);
      String token =
          fake.requests().isEmpty()
              ? ""
              : fake.lastHead().replaceAll("(?m)^(?!X-Consul-Token).*\r\n", "");
      return (status + " " + out.toString(UTF_8).replace("\r\n", "\n") + fake.requests() + token)
          .replace("\\r\\n", "\\n")
          .replace(fake.address(), "FAKE");
    }
  }
}
