package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.mesh.ca.ServiceAuthority;
import org.consulkv.mesh.configentry.ConfigOperations;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigOutcome;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Cases that the recorded scenarios in `connect` do not cover.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConnectRoutesTest {
  private static final String INTENTIONS = "/v1/connect/intentions";
  private static final String ROOTS = "/v1/connect/ca/roots";
  private static final String ALLOW = "{'Action':'allow'}";

  private final RunningApi api =
      RunningApi.secured("acl { enabled = true default_policy = \"deny\" }");

  @AfterAll
  void close() {
    api.close();
  }

  /// @param body JSON with single quotes
  private static String request(String method, String target, String token, String body) {
    return method
        + " "
        + target
        + " HTTP/1.1\r\nHost: x\r\nX-Consul-Token: "
        + token
        + "\r\nContent-Length: "
        + body.getBytes(UTF_8).length
        + "\r\n\r\n"
        + body.replace('\'', '"');
  }

  private Answer send(String method, String target, String token, String body) throws IOException {
    try (RawClient client = api.client()) {
      return client.send(request(method, target, token, body)).answer();
    }
  }

  private JsonNode call(String method, String target, String body) throws IOException {
    return json(send(method, target, MANAGEMENT, body));
  }

  private static JsonNode json(Answer answer) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return new ObjectMapper().readTree(answer.text());
  }

  private static String exact(String source, String destination) {
    return INTENTIONS + "/exact?source=" + source + "&destination=" + destination;
  }

  private boolean allowed(String source, String destination) throws IOException {
    return call("GET", exact(source, destination).replace("exact", "check"), "")
        .required("Allowed")
        .asBoolean();
  }

  @Test
  void createsUpdatesAndDeletesById() throws IOException {
    String body = "{'SourceName':'a','DestinationName':'old','Action':'allow','Meta':{'k':'v'}}";
    String path = INTENTIONS + "/" + call("POST", INTENTIONS, body).path("ID").asString();
    assertThat(send("POST", INTENTIONS, MANAGEMENT, body).text()).contains("more than once");
    call("PUT", exact("b", "old"), ALLOW);
    JsonNode created = call("GET", path, "");
    assertThat(created.at("/Meta/k").asString()).isEqualTo("v");
    assertThat(allowed("a", "old")).isTrue();

    assertThat(call("PUT", path, body.replace("allow", "deny")).path("ID"))
        .isEqualTo(created.required("ID"));
    assertThat(allowed("a", "old")).isFalse();
    assertThat(call("GET", path, "").required("CreatedAt")).isEqualTo(created.path("CreatedAt"));
    assertThat(send("PUT", path, MANAGEMENT, body.replace("old", "new")).text())
        .contains("cannot be changed");

    call("DELETE", path, "");
    assertThat(send("GET", path, MANAGEMENT, "").status()).isEqualTo(404);
    assertThat(send("DELETE", INTENTIONS + "/", MANAGEMENT, "").text())
        .startsWith("Cannot delete non-existent intention");
    assertThat(allowed("b", "old")).isTrue();
  }

  @Test
  void keepsAllConcurrentChangesOfOneDestination() throws IOException {
    List<RawClient> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      clients.add(api.client().send(request("PUT", exact("s" + i, "busy"), MANAGEMENT, ALLOW)));
    }
    for (RawClient client : clients) {
      try (client) {
        assertThat(client.answer().status()).isEqualTo(200);
      }
    }
    assertThat(call("GET", "/v1/config/service-intentions/busy", "").path("Sources")).hasSize(20);
  }

  @Test
  void deletesTheEntryWithItsLastSourceUnlessItHasChanged() throws IOException {
    call("PUT", exact("a", "last"), ALLOW);
    assertThat(
            api.server
                .writes()
                .propose(new ConfigCommand.CompareAndDelete("service-intentions", "last", 1))
                .join())
        .isInstanceOf(ConfigOutcome.StaleIndex.class);
    assertThat(allowed("a", "last")).isTrue();
    call("DELETE", exact("a", "last"), "");
    assertThat(send("GET", "/v1/config/service-intentions/last", MANAGEMENT, "").status())
        .isEqualTo(404);
  }

  @Test
  void deletesASourceAlthoughAnotherIsNoLongerValid() throws Exception {
    call("PUT", "/v1/config", "{'Kind':'service-defaults','Name':'old','Protocol':'http'}");
    String json =
        """
        {"Kind":"service-intentions","Name":"old","Sources":[{"Name":"a","Action":"allow"},
          {"Name":"b","Permissions":[{"Action":"allow","HTTP":{"Header":[{"Name":"x"}]}}]}]}
        """;
    var entry = ConfigEntry.of("service-intentions", "old", ConfigJson.read(json.getBytes(UTF_8)));
    api.server.gateway().execute(Envelope.ofSystem(), new ConfigOperations.Bootstrap(entry)).join();
    call("DELETE", exact("a", "old"), "");
    assertThat(call("GET", "/v1/config/service-intentions/old", "").path("Sources")).hasSize(1);
  }

  @Test
  void letsTheSourceReadButNotWrite() throws IOException {
    call("PUT", exact("mine", "db"), ALLOW);
    call("PUT", exact("other", "db"), ALLOW);
    String token = api.token("service \"mine\" { policy = \"write\" intentions = \"write\" }");
    assertThat(json(send("GET", INTENTIONS, token, "")).findValuesAsString("SourceName"))
        .contains("mine")
        .doesNotContain("other");
    assertThat(send("DELETE", exact("mine", "db"), token, "").status()).isEqualTo(403);
    assertThat(
            send("GET", INTENTIONS + "/match?by=destination&name=mine&name=db", token, "").status())
        .isEqualTo(403);
  }

  @Test
  void protectsADestinationFromWildcardsAndOtherSpellings() throws IOException {
    call("PUT", exact("a", "vault"), ALLOW);
    String token =
        api.token(
            """
            service_prefix "" { policy = "write" intentions = "write" }
            service "vault" { policy = "deny" }
            """);
    for (String destination : List.of("*", "default/vault", "VAULT")) {
      assertThat(send("PUT", exact("b", destination), token, ALLOW).status()).isEqualTo(403);
    }
    assertThat(send("DELETE", "/v1/config/service-intentions/*", token, "").status())
        .isEqualTo(403);

    assertThat(send("PUT", exact("b", "va*"), token, ALLOW).text()).contains("partial values");
    String entry =
        "{'Kind':'service-intentions','Name':'VAULT','Sources':[{'Name':'b','Action':'allow'}]}";
    assertThat(send("PUT", "/v1/config", token, entry).status()).isEqualTo(403);
    for (String method : List.of("GET", "DELETE")) {
      assertThat(send(method, "/v1/config/service-intentions/VAULT", token, "").status())
          .isEqualTo(403);
    }
    assertThat(allowed("a", "vault")).isTrue();
    assertThat(allowed("b", "vault")).isFalse();
  }

  @Test
  void deniesConnectionsThatMatchHttpPermissions() throws IOException {
    call("PUT", "/v1/config", "{'Kind':'service-defaults','Name':'l7','Protocol':'http'}");
    call("PUT", exact("*", "l7"), ALLOW);
    call("PUT", exact("a", "l7"), "{'permissions':[{'Action':'allow','HTTP':{'PathExact':'/'}}]}");
    assertThat(allowed("a", "l7")).isFalse();
    assertThat(allowed("b", "l7")).isTrue();
  }

  @Test
  void appliesTheDefaultIntentionPolicy() throws IOException {
    try (RunningApi open = new RunningApi("default_intention_policy = \"deny\"");
        RawClient client = open.client()) {
      assertThat(client.get(INTENTIONS + "/check?source=a&destination=b").answer().text())
          .contains("false");
    }
  }

  @Test
  void blocksUntilAnIntentionMatches() throws IOException {
    String match = INTENTIONS + "/match?by=destination&name=late";
    String index = send("GET", match, MANAGEMENT, "").header("X-Consul-Index");
    try (RawClient waiting = api.client()) {
      waiting.send(request("GET", match + "&index=" + index, MANAGEMENT, ""));
      call("PUT", exact("a", "late"), ALLOW);
      assertThat(json(waiting.answer()).path("late")).hasSize(1);
    }
  }

  /// Returns the response to a blocking query that was waiting when the write arrived.
  private Answer afterWrite(String target, String token, String method, String body)
      throws Exception {
    String read = target + (target.contains("?") ? "&" : "?") + "index=";
    String index = send("GET", target, token, "").header("X-Consul-Index");
    try (RawClient waiting = api.client()) {
      int before = api.server.blockingQueries().parked();
      waiting.send(request("GET", read + index, token, ""));
      Await.until(() -> api.server.blockingQueries().parked() > before);
      call(method, target, body);
      return waiting.answer();
    }
  }

  @Test
  void blocksUntilOneIntentionIsCreatedOrDeleted() throws Exception {
    assertThat(afterWrite(exact("a", "one"), MANAGEMENT, "PUT", ALLOW).text()).contains("allow");
    String body = "{'SourceName':'b','DestinationName':'one','Action':'allow'}";
    String path = INTENTIONS + "/" + call("POST", INTENTIONS, body).path("ID").asString();
    assertThat(afterWrite(path, MANAGEMENT, "DELETE", "").status()).isEqualTo(404);
  }

  @Test
  void refusesABlockedCallerThatMayNotReadTheNewIntention() throws Exception {
    assertThat(afterWrite(exact("a", "hidden"), "", "PUT", ALLOW).status()).isEqualTo(403);
  }

  @Test
  void blocksUntilTheConfigurationOfTheAuthorityChanges() throws Exception {
    String body = "{'Provider':'consul','Config':{'LeafCertTTL':'48h'}}";
    assertThat(afterWrite("/v1/connect/ca/configuration", MANAGEMENT, "PUT", body).text())
        .contains("48h");
  }

  @Test
  void authorizesThroughAClientAgent() throws IOException {
    try (ForwardingCluster cluster = new ForwardingCluster();
        RawClient client = cluster.toClientAgent()) {
      json(client.send(request("PUT", exact("a", "b"), "", "{'Action':'deny'}")).answer());
      String body = "{'Target':'b','ClientCertURI':'spiffe://x/ns/default/dc/dc1/svc/a'}";
      Answer answer =
          client.send(request("POST", "/v1/agent/connect/authorize", "", body)).answer();
      assertThat(json(answer).required("Authorized").asBoolean()).isFalse();
    }
  }

  @Test
  void createsTheRootOnTheLeaderAtTheFirstRequest() throws IOException {
    try (ForwardingCluster cluster = new ForwardingCluster();
        RawClient follower = cluster.toFollower();
        RawClient client = cluster.toClientAgent()) {
      assertThat(
              cluster
                  .leader
                  .agent
                  .server()
                  .orElseThrow()
                  .capability(ServiceAuthority.class)
                  .stored())
          .isEmpty();
      JsonNode roots = json(follower.get(ROOTS).answer());
      String stored =
          cluster
              .leader
              .agent
              .server()
              .orElseThrow()
              .capability(ServiceAuthority.class)
              .stored()
              .orElseThrow()
              .activeRoot();
      assertThat(roots.at("/Roots/0/RootCert").asString()).isEqualTo(stored);
      assertThat(json(client.get("/v1/agent/connect/ca/roots").answer())).isEqualTo(roots);
      assertThat(client.get(ROOTS + "?pem=true").answer().text()).isEqualTo(stored);
      assertThat(client.get(ROOTS + "?pem=maybe").answer().status()).isEqualTo(400);
    }
  }

  @Test
  void refusesIntentionsThatCouldNeverMatch() throws IOException {
    String entry =
        "{'Kind':'service-intentions','Name':'%s','Sources':[{'Name':'a','Permissions':[%s]}]}";
    String permission = "{'Action':'deny','HTTP':{'PathExact':'/'}}";
    assertThat(send("PUT", "/v1/config", MANAGEMENT, entry.formatted("l4", permission)).text())
        .contains("incompatible with L7");
    assertThat(send("PUT", "/v1/config", MANAGEMENT, entry.formatted("*", permission)).text())
        .contains("wildcard");
    assertThat(send("PUT", "/v1/config", MANAGEMENT, entry.formatted("l4", ALLOW)).text())
        .contains("HTTP is required");
    assertThat(
            send(
                    "POST",
                    INTENTIONS,
                    MANAGEMENT,
                    "{'SourceName':'default/a','DestinationName':'b','Action':'deny'}")
                .text())
        .contains("must not contain");
  }

  @Test
  void issuesALeafOnlyForTheServiceOfTheToken() throws IOException {
    String token = api.token("service \"own\" { policy = \"write\" }");
    String leaf = "/v1/agent/connect/ca/leaf/";
    assertThat(send("GET", leaf + "own", token, "").header("X-Cache")).isEqualTo("MISS");
    assertThat(send("GET", leaf + "own", token, "").header("X-Cache")).isEqualTo("HIT");
    assertThat(send("GET", leaf + "own", "", "").status()).isEqualTo(403);
    assertThat(send("GET", leaf + "other", token, "").status()).isEqualTo(403);
  }

  @Test
  void letsTheLeaderSignWhatAFollowerCannot() throws IOException {
    try (ForwardingCluster cluster = new ForwardingCluster();
        RawClient follower = cluster.toFollower()) {
      cluster.log.follow(Duration.ZERO);
      assertThat(
              json(follower.get("/v1/agent/connect/ca/leaf/web").answer())
                  .path("Service")
                  .asString())
          .isEqualTo("web");
    }
  }
}
