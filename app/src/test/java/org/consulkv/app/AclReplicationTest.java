package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The primary datacenter `dc1`, `dc2` with token replication, and `dc3` without it.

@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class AclReplicationTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";
  private static final String AS_ROOT = "?token=" + ROOT;
  private static final String NOT_FOUND = "403 ACL not found";

  private final TestAgent primary;
  private final TestAgent replica;
  private final TestAgent caching;
  private final TestAgent client;

  AclReplicationTest() throws IOException {
    primary = new TestAgent(settings("dc1", "s1"));
    String join =
        "retry_join_wan = [\"127.0.0.1:%d\"] retry_interval_wan = \"1s\" "
            .formatted(primary.wanPort);
    replica =
        new TestAgent(settings("dc2", "s2") + join + "acl { enable_token_replication = true }");
    Await.until(() -> replica.get("/v1/acl/replication?dc=dc1").startsWith("200"));
    Await.until(() -> !primary.get("/v1/acl/token/self?token=anonymous").equals(NOT_FOUND));
    assertThat(replica.put("/v1/acl/bootstrap", "{\"BootstrapSecret\":\"" + ROOT + "\"}"))
        .startsWith("200");
    Await.until(() -> replica.get("/v1/acl/replication").contains("replication is not set"));
    Await.until(() ->
        replica
            .put("/v1/agent/token/replication" + AS_ROOT, "{\"Token\":\"" + ROOT + "\"}")
            .startsWith("200"));
    caching =
        new TestAgent(
            settings("dc3", "s3") + join + "acl { tokens { replication = \"" + ROOT + "\" } }");
    Await.until(() -> caching.get("/v1/acl/policies" + AS_ROOT).contains("global-management"));
    client =
        new TestAgent(
            settings("dc3", "c3")
                + "server = false retry_interval = \"1s\" retry_join = [\"127.0.0.1:%d\"]"
                    .formatted(caching.lanPort));
    Await.until(
        () -> client.get("/v1/acl/policies" + AS_ROOT + "&dc=dc2").contains("global-management"));
    Await.until(() -> client.get("/v1/agent/self" + AS_ROOT).startsWith("200"));
  }

  private static String settings(String datacenter, String node) {
    return """
    datacenter = "%s" node_name = "%s" primary_datacenter = "dc1"
    acl { enabled = true default_policy = "deny" token_ttl = "1s" tokens { agent = "%s" } }
    """
            .formatted(datacenter, node, ROOT)
        + TestAgent.TELEMETRY;
  }

  @AfterAll
  void close() throws IOException {
    for (TestAgent agent : List.of(client, caching, replica, primary)) {
      agent.close();
    }
  }

  private static String field(String answer, String name) {
    Matcher value = Pattern.compile('"' + name + "\": *\"?([^\",]*)").matcher(answer);
    assertThat(value.find()).as("%s in %s", name, answer).isTrue();
    return value.group(1);
  }

  private static String createToken(TestAgent at, boolean local) {
    return at.put(
        "/v1/acl/token" + AS_ROOT,
        "{\"Local\":" + local + ",\"Policies\":[{\"Name\":\"global-management\"}]}");
  }

  /// A token that no secondary datacenter has resolved yet.
  private String newSecret() {
    return field(createToken(primary, false), "SecretID");
  }

  private static String path(String token) {
    return "/v1/acl/token/" + field(token, "AccessorID");
  }

  private static String write(TestAgent at, String token) {
    return at.put("/v1/kv/a?token=" + field(token, "SecretID"), "1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"policy", "role"})
  void writesGoToThePrimaryAndAreReplicated(String kind) {
    String created = client.put("/v1/acl/" + kind + AS_ROOT + "&dc=dc2", "{\"Name\":\"first\"}");
    String target = "/v1/acl/" + kind + "/" + field(created, "ID") + AS_ROOT;
    assertThat(replica.put(target, "{\"Name\":\"second\"}")).startsWith("200");
    assertThat(primary.get(target)).contains("second");
    Await.until(
        () -> replica.get(target).contains("second") && client.get(target).contains("second"));
    assertThat(client.answer("DELETE", target, "")).isEqualTo("200 true");
    assertThat(primary.get(target)).startsWith("40");
    Await.until(() -> replica.get(target).startsWith("40") && client.get(target).startsWith("40"));
  }

  @Test
  void intentionsAreWrittenInThePrimaryAndHoldEverywhere() {
    String pair = "&source=web&destination=db";
    String exact = "/v1/connect/intentions/exact";
    String check = "/v1/connect/intentions/check" + AS_ROOT + pair;
    String allow = "{\"Action\":\"allow\"}";
    assertThat(replica.put(exact + "?token=anonymous" + pair, allow)).startsWith("403");
    assertThat(client.put(exact + AS_ROOT + pair, allow)).startsWith("200");
    assertThat(primary.get(check)).contains("true");
    Await.until(() -> replica.get(check).contains("true") && client.get(check).contains("true"));
    Await.until(() -> replica.metric("leader_replication_config_entries_status") == 1);

    assertThat(replica.answer("DELETE", "/v1/config/service-intentions/db" + AS_ROOT, ""))
        .startsWith("200");
    assertThat(primary.get(check)).contains("false");
    Await.until(() -> replica.get(check).contains("false") && client.get(check).contains("false"));
  }

  @Test
  void secondaryDatacentersSignLeavesForPermittedTokens() {
    String leaf = "/v1/agent/connect/ca/leaf/web";
    assertThat(client.get(leaf)).startsWith("403");
    String unreplicated = client.get(leaf + "?token=" + newSecret());
    String domain = field(primary.get("/v1/connect/ca/roots"), "TrustDomain");
    assertThat(unreplicated).contains(domain + "/ns/default/dc/dc3/svc/web");
    assertThat(replica.get(leaf + AS_ROOT)).contains(domain + "/ns/default/dc/dc2/svc/web");
  }

  @Test
  void reportsReplicationInMetrics() {
    for (String name :
        List.of("policies_status", "policies_index", "roles_status", "tokens_index")) {
      Await.until(() -> replica.metric("leader_replication_acl_" + name) > 0);
    }
    assertThat(caching.metric("leader_replication_acl_tokens")).isZero();
    assertThat(replica.metric("rpc_cross_dc")).isPositive();
  }

  @Test
  void globalTokensAreValidEverywhereUntilTheyAreDeleted() {
    String token = createToken(client, false);
    assertThat(write(primary, token)).isEqualTo("200 true");
    assertThat(write(client, token)).isEqualTo("200 true");
    assertThat(client.get("/v1/acl/token/self?token=" + field(token, "SecretID")))
        .contains(field(token, "AccessorID"));
    assertThat(client.get("/v1/acl/tokens" + AS_ROOT)).contains(field(token, "AccessorID"));
    Await.until(() -> write(replica, token).equals("200 true"));
    assertThat(write(primary, replica.put(path(token) + "/clone" + AS_ROOT, "{}")))
        .isEqualTo("200 true");
    assertThat(replica.answer("DELETE", path(token) + AS_ROOT, "")).isEqualTo("200 true");
    assertThat(write(primary, token)).isEqualTo(NOT_FOUND);
    Await.until(
        () -> write(replica, token).equals(NOT_FOUND) && write(client, token).equals(NOT_FOUND));
  }

  @Test
  void serversUseCachedResponsesOfOtherDatacentersOnlyForValidTokens() {
    String token = createToken(primary, false);
    String self = "/v1/acl/token/self?stale&token=" + field(token, "SecretID");
    String cached = "/v1/catalog/service/consul?cached&dc=dc1&token=" + field(token, "SecretID");
    Await.until(() -> write(replica, token).equals("200 true"));
    assertThat(replica.get(cached)).contains("\"s1\"");

    assertThat(primary.answer("DELETE", path(token) + AS_ROOT, "")).isEqualTo("200 true");
    Await.until(() -> replica.get(cached).equals(NOT_FOUND) || replica.get(self).equals(NOT_FOUND));

    assertThat(replica.get(cached)).isEqualTo(NOT_FOUND);
  }

  @Test
  void localTokensAreWrittenAndValidInOneDatacenter() {
    String token = createToken(replica, true);
    assertThat(write(replica, token)).isEqualTo("200 true");
    assertThat(write(primary, token)).isEqualTo(NOT_FOUND);
    assertThat(replica.put(path(token) + AS_ROOT, "{\"Local\":true}")).startsWith("200");
    assertThat(write(replica, token)).startsWith("403 Permission denied: token");
    assertThat(replica.answer("DELETE", path(token) + AS_ROOT, "")).isEqualTo("200 true");
    assertThat(write(replica, token)).isEqualTo(NOT_FOUND);
    assertThat(createToken(client, true)).startsWith("500 Local tokens are disabled");
  }

  @Test
  void registrationsQueriesAndDnsWorkAtTheFirstUseOfAnUnreplicatedToken() {
    assertThat(
            client.put(
                "/v1/agent/service/register?token=" + newSecret(),
                "{\"Name\":\"web\",\"Address\":\"10.0.0.9\"}"))
        .startsWith("200");
    Await.until(
        () -> client.get("/v1/health/service/web" + AS_ROOT + "&passing").contains("10.0.0.9"));
    String query =
        "{\"Name\":\"q\",\"Token\":\"" + newSecret() + "\",\"Service\":{\"Service\":\"web\"}}";
    assertThat(client.answer("POST", "/v1/query" + AS_ROOT, query)).startsWith("200");
    assertThat(client.get("/v1/query/q/execute")).contains("10.0.0.9");
    for (TestAgent agent : List.of(caching, client)) {
      assertThat(agent.put("/v1/agent/token/dns" + AS_ROOT, "{\"Token\":\"" + newSecret() + "\"}"))
          .startsWith("200");
      assertThat(agent.dns("web.service.consul", "A")).containsExactly("10.0.0.9");
    }
  }

  @Test
  void aReloadAppliesChangedTokens() {
    primary.reload(settings("dc1", "s1") + "acl { tokens { default = \"" + ROOT + "\" } }");
    assertThat(primary.get("/v1/acl/policies")).startsWith("200");
    primary.reload(settings("dc1", "s1"));
    assertThat(primary.get("/v1/acl/policies")).startsWith("403");
  }

  @Test
  void reportsTheStatus() {
    String index = field(createToken(primary, false), "ModifyIndex").replaceAll("\\D", "");
    Await.until(
        () -> field(replica.get("/v1/acl/replication"), "ReplicatedTokenIndex").equals(index));
    assertThat(replica.get("/v1/acl/replication"))
        .contains("\"Running\": true", "\"SourceDatacenter\": \"dc1\"", "\"tokens\"");
    assertThat(client.get("/v1/acl/replication"))
        .contains("\"Enabled\": true", "\"policies\"", "\"ReplicatedTokenIndex\": 0");
    assertThat(primary.get("/v1/acl/replication"))
        .contains("\"Enabled\": false", "\"Running\": false");
  }
}
