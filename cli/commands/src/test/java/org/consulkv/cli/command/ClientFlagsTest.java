package org.consulkv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientFlagsTest {
  private static final String REFUSAL =
      "Bad request: Invalid query parameter: \"ns\" - Namespaces are a Consul Enterprise feature";

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONSUL_HTTP_TOKEN", "CONSUL_HTTP_TOKEN_FILE"})
  void sendsNoTokenOfAnHttpsAddressInPlainText(String variable, @TempDir Path folder)
      throws IOException {
    shell.with("CONSUL_HTTP_ADDR", "https://consul.example.com");
    shell.with(variable, Files.writeString(folder.resolve("token"), "secret").toString());
    agent.on("PUT /v1/kv/a", 200, "true");

    assertThat(shell.run("kv", "put", "-http-addr=" + agent.address(), "a", "1")).isOne();
    assertThat(shell.err()).contains(variable, "-token");
    assertThat(agent.requests()).isEmpty();

    assertThat(shell.run("kv", "put", "-http-addr=" + agent.address(), "-token=own", "a", "1"))
        .isZero();
  }

  @Test
  void reportsThatTheAgentHasNoNamespaces() {
    agent.on("PUT /v1/kv/foo?ns=team-a", 400, REFUSAL);
    assertThat(shell.run("kv", "put", "-namespace=team-a", "foo", "bar")).isEqualTo(1);
    assertThat(shell.err()).contains(REFUSAL);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv get foo",
        "kv get -recurse foo",
        "kv get -keys foo",
        "kv delete foo",
        "kv delete -recurse foo",
        "kv put foo bar",
        "kv export foo",
        "catalog services",
        "services register -name=web",
        "services deregister -id=web",
      })
  void sendTheNamespaceAndThePartitionWithEveryRequest(String line) {
    List<String> words = List.of(line.split(" "));
    shell
        .with("CONSUL_NAMESPACE", "team-a")
        .with("CONSUL_PARTITION", "west")
        .run(words.toArray(String[]::new));
    assertThat(agent.requests())
        .isNotEmpty()
        .allSatisfy(request -> assertThat(request).contains("ns=team-a", "partition=west"));
  }

  @Test
  void preferAFlagToItsEnvironmentVariable() {
    shell
        .with("CONSUL_NAMESPACE", "team-a")
        .with("CONSUL_PARTITION", "west")
        .run("kv", "get", "-namespace=team-b", "-partition=east", "foo");
    assertThat(agent.requests()).containsExactly("GET /v1/kv/foo?ns=team-b&partition=east");
  }
}
