package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.config.definition.OwnChecks;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.agentless.AgentlessOperations;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionTable;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The registration routes of an agent with the setting `agentless`, and ACLs that deny by default.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AgentlessRoutesTest {
  private static final String REGISTER = "/v1/agent/service/register";
  private static final String TTL = "\"Check\":{\"TTL\":\"1h\"}";

  private final RunningApi api = RunningApi.secured("agentless { enabled = true }");
  private final String web = api.token("service \"web\" { policy = \"write\" }");
  private final String node = api.token("node_prefix \"\" { policy = \"write\" }");
  private final String wide =
      api.token(
          "service_prefix \"web\" { policy = \"write\" } service_prefix \"\" { policy = \"read\""
              + " }");

  @BeforeAll
  void registerAnotherService() {
    put(MANAGEMENT, REGISTER, "{\"Name\":\"db\",\"Address\":\"10.0.0.9\"," + TTL + "}");
    put(MANAGEMENT, "/v1/agent/check/pass/service:db", "");
    put(web, REGISTER + "?agentless=false", "{\"Name\":\"web\",\"ID\":\"here\"}");
  }

  @AfterAll
  void close() {
    api.close();
  }

  private Answer put(String token, String target, String body) {
    Answer answer = api.send(token, "PUT", target, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer;
  }

  private Answer get(String target) {
    return api.send(MANAGEMENT, "GET", target, "");
  }

  private Answer register(String id) {
    return put(web, REGISTER, "{\"Name\":\"web\",\"ID\":\"" + id + "\",\"Port\":80," + TTL + "}");
  }

  private int health(String id) {
    return get("/v1/agent/health/service/id/" + id).status();
  }

  private List<Object> tables() {
    return Stream.of(
            CatalogTables.NODES,
            CatalogTables.SERVICES,
            CatalogTables.CHECKS,
            AgentlessCheck.TABLE,
            SessionTable.TABLE,
            CoordinateTable.TABLE)
        .map(api.store.snapshot()::version)
        .toList();
  }

  @Test
  void aServiceTokenIsSufficientForTheWholeLifeOfAnInstance() {
    assertThat(register("life").header("X-Consul-Agentless")).isEqualTo("true");
    assertThat(api.agent.local().service("life")).isEmpty();
    assertThat(health("life")).isEqualTo(503);
    put(web, "/v1/agent/check/pass/service:life?note=fine", "");
    assertThat(get("/v1/health/service/web?passing").text()).contains("_agentless", "fine");
    assertThat(get("/v1/agent/service/life").text()).contains("127.0.0.1", "lan_ipv4");
    assertThat(api.send(web, "GET", "/v1/agent/services?agentless", "").text())
        .contains("life")
        .doesNotContain("\"db\"");
    assertThat(api.send(web, "GET", "/v1/agent/checks?agentless", "").text())
        .contains("service:life")
        .doesNotContain("service:db");
    assertThat(get("/v1/agent/health/service/name/web?agentless").text()).contains("life");

    put(web, "/v1/agent/service/maintenance/life?enable=true", "");
    put(
        web,
        REGISTER + "?replace-existing-checks",
        "{\"Name\":\"web\",\"ID\":\"life\",\"Port\":80," + TTL + "}");
    assertThat(health("life")).isEqualTo(503);
    put(web, "/v1/agent/service/maintenance/life?enable=false", "");
    assertThat(health("life")).isEqualTo(200);

    put(
        web,
        "/v1/agent/check/register",
        "{\"Name\":\"disk\",\"ServiceID\":\"life\",\"TTL\":\"1h\"}");
    put(web, "/v1/agent/check/update/disk", "{\"Status\":\"warning\"}");
    assertThat(health("life")).isEqualTo(429);
    put(web, "/v1/agent/check/deregister/disk", "");
    put(web, "/v1/agent/service/deregister/life", "");
    assertThat(health("life")).isEqualTo(404);
    assertThat(api.send(web, "PUT", "/v1/agent/check/pass/service:life", "").status())
        .isEqualTo(404);
    assertThat(api.send(web, "PUT", "/v1/agent/service/deregister/life", "").status())
        .isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          web  | /v1/agent/service/register | {"Name":"web","ID":"DB"}
          web  | /v1/agent/service/register | {"Name":"db","ID":"other"}
          web  | /v1/agent/service/register | {"Name":"web","Check":{"TCP":"10.0.0.9:22","Interval":"1s"}}
          web  | /v1/agent/service/register | {"Name":"web","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"db"}}
          web  | /v1/agent/check/register   | {"Name":"x","ServiceID":"db","TTL":"1s"}
          web  | /v1/agent/check/fail/service:db | ``
          web  | /v1/agent/check/pass/SERVICE:DB?presence | ``
          web  | /v1/agent/check/deregister/service:db | ``
          web  | /v1/agent/service/deregister/db | ``
          web  | /v1/agent/service/maintenance/db?enable=true | ``
          web  | /v1/session/create | {"TTL":"10s"}
          web  | /v1/agent/service/register?agentless=false | {"Name":"web","ID":"DB"}
          web  | /v1/agent/service/register?agentless=false | {"Name":"web","Check":{"CheckID":"service:db","TTL":"1s"}}
          wide | /v1/agent/service/register?agentless=false | {"Name":"web","ID":"db"}
          wide | /v1/agent/service/register?agentless=false | {"Name":"web","Port":1,"Connect":{"SidecarService":{"Check":{"CheckID":"service:db","TTL":"1s"}}}}
          wide | /v1/agent/check/register | {"ID":"Service:DB","Name":"x","ServiceID":"here","TTL":"1s"}
          node | /v1/agent/check/register?agentless=false | {"Name":"service:db","TTL":"1s"}
          node | /v1/agent/check/fail/service:db | ``
          node | /v1/agent/check/register | {"Name":"x","ServiceID":"db","TCP":"10.0.0.9:22","Interval":"1s"}
          node | /v1/catalog/deregister | {"Node":"_agentless","ServiceID":"db"}
          node | /v1/catalog/deregister | {"Node":"_Agentless","CheckID":"service:db"}
          """)
  void deniesEveryChangeOfAnotherServiceAndEveryProbe(String token, String target, String body) {
    List<Object> before = tables();
    Answer answer =
        api.send(
            Objects.requireNonNull(Map.of("web", web, "node", node, "wide", wide).get(token)),
            "PUT",
            target,
            body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(403);
    assertThat(tables()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          /v1/agent/service/register | {"Name":"x","Check":{"Args":["true"],"Interval":"1s"}} | script
          /v1/agent/service/register | {"Name":"x","Check":{"DockerContainerID":"c","Args":["true"],"Interval":"1s"}} | Docker
          /v1/agent/service/register | {"Name":"x","Check":{"AliasService":"db"}} | alias
          /v1/agent/service/register | {"Name":"x","Port":1,"Connect":{"SidecarService":{}}} | SidecarService
          /v1/agent/service/register | {"Name":"x","Check":{"HTTP":"http://169.254.169.254/","Interval":"1s"}} | metadata
          /v1/agent/service/register | {"Name":"x","Check":{"UDP":"localhost:53","Interval":"1s"}} | loopback
          /v1/agent/service/register | {"Name":"x","Check":{"CheckID":"service:db","TTL":"1s"}} | another agentless instance
          /v1/agent/service/register | {"Name":"x","Check":{"CheckID":"serfHealth","TTL":"1s"}} | reserved
          /v1/agent/service/register | {"Name":"x","Check":{"TTL":"100000h"}} | 87600h
          /v1/agent/check/register   | {"Name":"x","TTL":"1s"} | ServiceID
          /v1/agent/check/register   | {"Name":"x","ServiceID":"none","TTL":"1s"} | does not exist
          /v1/agent/check/pass/service:db?agentless=maybe | `` | agentless
          /v1/catalog/deregister | {"Node":"_agentless"} | cannot be removed
          /v1/catalog/register | {"Node":"_AGENTLESS","Address":"10.0.0.1"} | reserved
          /v1/catalog/register | {"Node":"_agentless","SkipNodeUpdate":true,"Check":{"Name":"x"}} | reserved
          /v1/catalog/register | {"Node":"_agentless","SkipNodeUpdate":true,"Service":{"Service":"x"}} | reserved
          /v1/txn | [{"Node":{"Verb":"delete","Node":{"Node":"_agentless"}}}] | cannot be removed
          /v1/txn | [{"Node":{"Verb":"set","Node":{"Node":"_agentless","Address":"10.0.0.1"}}}] | reserved
          /v1/txn | [{"Check":{"Verb":"set","Check":{"Node":"_agentless","CheckID":"service:db","ServiceID":"db"}}}] | reserved
          /v1/session/create | {"Node":"_agentless"} | serfHealth
          """)
  void refusesWithAReasonAndChangesNothing(String target, String body, String reason) {
    List<Object> before = tables();
    Answer answer = api.send(MANAGEMENT, "PUT", target, body);
    assertThat(answer.status()).isGreaterThanOrEqualTo(400);
    assertThat(answer.text()).contains(reason);
    assertThat(tables()).isEqualTo(before);
  }

  @Test
  void anImplicitCheckProbesOnlyForATokenThatMayRegisterProbes() {
    String both =
        api.token(
            "service \"web\" { policy = \"write\" } node \"_agentless\" { policy = \"write\" }");
    String body = "{\"Name\":\"web\",\"ID\":\"bare\",\"Address\":\"192.0.2.1\",\"Port\":80}";
    String check = "{\"Name\":\"own\",\"ServiceID\":\"bare\",\"TTL\":\"1h\"}";

    put(web, REGISTER, body);
    assertThat(checksOf("bare")).containsExactly("_implicit:bare ttl");
    put(web, "/v1/agent/check/register", check);
    assertThat(checksOf("bare")).containsExactly("own ttl");
    put(web, "/v1/agent/check/deregister/own", "");
    assertThat(checksOf("bare")).containsExactly("_implicit:bare ttl");

    put(web, "/v1/agent/check/register", check);
    put(both, "/v1/agent/check/deregister/own", "");
    assertThat(checksOf("bare")).containsExactly("_implicit:bare tcp");
    AgentlessCheck stored =
        AgentlessCheck.ofInstance(api.store.snapshot(), "bare").toList().getFirst();
    assertThat(OwnChecks.definition(stored.definition().own()).probe().target())
        .isEqualTo("192.0.2.1:80");

    put(web, "/v1/agent/service/deregister/bare", "");
  }

  private List<String> checksOf(String id) {
    return AgentlessCheck.ofInstance(api.store.snapshot(), id)
        .map(check -> check.id() + " " + check.definition().own().type())
        .toList();
  }

  @Test
  void aProbeNeedsTheVirtualNodeToo() {
    String both =
        api.token(
            "service \"ext\" { policy = \"write\" } node \"_agentless\" { policy = \"write\" }");
    put(
        both,
        REGISTER,
        "{\"Name\":\"ext\",\"Check\":{\"H2PING\":\"192.0.2.1:1\",\"H2PingUseTLS\":false,\"Interval\":\"1h\"}}");
    AgentlessCheck stored =
        api.store
            .snapshot()
            .first(AgentlessCheck.PROBED, "service:ext", WatchSet.NONE)
            .orElseThrow();
    assertThat(OwnChecks.definition(stored.definition().own()).probe().h2pingUseTls()).isFalse();
    assertThat(api.send(both, "PUT", "/v1/agent/check/pass/service:ext", "").text())
        .contains("does not have associated TTL");
  }

  @Test
  void theLocalStateKeepsItsIdsUntilTheyRegisterAgentless() {
    put(web, REGISTER + "?agentless=false", "{\"Name\":\"web\",\"ID\":\"old\"," + TTL + "}");
    assertThat(put(web, "/v1/agent/check/pass/service:old", "").headers())
        .doesNotContainKey("x-consul-agentless");
    assertThat(get("/v1/agent/services").text()).contains("\"old\"").doesNotContain("\"db\"");
    assertThat(get("/v1/agent/services?agentless").text()).doesNotContain("\"old\"");
    register("old");
    assertThat(api.agent.local().service("old")).isEmpty();
    assertThat(api.send(web, "PUT", "/v1/agent/check/pass/service:old?agentless=false", "").text())
        .contains("agentless { enabled = true }");
  }

  @Test
  void theOwnerOfAnInstanceMayRegisterItsIdsLocally() {
    register("back");
    put(web, REGISTER + "?agentless=false", "{\"Name\":\"web\",\"ID\":\"back\"," + TTL + "}");
    assertThat(api.agent.local().service("back")).isPresent();
    put(web, "/v1/agent/service/deregister/back", "");
  }

  @Test
  void repeatedIdsDoNotMultiplyAnAnswer() {
    var read = new AgentlessOperations.Existing(List.of("db", "DB", "db"));
    assertThat(api.agent.cluster().read(read, CallOptions.of(MANAGEMENT)).join().value())
        .hasSize(1);
  }

  @Test
  void aClosedPresenceRequestFailsTheCheckButNotItsSession() throws IOException {
    register("present");
    String session;
    try (RawClient client = api.client()) {
      assertThat(
              client.put("/v1/agent/check/pass/service:present?presence&token=" + web, "").line())
          .contains("200");
      session = createSession("{\"ServiceChecks\":[{\"ID\":\"service:present\"}]}");
    }
    Await.until(() -> health("present") == 503);
    assertThat(get(session).text()).contains("_agentless").doesNotContain("serfHealth");
    put(web, "/v1/agent/check/pass/service:present", "");
    put(web, "/v1/agent/check/fail/service:present", "");
    assertThat(get(session).text().strip()).isEqualTo("[]");
    assertThat(api.store.snapshot().rows(CheckDependent.TABLE).toList()).isEmpty();
  }

  @Test
  void onlyASessionThatCanEndWithoutItsAgentGoesToTheVirtualNode() {
    assertThat(get(createSession("{\"TTL\":\"10s\",\"Checks\":[\"serfHealth\"]}")).text())
        .contains("_agentless")
        .doesNotContain("serfHealth");
    assertThat(get(createSession("{\"TTL\":\"10s\",\"Node\":\"node1\"}")).text()).contains("node1");
    assertThat(get(createSession("{\"TTL\":\"0s\"}")).text()).contains("node1", "serfHealth");
  }

  /// Returns the path that reads it.
  private String createSession(String body) {
    return "/v1/session/info/"
        + put(MANAGEMENT, "/v1/session/create", body)
            .text()
            .replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
  }

  @Test
  void aReadWithTheCurrentHashWaitsForAChange() throws IOException {
    register("hashed");
    String hash = get("/v1/agent/service/hashed").header("X-Consul-ContentHash");
    try (RawClient client = api.client()) {
      int parked = api.parked();
      client.get("/v1/agent/service/hashed?hash=" + hash + "&token=" + web);
      Await.until(() -> api.parked() > parked);
      put(web, REGISTER, "{\"Name\":\"web\",\"ID\":\"hashed\",\"Port\":81}");
      assertThat(client.answer().text()).contains("\"Port\": 81");
    }
  }
}
