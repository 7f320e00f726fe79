package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.app.Integration.Program;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@ProgramTier
class VaultTest {

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // each test starts the server
  private Integration consul;

  private String storageToken = "";
  private String unsealKey = "";
  private String rootToken = "";

  private void startServer(boolean agentless) throws IOException {
    consul = new Integration(directory, "agentless { enabled = " + agentless + " }");
    storageToken = consul.token(agentless ? "vault-agentless" : "vault");
  }

  @AfterEach
  void close() throws IOException {
    consul.close();
  }

  @Test
  void aStandbyTakesOverWithTheSecretsWhenTheActiveInstanceCrashes() throws IOException {
    startServer(false);
    Vault first = start();
    awaitRegistered("active", first);
    Vault second = start();
    awaitRegistered("standby", second);
    call(first, "POST", "sys/mounts/secret", "{'type':'kv'}");
    call(first, "PUT", "secret/shop/db", "{'password':'first'}");
    call(first, "PUT", "secret/shop/old", "{'password':'old'}");
    call(first, "DELETE", "secret/shop/old", "");

    first.program().kill();

    awaitRegistered("active", second);
    assertThat(call(second, "GET", "secret/shop/db", "").at("/data/password").asString())
        .isEqualTo("first");
    call(second, "PUT", "secret/shop/new", "{'password':'second'}");
    assertThat(call(second, "LIST", "secret/shop", "").at("/data/keys"))
        .map(JsonNode::asString)
        .containsExactly("db", "new");
    assertThat(consul.output()).doesNotContain("Permission denied");
  }

  @Test
  void registersAndLocksWithoutAnAgentOfItsOwn() throws IOException {
    startServer(true);
    Vault vault = start();
    awaitRegistered("active", vault);

    JsonNode instance = consul.get("health/service/vault").get(0);
    assertThat(instance.at("/Node/Node").asString()).isEqualTo("_agentless");
    assertThat(instance.path("Checks").findValuesAsString("CheckID"))
        .singleElement()
        .asString()
        .endsWith("vault-sealed-check");
    assertThat(consul.get("session/list").findValuesAsString("Node")).containsExactly("_agentless");

    call(vault, "PUT", "sys/seal", "");
    consul.await(
        "a sealed instance to fail",
        () -> consul.get("health/service/vault?passing"),
        JsonNode::isEmpty);
    assertThat(consul.output()).doesNotContain("Permission denied");
  }

  @Test
  void theSecretsEngineCreatesAndRevokesTokens() throws IOException {
    startServer(false);
    Vault vault = start();
    awaitActive(vault);
    consul.manage("PUT", "kv/config/a", "1");
    consul.consul(
        "acl", "policy", "create", "-name=config", "-rules=key \"config/a\" { policy = \"read\" }");
    consul.consul("acl", "role", "create", "-name=reader", "-policy-name=config");
    call(vault, "POST", "sys/mounts/consul", "{'type':'consul'}");
    call(
        vault,
        "POST",
        "consul/config/access",
        "{'address':'%s','token':'%s'}".formatted(consul.address(), consul.token("vault-secrets")));

    for (String grant : List.of("'consul_policies':'config'", "'consul_roles':'reader'")) {
      JsonNode lease = lease(vault, grant);
      assertThat(use(lease, "GET", "kv/config/a?raw", "")).isEqualTo("200 1");
      assertThat(use(lease, "PUT", "kv/config/a", "2")).startsWith("403");
      revoke(vault, lease);
      assertThat(use(lease, "GET", "kv/config/a", "")).startsWith("403").contains("ACL not found");
    }

    JsonNode lease = lease(vault, "'service_identities':'web','ttl':'1h'");
    assertThat(use(lease, "PUT", "agent/service/register", "{'Name':'web'}")).startsWith("200");
    assertThat(use(lease, "PUT", "agent/service/register", "{'Name':'db'}")).startsWith("403");

    // Vault treats status 404 for a missing token as a failure; the guide has the remedy.
    consul.manage("DELETE", "acl/token/" + lease.at("/data/accessor").asString(), "");
    String id = lease.path("lease_id").asString();
    assertThat(
            consul.send(
                "PUT", vault.port(), "/v1/sys/leases/revoke/" + id, rootToken, "{'sync':true}"))
        .contains("Cannot find token to delete");
    call(vault, "PUT", "sys/leases/revoke-force/" + id, "");
    assertThat(consul.send("LIST", vault.port(), "/v1/sys/leases/lookup/consul/", rootToken, ""))
        .startsWith("404");
  }

  private JsonNode lease(Vault vault, String grant) {
    call(vault, "POST", "consul/roles/web", "{" + grant + "}");
    return call(vault, "GET", "consul/creds/web", "");
  }

  private void revoke(Vault vault, JsonNode lease) {
    String id = lease.path("lease_id").asString();
    call(vault, "PUT", "sys/leases/revoke", "{'lease_id':'" + id + "','sync':true}");
  }

  private String use(JsonNode lease, String method, String path, String body) {
    String token = lease.at("/data/token").asString();
    return consul.send(method, consul.agent.port, "/v1/" + path, token, body);
  }

  /// Starts and unseals an instance. The first one initializes the storage.
  private Vault start() throws IOException {
    int port = FreePort.next();
    String settings =
        """
        disable_mlock = true
        api_addr = "http://127.0.0.1:%1$d"
        cluster_addr = "https://127.0.0.1:%2$d"
        listener "tcp" {
          address = "127.0.0.1:%1$d"
          cluster_address = "127.0.0.1:%2$d"
          tls_disable = true
        }
        """
            .formatted(port, FreePort.next());
    Path file = consul.write(port + ".hcl", consul.documented("vault.hcl") + settings);
    Vault vault =
        new Vault(
            consul.start(storageToken, Programs.executable("vault"), "server", "-config=" + file),
            port);
    consul.await(
        "Vault to listen",
        () -> consul.send("GET", port, "/v1/sys/seal-status", "", ""),
        it -> it.startsWith("200"));
    if (rootToken.isEmpty()) {
      JsonNode keys = call(vault, "PUT", "sys/init", "{'secret_shares':1,'secret_threshold':1}");
      unsealKey = keys.at("/keys/0").asString();
      rootToken = keys.path("root_token").asString();
    }
    call(vault, "PUT", "sys/unseal", "{'key':'" + unsealKey + "'}");
    awaitHealth(vault, "?standbyok=true");
    return vault;
  }

  private void awaitActive(Vault vault) {
    awaitHealth(vault, "");
  }

  private void awaitHealth(Vault vault, String query) {
    consul.await(
        "Vault to be ready",
        () -> consul.send("GET", vault.port(), "/v1/sys/health" + query, "", ""),
        it -> it.startsWith("200"));
  }

  private void awaitRegistered(String tag, Vault vault) {
    consul.await(
        "one healthy instance with the tag " + tag,
        () -> consul.get("health/service/vault?passing&tag=" + tag),
        it -> it.size() == 1 && it.at("/0/Service/Port").asInt() == vault.port());
    if (tag.equals("active")) {
      awaitActive(vault);
    }
  }

  @CanIgnoreReturnValue
  private JsonNode call(Vault vault, String method, String path, String body) {
    String answer = consul.send(method, vault.port(), "/v1/" + path, rootToken, body);
    assertThat(answer).as("%s %s%s", method, path, consul.output()).startsWith("20");
    return Integration.json(answer.substring("200".length()));
  }

  private record Vault(Program program, int port) {}
}
