package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Consul's agents and the command line cannot treat the virtual node like a machine. In
/// particular, `node:write` on it permits no change.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class VirtualNodeCallsTest {
  private SecuredServer secured;
  private ConsulCaller caller;
  private String nodeWriter = "";

  @BeforeAll
  void start() throws IOException {
    secured = new SecuredServer(true, "consul_clients { enabled = true }");
    caller = new ConsulCaller(secured.agent);
    nodeWriter =
        secured
            .token(
                "node_prefix \"\" { policy = \"write\" } service \"other\" { policy = \"write\" }")
            .secret();
    register("db");
  }

  @AfterAll
  void stop() throws IOException {
    secured.close();
  }

  private void register(String name) {
    String body = "{\"Name\":\"" + name + "\",\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\"}}";
    assertThat(secured.agent.put("/v1/agent/service/register?agentless&token=root", body))
        .startsWith("200");
  }

  private String virtualNode() {
    return secured.agent.get("/v1/internal/ui/node/_agentless?token=root")
        + secured.agent.get("/v1/session/node/_agentless?token=root");
  }

  private JsonNode call(String method, String token, String fields) {
    return caller.call(method, "{'Token':'" + token + "'," + fields + "}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Catalog.Register   | 'Node':'@','Address':'10.0.0.1'
          Catalog.Register   | 'Node':'@','Address':'10.0.0.1','ID':'12345678-0000-4000-8000-000000000001'
          Catalog.Register   | 'Node':'@','SkipNodeUpdate':true,'Service':{'Service':'other'}
          Catalog.Register   | 'Node':'@','SkipNodeUpdate':true,'Check':{'Node':'@','CheckID':'serfHealth','Name':'c','Status':'critical'}
          Catalog.Register   | 'Node':'@','SkipNodeUpdate':true,'Check':{'Node':'@','CheckID':'service:db','Name':'c','Status':'critical'}
          Catalog.Register   | 'Node':'@','SkipNodeUpdate':true,'Check':{'Node':'@','CheckID':'service:db','ServiceID':'db','Name':'c','Status':'critical'}
          Catalog.Register   | 'Node':'@','SkipNodeUpdate':true,'Check':{'Node':'@','CheckID':'_service_maintenance:db','ServiceID':'db','Name':'c','Status':'critical'}
          Catalog.Deregister | 'Node':'@'
          Catalog.Deregister | 'Node':'@','ServiceID':'db'
          Catalog.Deregister | 'Node':'@','CheckID':'service:db'
          Txn.Apply          | 'Ops':[{'Node':{'Verb':'set','Node':{'Node':'@','Address':'10.0.0.1'}}}]
          Txn.Apply          | 'Ops':[{'Node':{'Verb':'delete','Node':{'Node':'@'}}}]
          Txn.Apply          | 'Ops':[{'Service':{'Verb':'set','Node':'@','Service':{'ID':'other','Service':'other'}}}]
          Txn.Apply          | 'Ops':[{'Service':{'Verb':'delete','Node':'@','Service':{'ID':'db','Service':'other'}}}]
          Txn.Apply          | 'Ops':[{'Check':{'Verb':'set','Check':{'Node':'@','CheckID':'c','Name':'c','Status':'critical'}}}]
          Txn.Apply          | 'Ops':[{'Check':{'Verb':'delete','Check':{'Node':'@','CheckID':'service:db'}}}]
          Session.Apply      | 'Op':'create','Session':{'Node':'@','TTL':'1h'}
          """)
  void nodeWriteChangesNothing(String method, String fields) {
    String before = virtualNode();
    for (String name : List.of("_agentless", "_AgentLess")) {
      JsonNode reply = call(method, nodeWriter, fields.replace("@", name));

      assertThat(reply.path("Error").asString() + reply.at("/Errors/0/What").asString())
          .containsPattern("Permission denied|agentless instances");
      assertThat(virtualNode()).isEqualTo(before);
    }
  }

  @Test
  void aSessionBelongsToTheServiceThatHasCreatedIt() {
    String policy =
        """
        service "%s" { policy = "write" }
        session "_agentless" { policy = "write" }
        key_prefix "locks/" { policy = "write" }
        """;
    String web = secured.token(policy.formatted("web")).secret();
    String other = secured.token(policy.formatted("other")).secret();
    String created =
        secured.agent.put(
            "/v1/session/create?token=" + web, "{\"Node\":\"_agentless\",\"TTL\":\"1h\"}");
    String id = created.replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
    assertThat(secured.agent.put("/v1/kv/locks/a?acquire=" + id + "&token=" + web, ""))
        .contains("true");

    for (String path : List.of("session/destroy/@?", "session/renew/@?", "kv/locks/a?release=@&")) {
      assertThat(secured.agent.put("/v1/" + path.replace("@", id) + "token=" + other, ""))
          .startsWith("403")
          .contains("belongs to another service");
    }
    Map.of(
            "Session.Apply", "'Op':'destroy','Session':{'ID':'@'}",
            "Session.Renew", "'SessionID':'@'",
            "KVS.Apply", "'Op':'unlock','DirEnt':{'Key':'bG9ja3MvYQ==','Session':'@'}",
            "Txn.Apply",
                "'Ops':[{'KV':{'Verb':'unlock','DirEnt':{'Key':'bG9ja3MvYQ==','Session':'@'}}}]",
            "PreparedQuery.Apply",
                "'Op':'create','Query':{'Session':'@','Service':{'Service':'db'}}")
        .forEach((method, fields) ->
            assertThat(call(method, other, fields.replace("@", id)).toString())
                .as(method)
                .contains("belongs to another service"));
    assertThat(secured.agent.get("/v1/kv/locks/a?token=root")).contains(id);

    String rotated = secured.token(policy.formatted("web")).secret();
    assertThat(secured.agent.put("/v1/session/destroy/" + id + "?token=" + rotated, ""))
        .startsWith("200");
  }

  @ParameterizedTest
  @CsvSource({"node1", "_agentless"})
  void theGuidesPolicyForLocksDestroysNoSessionOfAnotherTeam(String node) {
    String policy =
        "key_prefix \"locks/%s/\" { policy = \"write\" } session_prefix \"\" { policy = \"write\""
            + " }";
    String web = secured.token(policy.formatted("web")).secret();
    String other = secured.token(policy.formatted("other")).secret();
    String created =
        secured.agent.put(
            "/v1/session/create?token=" + web, "{\"Node\":\"" + node + "\",\"TTL\":\"1h\"}");
    String id = created.replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
    String key = "/v1/kv/locks/web/" + node + "?token=" + web;
    assertThat(secured.agent.put(key + "&acquire=" + id, "")).contains("true");
    String destroy = "'Op':'destroy','Session':{'ID':'" + id + "'}";

    assertThat(secured.agent.put("/v1/session/destroy/" + id + "?token=" + other, ""))
        .startsWith("403")
        .contains("'key:write'");
    assertThat(call("Session.Apply", other, destroy).toString()).contains("Permission denied");
    String inTransaction = "'Ops':[{'Session':{'Verb':'delete','Session':{'ID':'" + id + "'}}}]";
    assertThat(call("Txn.Apply", other, inTransaction).toString()).contains("cannot contain");
    assertThat(secured.agent.get(key)).contains(id);

    call("Session.Apply", web, destroy);
    assertThat(secured.agent.get(key)).startsWith("200").doesNotContain(id);
  }

  @Test
  void theVirtualNodeGetsNoCoordinate() {
    String coordinate = "','Coord':{'Vec':[0,0,0,0,0,0,0,0],'Error':1.5,'Height':0.1}";
    call("Coordinate.Update", nodeWriter, "'Node':'_agentless" + coordinate);
    call("Coordinate.Update", nodeWriter, "'Node':'n" + coordinate);

    Await.until(() -> secured.agent.get("/v1/coordinate/node/n?token=root").startsWith("200"));
    assertThat(secured.agent.get("/v1/coordinate/nodes?token=root")).doesNotContain("_agentless");
    assertThat(secured.agent.consul("rtt", "-token=root", "_agentless", "n"))
        .contains("is virtual");
  }

  @Test
  void serviceWriteRemovesAnInstance() {
    register("other");

    JsonNode reply =
        call("Catalog.Deregister", nodeWriter, "'Node':'_agentless','ServiceID':'other'");

    assertThat(reply.path("Error").asString()).isEmpty();
    assertThat(virtualNode()).doesNotContain("other");
  }

  @Test
  void onlyItsInstancesHaveAMaintenanceMode() {
    assertThat(maint("-enable")).startsWith("1 ").contains("is virtual");
    assertThat(maint("-enable", "-service=db", "-reason=vacuum")).contains("now enabled");
    assertThat(maint()).contains("db", "vacuum");
    assertThat(maint("-disable", "-service=db")).contains("now disabled");
    assertThat(maint()).isEmpty();
  }

  private String maint(String... flags) {
    return secured.agent.consul(
        Stream.concat(Stream.of("maint", "-token=root", "-node=_agentless"), Stream.of(flags))
            .toArray(String[]::new));
  }
}
