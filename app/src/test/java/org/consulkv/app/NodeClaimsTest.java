package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.http.forward.ForwardedRequest;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.registry.keycheck.KeyCheckCalls;
import org.consulkv.registry.maintenance.MaintenanceCalls;
import org.consulkv.routing.tls.AutoEncryptCalls;
import org.consulkv.routing.tls.TlsFiles;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcTls;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.fence.RenewFence;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations;
import org.consulkv.server.keyvalue.keycheck.MoveChecks;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Callers on the server port claim the names of other nodes. Their token may write all nodes.
@Timeout(120)
@SuppressWarnings("NullAway.Init") // by start
@ProcessTier
class NodeClaimsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String DENIED = "Permission denied";
  private static final String CHECK = "?token=root&tcp=127.0.0.1:";

  @TempDir static Path folder;
  private static TestAgent server;
  private static TestAgent web;
  private static ConsulCaller consul;

  @BeforeAll
  static void start() throws Exception {
    var authority = new TestCertificateAuthority(folder);
    authority.certify("server", "server.dc1.consul");
    authority.certify("unnamed", "client.dc1.consul");
    authority.certify("remote", "server.dc2.consul");
    server =
        new TestAgent(
            """
            node_name = "s1" consul_clients { enabled = true } auto_encrypt { allow_tls = true }
            acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
            ca_file = "%1$s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
            verify_incoming = true verify_outgoing = true verify_server_hostname = true
            """
                .formatted(folder));
    consul = new ConsulCaller(server);
    Await.until(() -> server.put("/v1/kv/s1" + CHECK + server.port, "").equals("200 true"));
    web = client("web");

    KeyPair keys = Issuer.newKeys();
    save(
        "evil",
        sign("evil", keys).replaceFirst("(?s).*?(-----BEGIN.*?END CERTIFICATE-+).*", "$1"),
        keys);
    save("evil-of-consul", enroll("evil", keys).at("/IssuedCert/CertPEM").asString(), keys);
  }

  @AfterAll
  static void stop() throws IOException {
    web.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"s1", "web"})
  void agentsRunTheChecksThatWereBoundThroughThem(String node) {
    Await.until(() -> health(node).contains("\"passing\""));
    assertThat(health(node)).contains("\"Node\":\"" + node + "\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"evil", "evil-of-consul"})
  void theNodeInACertificateRunsTheCheckWhateverTheCallerClaims(String caller) throws Exception {
    for (String claim : List.of("s1.dc1", "web.dc1", "web.dc2")) {
      String[] origin = claim.split("\\.", -1);
      assertThat(bind(caller, caller + claim, origin[0], origin[1])).contains("true");
      assertThat(health(caller + claim)).contains("\"Node\":\"evil\"");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"unnamed", "remote"})
  void aCertificateWithoutANodeBindsChecksOnlyToClientAgents(String caller) throws Exception {
    assertThat(bind(caller, caller, "S1", "dc1")).contains(DENIED);
    assertThat(bind(caller, caller, "s1", "dc2")).contains("another datacenter");
    assertThat(health(caller)).startsWith("404");
    assertThat(bind(caller, caller, "web", "dc1")).contains("true");
    assertThat(forward(caller, "PUT", "/v1/kv/plain?token=root", "", "s1", "dc1")).contains("true");
  }

  @Test
  void aServerForwardsChecksForServers() throws Exception {
    assertThat(bind("server", "forwarded", "s1", "dc1")).contains("true");
    assertThat(health("forwarded")).contains("\"Node\":\"s1\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key-checks.assigned",
        "key-checks.report",
        "key-checks.move",
        "node.fence",
        "maintenance.redeem"
      })
  void callsOfAnAgentAreOnlyForItsOwnNode(String method) throws Exception {
    for (String caller : List.of("evil", "evil-of-consul")) {
      assertThat(callAs(caller, method, "web")).startsWith(DENIED);
      assertThat(callAs(caller, method, "Evil")).startsWith("ok");
    }
    for (String caller : List.of("evil", "unnamed", "remote", "server")) {
      assertThat(callAs(caller, method, "S1")).startsWith(DENIED);
    }
    assertThat(callAs("unnamed", method, "_agentless")).startsWith(DENIED);
    assertThat(callAs("unnamed", method, "web")).startsWith("ok");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s1", "S1", "web", "WEB", "_agentless", "_AgentLess"})
  void signsNoCertificateForAnotherRunningNode(String node) throws Exception {
    assertThat(sign(node, Issuer.newKeys())).startsWith(DENIED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"s1", "web", "%57eb", "_agentless"})
  void signsNoCertificateForAnotherRunningNodeInTheProtocolOfConsul(String node) throws Exception {
    assertThat(enroll(node, Issuer.newKeys()).path("Error").asString()).startsWith(DENIED);
  }

  @Test
  void aNodeThatHasJustStoppedGetsACertificateAtTheFirstAttempt() throws Exception {
    client("restarted").stop();
    assertThat(sign("restarted", Issuer.newKeys())).contains("BEGIN CERTIFICATE");
    client("restarted").stop();
  }

  /// Starts a client agent, and binds a key with its name through it.
  private static TestAgent client(String name) throws IOException {
    var client =
        new TestAgent(
            false,
            """
            node_name = "%3$s" bind_addr = "127.0.0.1" data_dir = "%1$s/%3$s"
            retry_join = ["127.0.0.1:%2$d"] ca_file = "%1$s/ca.pem" auto_encrypt { tls = true }
            acl { enabled = true default_policy = "deny" tokens { agent = "root" } }
            """
                .formatted(folder, server.lanPort, name));
    Await.until(() -> client.put("/v1/kv/" + name + CHECK + server.port, "").equals("200 true"));
    return client;
  }

  private static String health(String key) {
    return server.get("/v1/kv-health/" + key + "?token=root").replace(" ", "");
  }

  private static void save(String name, String certificate, KeyPair keys) throws Exception {
    Files.writeString(folder.resolve(name + ".pem"), certificate);
    Files.writeString(folder.resolve(name + "-key.pem"), Issuer.pem(keys.getPrivate()));
  }

  private static String sign(String node, KeyPair keys) throws Exception {
    Bytes key = Bytes.owning(keys.getPublic().getEncoded());
    var request = new AutoEncryptCalls.SignRequest(node, "root", key, List.of(), List.of());
    return call("auto-encrypt.sign", AutoEncryptCalls.SIGN.encodeRequest(request));
  }

  private static JsonNode enroll(String node, KeyPair keys) throws Exception {
    String request = request(node, keys).replace("\n", "\\n");
    return consul.call("AutoEncrypt.Sign", "{'Token': 'root', 'CSR': '" + request + "'}");
  }

  private static String request(String node, KeyPair keys) throws Exception {
    String id = "spiffe://unknown.consul/agent/client/dc/dc1/id/" + node;
    return SigningRequests.of(id, keys);
  }

  private static String bind(String caller, String key, String node, String datacenter)
      throws Exception {
    return forward(caller, "PUT", "/v1/kv/" + key + CHECK + server.port, "", node, datacenter);
  }

  private static String forward(
      String caller, String method, String target, String body, String node, String datacenter)
      throws Exception {
    var settings = new ResponseSettings(false, "", Duration.ZERO, false);
    var origin =
        new RequestOrigin(node, "127.0.0.9", settings, false, 1, datacenter, Optional.empty());
    var request =
        new ForwardedRequest(method, target, List.of(), Bytes.utf8(body), body.length(), origin);
    return call("api", ApiCalls.API.encodeRequest(request), keys(caller));
  }

  private static String callAs(String caller, String method, String node) throws Exception {
    Bytes request =
        switch (method) {
          case "key-checks.assigned" ->
              OperationFrames.request(
                  KeyCheckCalls.ASSIGNED, new KeyCheckOperations.Assigned(node, -1, ""), "root");
          case "key-checks.report" ->
              OperationFrames.request(
                  KeyCheckCalls.REPORT, new KeyCheckOperations.Report(node, List.of()), "root");
          case "key-checks.move" ->
              OperationFrames.request(KeyCheckCalls.MOVE, new MoveChecks("former", node), "root");
          case "node.fence" ->
              OperationFrames.request(KeyCheckCalls.FENCE, new RenewFence(node), "root");
          default ->
              OperationFrames.request(
                  MaintenanceCalls.REDEEM,
                  new Maintenance.Redeem(node, "ticket", false, "", false),
                  "root");
        };
    String answer = call(method, request, keys(caller));
    // A remote operation reports its denial in the reply.
    return answer.substring(Math.max(0, answer.indexOf(DENIED)));
  }

  /// Returns `ok` and the response, or the error message.
  private static String call(String method, Bytes request, KeyManager... keys) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, TlsFiles.trust(folder + "/ca.pem", "").getTrustManagers(), null);
    var tls =
        Optional.of(
            new RpcTls(
                context,
                false,
                true,
                List.of(),
                List.of(),
                List.of(),
                null,
                RpcTls.CallerPolicy.ALL_SERVERS));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.serverPort);
    try (var rpc =
        RpcConnections.start("test", () -> tls, RpcLimits.DEFAULT.withTimeout(TIMEOUT))) {
      return "ok " + rpc.call(address, method, request, TIMEOUT).join().toUtf8();
    } catch (CompletionException e) {
      return String.valueOf(AsyncErrors.cause(e).getMessage());
    }
  }

  private static KeyManager[] keys(String name) {
    return TlsFiles.keys(folder + "/" + name + ".pem", folder + "/" + name + "-key.pem")
        .getKeyManagers();
  }
}
