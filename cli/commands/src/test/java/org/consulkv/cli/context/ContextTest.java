package org.consulkv.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContextTest {
  private static final String INIT = "secure init -server=10.0.0.1 -load-balancer=lb.example ";

  private final FakeAgent production = new FakeAgent().otherwise(200, "true");
  private final FakeAgent other = new FakeAgent().otherwise(200, "true");
  private final CliRunner shell = new CliRunner();
  @TempDir Path home;

  @BeforeEach
  void select() {
    shell.with("HOME", home.toString());
    assertThat(run("context add -token=secret -http-addr=" + production.address() + " prod"))
        .isZero();
    assertThat(run("context use prod")).isZero();
  }

  @AfterEach
  void close() {
    production.close();
    other.close();
  }

  private int run(String line) {
    return shell.run(line.split(" ", -1));
  }

  private Path file() {
    return home.resolve(".config/consul-kv/contexts.json");
  }

  @Test
  void keepsTokensAndPasswordsPrivate() throws IOException {
    assertThat(run("context add -http-addr=https://me:secret@proxy:1 proxy")).isZero();
    assertThat(shell.out()).isEqualTo("Saved context proxy (https://proxy:1)\n");
    assertThat(run("context list")).isZero();
    assertThat(shell.out()).containsPattern("prod +\\S+ +yes").doesNotContain("secret");
    assertThat(run("context list -format=json")).isZero();
    assertThat(shell.out()).contains("\"Selected\": true").doesNotContain("secret");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv put a 1", "context list"})
  void warnsAboutAFileThatIsNotPrivate(String line) throws IOException {
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));

    assertThat(run(line)).isZero();
    assertThat(shell.err()).contains(file().toString(), "chmod 600");
  }

  @Test
  void theFlagOverridesAllVariables() {
    shell.with("CONSUL_HTTP_ADDR", other.address()).with("CONSUL_HTTP_TOKEN", "inherited");
    shell.with("CONSUL_HTTP_SSL", "true").with("CONSUL_HTTP_AUTH", "a:b");
    shell.with("CONSUL_NAMESPACE", "team").with("CONSUL_CONTEXT", "absent");
    assertThat(run("kv put -context=prod a 1")).isZero();
    assertThat(production.lastHead())
        .contains("secret")
        .doesNotContain("inherited", "Authorization", "team");
  }

  @Test
  void anAddressIgnoresTheWholeSelection() {
    assertThat(run("kv put -http-addr=" + other.address() + " a 1")).isZero();
    assertThat(other.lastHead()).doesNotContain("secret");
    shell.with("CONSUL_HTTP_ADDR", other.address());
    assertThat(run("kv put a 1")).isZero();
    assertThat(other.lastHead()).doesNotContain("secret");
    assertThat(production.requests()).isEmpty();

    assertThat(run("context use prod")).isZero();
    assertThat(shell.err()).contains("unset CONSUL_HTTP_ADDR");
  }

  @Test
  void theVariableNamesAContextUnlessAnotherNamesAnAddress() {
    assertThat(run("context add -http-addr=" + other.address() + " dev")).isZero();
    shell.with("CONSUL_CONTEXT", "dev");
    assertThat(run("kv put a 1")).isZero();
    assertThat(other.lastHead()).doesNotContain("secret");

    shell.with("CONSUL_HTTP_ADDR", production.address());
    assertThat(run("kv put a 1")).isOne();
    assertThat(shell.err()).contains("CONSUL_CONTEXT", "CONSUL_HTTP_ADDR", "-context");
    assertThat(production.requests()).isEmpty();
  }

  @Test
  void warnsThatTheSelectionIgnoresATokenOfTheEnvironment() {
    shell.with("CONSUL_HTTP_TOKEN", "inherited");
    assertThat(run("kv put a 1")).isZero();
    assertThat(production.lastHead()).contains("secret");
    assertThat(shell.err()).contains("ignores CONSUL_HTTP_TOKEN");

    assertThat(run("kv put -token=own a 1")).isZero();
    assertThat(production.lastHead()).contains("own").doesNotContain("secret");
    assertThat(shell.err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"context use none", "context remove prod"})
  void endsTheSelection(String line) {
    assertThat(run(line)).isZero();
    assertThat(run("context list")).isZero();
    assertThat(shell.out()).doesNotContain("yes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv delete a",
        "kv purge a",
        "keyring -remove=a",
        "kv rollback a",
        "snapshot restore absent",
        "acl token delete -id=a",
        "operator raft remove-peer -id=a"
      })
  void aCommandThatDeletesOrRestoresNamesItsContextOnATerminal(String line) {
    int _ = run(line);
    assertThat(shell.err()).doesNotContain("Using context");
    shell.onScreen();
    int _ = run(line);
    assertThat(shell.err()).startsWith("Using context prod (" + production.address() + ")\n");
    assertThat(run("kv put a 1")).isZero();
    assertThat(shell.err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "kv put -context=typo a 1, Choose one of: prod",
    "kv put -context= a 1, there is no context",
    "kv put -context=prod -http-addr=127.0.0.1:1 a 1, Remove one",
    "context use typo, Choose one of: prod",
    "context remove typo, Choose one of: prod",
    "context add -http-addr=a:1 prod, -replace",
    "context add -http-addr=a:1 none, cannot name a context",
    "context add -http-addr=a:1 a/b, cannot name a context",
    "context add new, Add -http-addr",
    "context add -http-addr=ftp://a new, scheme",
    "context add -http-addr=a:1 -token= new, -token is empty",
    "context add -http-addr=a:1 -token=a\tb new, control character",
    "context add -http-addr=a:1 -token-file=absent new, could not read",
    "context add -http-addr=a:1 -tls-server-name=a new, https://",
    "context add -http-addr=https://a:1 -client-cert=a new, -client-key",
    "secure init -context=new absent, needs -load-balancer",
    INIT + "-context=prod absent, Nothing was created"
  })
  void aMistakeChangesNothing(String line, String message) throws IOException {
    String before = Files.readString(file());
    assertThat(run(line)).isOne();
    assertThat(shell.err()).contains(message);
    assertThat(file()).hasContent(before);
    assertThat(production.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{secret",
        "[]",
        "{\"contexts\":{}}",
        "{\"Contexts\":{\"a\":{\"CONSUL_HTTP_ADDR\":\"a:1\",\"TOKEN\":\"secret\"}}}",
        "{\"Contexts\":{\"a\":{}}}",
        "{\"Contexts\":{\"a\":1}}"
      })
  void aDamagedFileStopsOnlyTheCommandsThatNeedIt(String text) throws IOException {
    Files.writeString(file(), text);
    assertThat(run("kv put a 1")).isOne();
    assertThat(shell.err()).contains(file().toString()).doesNotContain("secret");
    assertThat(run("kv put -http-addr=" + other.address() + " a 1")).isZero();
  }
}
