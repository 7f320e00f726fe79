package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With `-format=json`, commands print one JSON value and nothing else.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class JsonOutputTest {
  private final TestAgent agent = new TestAgent("encrypt = \"AAAAAAAAAAAAAAAAAAAAAA==\"");

  JsonOutputTest() throws IOException {}

  @BeforeAll
  void fill() {
    Await.until(() -> agent.get("/v1/kv-history/a").startsWith("404"));
    Await.until(() -> agent.get("/v1/catalog/services").contains("consul"));
    agent.consul("kv", "put", "-ttl=1h", "a/b", "1");
    agent.consul("intention", "create", "web", "db");
    agent.consul("maint", "-enable", "-reason=repair");
  }

  @AfterAll
  void close() throws IOException {
    agent.close();
  }

  @ParameterizedTest
  @CsvSource({
    "catalog datacenters,, dc1",
    "catalog nodes,, node1",
    "catalog nodes, -service=none, []",
    "catalog services,, consul",
    "config list, -kind=service-intentions, db",
    "info,, raft",
    "intention check, web db, true",
    "intention get, web db, allow",
    "intention list,, web",
    "intention match, db, web",
    "keyring, -list, NumNodes",
    "kv diff, a/b, MQ==",
    "kv export,, MQ==",
    "kv get, a/b, MQ==",
    "kv get, -detailed a/b, TTL",
    "kv get, -ttl a/b, ExpiresIn",
    "kv get, -keys, a/",
    "kv get, -recurse, MQ==",
    "kv get, -recurse none, []",
    "kv get, -keys -count, Count",
    "kv health,, passing",
    "kv history, a/b, MQ==",
    "kv locks,, Truncated",
    "kv ls,, a/b",
    "kv rollback, -at=now -dry-run a/b, Written",
    "maint,, repair",
    "members,, alive",
    "operator autopilot get-config,, MinQuorum",
    "operator limit list,, []",
    "operator raft list-peers,, Leader",
    "operator top,, Prefixes",
    "operator upgrade status,, CanFinalize",
    "operator usage instances,, Nodes",
    "troubleshoot ports, -ports=1, Open"
  })
  void printsJson(String command, String arguments, String expected) {
    String output =
        agent.consul(
            (command + " -format=json" + (arguments == null ? "" : " " + arguments)).split(" "));
    assertThat(output).matches("(?s)[\\[{].*[]}]\n").contains(expected);
    assertThat(JsonReader.read(output.getBytes(UTF_8))).isNotNull();
  }
}
