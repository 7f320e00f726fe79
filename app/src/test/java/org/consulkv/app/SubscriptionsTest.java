package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.SubscriptionMessages.content;
import static org.consulkv.app.SubscriptionMessages.index;
import static org.consulkv.app.SubscriptionMessages.recorded;
import static org.consulkv.app.SubscriptionMessages.request;
import static org.consulkv.app.SubscriptionMessages.summary;

import io.grpc.ConnectivityState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.app.GrpcSubscriber.Call;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Subscribes on the server port of an agent that denies by default.
@ProcessTier
class SubscriptionsTest {
  private static final String ROOT = "test-management-token";
  private static final String READER = "00000000-0000-4000-8000-000000000001";
  private static final String ACCESSOR = "00000000-0000-4000-8000-000000000002";
  private static final String RESET =
      "ABORTED subscription closed by server, client must reset state and resubscribe";

  private static final String NODE_C110 =
      """
      "ID": "3b9b2ca6-da03-8536-2a00-4b349f9ee74b", "Node": "c110", "Address": "127.0.0.3",
      "NodeMeta": {"consul-network-segment": ""},
      "TaggedAddresses": {"lan": "127.0.0.3", "lan_ipv4": "127.0.0.3", "wan": "127.0.0.3",
        "wan_ipv4": "127.0.0.3"}
      """;

  private static final String SERF_HEALTH =
      """
      {"CheckID": "serfHealth", "Name": "Serf Health Status", "Status": "passing",
       "Output": "Agent alive and reachable"}
      """;

  private TestAgent server;
  private GrpcSubscriber client;

  @BeforeEach
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true, standby = false }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "%s" } }
            """
                .formatted(ROOT));
    Await.until(() -> server.get("/v1/acl/token/self?token=" + ROOT).startsWith("200"));
    Await.until(() -> server.agent.rpc().gate().isOpen());
    client = new GrpcSubscriber(server.serverPort);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  private String put(String path, String body) {
    String answer = server.put("/v1/" + path + "?token=" + ROOT, body);
    assertThat(answer).startsWith("200");
    return answer;
  }

  private void register(String node, String id, String status) {
    put(
        "catalog/register",
        """
        {"Node": "%s", "Address": "10.0.0.1", "Service": {"ID": "%s", "Service": "web"},
         "Check": {"CheckID": "%2$s", "Name": "alive", "ServiceID": "%2$s", "Status": "%s"}}
        """
            .formatted(node, id, status));
  }

  private Call snapshotOf(String token, String... events) throws Exception {
    Call call = client.subscribe(request("web", token).toByteArray());
    for (String event : events) {
      assertThat(summary(call.event())).isEqualTo(event);
    }
    assertThat(summary(call.event())).isEqualTo("end of snapshot");
    return call;
  }

  /// Returns the path of the reader's policy.
  private String createReader(String nodePrefix) {
    String policy = put("acl/policy", readerPolicy(nodePrefix));
    put(
        "acl/token",
        """
        {"AccessorID": "%s", "SecretID": "%s", "Policies": [{"Name": "reader"}]}
        """
            .formatted(ACCESSOR, READER));
    return "acl/policy/" + policy.replaceFirst("(?s).*\"ID\": ?\"([^\"]+)\".*", "$1");
  }

  private static String readerPolicy(String nodePrefix) {
    return """
    {"Name": "reader", "Rules":
     "service_prefix \\"\\" { policy = \\"read\\" } node_prefix \\"%s\\" { policy = \\"read\\" }"}
    """
        .formatted(nodePrefix);
  }

  private void awaitBlocked() {
    Await.until(() -> server.agent.server().orElseThrow().blockingQueries().parked() > 0);
  }

  private static void expectRecorded(Call call, String name) throws Exception {
    assertThat(content(call.event())).containsExactlyElementsOf(content(recorded(name)));
  }

  @Test
  void sendsLocalitiesAndTheDefinitionsOfNewerChecks() throws Exception {
    put(
        "catalog/register",
        """
        {"Node": "n", "Address": "10.0.0.1", "Locality": {"Region": "r", "Zone": "z"},
         "Service": {"Service": "web", "Locality": {"Zone": "y"}},
         "Check": {"Name": "c", "Definition": {"H2PingUseTLS": true, "UDP": "u", "OSService": "o",
           "TCPUseTLS": true, "SessionName": "s"}}}
        """);

    List<String> fields = content(client.subscribe(request("web", ROOT).toByteArray()).event());

    assertThat(fields).contains(".10.2.1.10 = 0a017212017a", ".10.2.2.19 = 120179");
    assertThat(fields)
        .filteredOn(line -> line.startsWith(".10.2.3.10 "))
        .singleElement()
        .asString()
        .endsWith("a80101" + "ba010175" + "c201016f" + "c80101" + "d2010173");
  }

  @Test
  void sendsTheRecordedEventsOfAService() throws Exception {
    String node =
        """
        "ID": "11111111-1111-4111-8111-111111111111", "Node": "ext", "Address": "127.0.0.60",
        "TaggedAddresses": {"wan": "127.0.0.61"}, "NodeMeta": {"a": "b"}
        """;
    put(
        "catalog/register",
        """
        {%s, "Service": {"ID": "db1", "Service": "db", "Tags": ["p"], "Meta": {"v": "1"},
           "Port": 5432},
         "Check": {"CheckID": "c1", "Name": "c1", "Status": "passing", "ServiceID": "db1",
           "Type": "http", "Definition": {"HTTP": "http://127.0.0.60/", "Header": {"a": ["b"]},
           "Interval": "10s", "Timeout": "1s", "DeregisterCriticalServiceAfter": "90m"}}}
        """
            .formatted(node));
    Call call = client.subscribe(recorded("db-request"));
    expectRecorded(call, "db-add");
    expectRecorded(call, "db-end");

    put(
        "catalog/register",
        "{" + node + ", \"Service\": {\"ID\": \"db2\", \"Service\": \"db\", \"Port\": 5433}}");
    expectRecorded(call, "db2-add");
    put("catalog/deregister", "{\"Node\": \"ext\", \"ServiceID\": \"db2\"}");
    expectRecorded(call, "db2-remove");
  }

  @Test
  void sendsTheRecordedEventsOfAProxy() throws Exception {
    put(
        "catalog/register",
        """
        {%s, "Service": {"Kind": "connect-proxy", "ID": "web1-sidecar-proxy",
           "Service": "web-sidecar-proxy", "Tags": ["v1"], "Address": "127.0.0.50",
           "Meta": {"m": "1"}, "Port": 21000, "TaggedAddresses": {
             "lan_ipv4": {"Address": "127.0.0.50", "Port": 21000},
             "wan_ipv4": {"Address": "127.0.0.50", "Port": 21000}},
           "Proxy": {"DestinationServiceName": "web", "DestinationServiceID": "web1",
             "LocalServiceAddress": "127.0.0.1", "LocalServicePort": 8080,
             "Config": {"n": 5, "protocol": "http", "k": 1, "nested": {"a": [1, "x"]}},
             "Upstreams": [{"DestinationType": "service", "DestinationName": "db",
               "LocalBindPort": 9191, "Config": {"protocol": "http"}}],
             "MeshGateway": {"Mode": "local"},
             "Expose": {"Paths": [{"ListenerPort": 2222, "Path": "/h", "LocalPathPort": 1}]}}},
         "Checks": [%s,
           {"CheckID": "service:web1-sidecar-proxy:1", "Name": "Connect Sidecar Listening",
            "Status": "critical", "ServiceID": "web1-sidecar-proxy", "Type": "tcp"},
           {"CheckID": "service:web1-sidecar-proxy:2", "Name": "Connect Sidecar Aliasing web1",
            "Status": "passing", "Output": "All checks passing.",
            "ServiceID": "web1-sidecar-proxy", "Type": "alias"}]}
        """
            .formatted(NODE_C110, SERF_HEALTH));
    Call call = client.subscribe(recorded("proxy-request"));
    expectRecorded(call, "proxy-add");
    expectRecorded(call, "empty-end");

    put(
        "catalog/register",
        """
        {%s, "Check": {"CheckID": "nodecheck", "Name": "nodecheck", "Status": "warning",
           "Output": "hi", "Type": "ttl", "Interval": "0s", "Timeout": "0s"}}
        """
            .formatted(NODE_C110));
    expectRecorded(call, "proxy-node-check");
  }

  @Test
  void sendsTheRecordedEventsOfAnEmptyServiceAndATransparentProxy() throws Exception {
    createReader("");
    expectRecorded(client.subscribe(recorded("empty-request")), "empty-end");
    Call call = client.subscribe(recorded("proxy-request"));
    expectRecorded(call, "empty-end");
    put(
        "catalog/register",
        """
        {%s, "Service": {"Kind": "connect-proxy", "Service": "tp", "Port": 7000,
           "Proxy": {"DestinationServiceName": "web", "Mode": "transparent"}},
         "Checks": [%s, {"CheckID": "alias", "Name": "alias", "Status": "passing",
           "Output": "All checks passing.", "Type": "alias", "Interval": "0s", "Timeout": "0s"}]}
        """
            .formatted(NODE_C110, SERF_HEALTH));
    expectRecorded(call, "transparent-add");
  }

  @Test
  void sendsOnlyDifferencesWithTheIndexOfTheApi() throws Exception {
    register("a", "web1", "passing");
    register("b", "web2", "passing");
    register("b", "web3", "passing");
    Call call = snapshotOf(ROOT, "add web1 passing", "add web2 passing", "add web3 passing");

    register("a", "web1", "critical");
    byte[] change = call.event();
    assertThat(summary(change)).isEqualTo("add web1 critical");
    assertThat(server.get("/v1/health/node/a?token=" + ROOT))
        .containsPattern("\"ModifyIndex\": ?" + index(change) + "\\b");

    put("catalog/deregister", "{\"Node\": \"b\"}");
    assertThat(summary(call.event())).isEqualTo("[remove web2, remove web3]");
  }

  @Test
  void announcesANewSnapshotToAnAgentThatResumes() throws Exception {
    register("a", "web1", "passing");
    MessageWriter request = request("web", ROOT);
    request.number(4, 1_000_000);
    Call call = client.subscribe(request.toByteArray());
    assertThat(List.of(summary(call.event()), summary(call.event()), summary(call.event())))
        .containsExactly("new snapshot", "add web1 passing", "end of snapshot");
  }

  @Test
  void omitsWhatTheTokenMayNotReadAndResetsWhenThatChanges() throws Exception {
    register("a", "web1", "passing");
    register("b", "web2", "passing");
    String policy = createReader("a");
    Call reader = snapshotOf(READER, "add web1 passing");
    awaitBlocked();
    snapshotOf("");

    put(policy, readerPolicy("b"));
    assertThat(reader.status()).isEqualTo(RESET);
    snapshotOf(READER, "add web2 passing");
  }

  @Test
  void resetsAnAgentWhoseTokenIsDeletedAndThenRefusesIt() throws Exception {
    createReader("");
    Call call = snapshotOf(READER);
    server.answer("DELETE", "/v1/acl/token/" + ACCESSOR + "?token=" + ROOT, "");
    assertThat(call.status()).isEqualTo(RESET);

    MessageWriter resuming = request("web", READER);
    resuming.number(4, 7);
    assertThat(client.subscribe(resuming.toByteArray()).status()).isEqualTo(RESET);
    assertThat(client.subscribe(recorded("bad-token-request")).status())
        .isEqualTo("UNKNOWN ACL not found");
  }

  @Test
  void resetsAfterARestore(@TempDir Path folder) throws Exception {
    register("a", "web1", "passing");
    String file = folder.resolve("saved.snap").toString();
    assertThat(server.consul("snapshot", "save", "-token", ROOT, file)).startsWith("Saved");
    register("a", "web1", "critical");
    Call call = snapshotOf(ROOT, "add web1 critical");

    assertThat(server.consul("snapshot", "restore", "-token", ROOT, file)).startsWith("Restored");
    assertThat(call.status()).isEqualTo(RESET);
    snapshotOf(ROOT, "add web1 passing");
  }

  @Test
  void readsTheSubjectOfConsul116AndRefusesPeersAndPartitions() throws Exception {
    register("a", "web1", "passing");
    assertThat(summary(withSubject(3, "default").event())).isEqualTo("add web1 passing");
    assertThat(withSubject(3, "other").status()).matches("UNIMPLEMENTED .* partitions");
    assertThat(withSubject(4, "other").status()).matches("UNIMPLEMENTED .* peers");
  }

  private Call withSubject(int field, String value) {
    MessageWriter request = request("", ROOT);
    int subject = request.begin(10);
    request.text(1, "web");
    request.text(field, value);
    request.end(subject);
    return client.subscribe(request.toByteArray());
  }

  @Test
  void asksTheDatacenterOfTheRequest() throws Exception {
    MessageWriter request = request("web", ROOT);
    request.text(5, "elsewhere");
    assertThat(client.subscribe(request.toByteArray()).status())
        .startsWith("UNKNOWN No path to datacenter");
  }

  @Test
  void followsTheChangesInAnotherDatacenter() throws Exception {
    String instance = "{\"Node\":\"a\",\"Address\":\"::1\",\"Service\":{\"Service\":\"web\"}}";
    try (var both =
            new TwoDatacenters(name ->
                name.equals("east") ? "consul_clients { enabled = true, standby = false }" : "");
        var agent = new GrpcSubscriber(both.east.serverPort)) {
      MessageWriter request = request("web", "");
      request.text(5, "dc2");
      Call call = agent.subscribe(request.toByteArray());
      assertThat(summary(call.event())).isEqualTo("end of snapshot");

      both.west.put("/v1/catalog/register", instance);
      assertThat(summary(call.event())).startsWith("add web");
      both.west.put("/v1/catalog/deregister", "{\"Node\":\"a\"}");
      assertThat(summary(call.event())).isEqualTo("remove web");
    }
  }

  @Test
  void dismissesAgentsWhenTheServerStops() throws Exception {
    Call call = snapshotOf(ROOT);
    server.agent.prepareStop();
    assertThat(call.status()).startsWith("UNAVAILABLE");
    Await.until(() -> client.channel.getState(false) != ConnectivityState.READY);
  }
}
