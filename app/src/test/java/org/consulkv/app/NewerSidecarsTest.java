package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.ConsulCaller.json;

import java.io.IOException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.server.Server;
import org.consulkv.state.StateVersion;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A client agent of Consul 1.11 to 1.21 that configures a sidecar, by an [ImitatedAgent]. The
/// sidecar belongs to `web`, has the upstream `db`, and has a token with a service identity.
@Timeout(60)
@ProcessTier
class NewerSidecarsTest {
  private static final String WEB = "6f0b3a52-8c1d-4e7a-9b24-5d6e7f8091a2";
  private static final String RESOLVE = "ConfigEntry.ResolveServiceConfig";
  static final String PEERING = "hashicorp.consul.internal.peering.PeeringService/";
  static final String BUNDLES = PEERING + "TrustBundleListByService";

  private TestAgent server;
  private ImitatedPool pool;
  private Server state;

  @BeforeEach
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true, standby = false }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "root", default = "root" } }
            """);
    server.awaitRegistered();
    Await.until(() -> server.agent.rpc().gate().isOpen());
    server.lowerStateVersion();
    pool = new ImitatedPool(server);
    state = server.agent.server().orElseThrow();
    put("acl/token", "{'SecretID':'" + WEB + "','ServiceIdentities':[{'ServiceName':'web'}]}");
    put("catalog/register", "{'Node':'n','Address':'10.0.0.1'}");
  }

  @AfterEach
  void stop() throws IOException {
    pool.close();
    server.close();
  }

  private void put(String path, String body) {
    assertThat(server.put("/v1/" + path, body.replace('\'', '"'))).startsWith("200");
  }

  private void entry(String kind, String name, String fields) {
    put("config", "{'Kind':'%s','Name':'%s',%s}".formatted(kind, name, fields));
  }

  private ImitatedAgent agent(int minor) {
    return pool.agent(minor, WEB);
  }

  /// The values of a reply that is a byte string.
  static List<JsonNode> wrapped(ImitatedAgent agent, String method, String request, int count) {
    return unwrap(agent.start(method, request).join(), count);
  }

  private static List<JsonNode> unwrap(Bytes reply, int count) {
    assertThat(WireDecoder.values(reply, 1).getFirst()).isInstanceOf(Bytes.class);
    List<JsonNode> values = new ArrayList<>();
    if (WireDecoder.values(reply, 1).getFirst() instanceof Bytes inner) {
      WireDecoder.values(inner, count)
          .forEach(it -> values.add(WireDecoder.convert(Shape.Scalar.ANY, "", it)));
    }
    return values;
  }

  private static JsonNode resolve(ImitatedAgent agent) {
    String upstreams =
        agent.minor < 15
            ? "'UpstreamIDs':[{'ID':'db'}]"
            : "'UpstreamServiceNames':[{'ServiceName':{'Name':'db'}}]";
    return agent.types.read(
        RESOLVE + ".reply",
        wrapped(agent, RESOLVE, "{'Name':'web'," + upstreams + "}", 1).getFirst());
  }

  private static JsonNode chain(ImitatedAgent agent, String name) {
    String partition = agent.minor < 11 ? "" : ",'EvaluateInPartition':'default'";
    String request =
        "{'Name':'%s','EvaluateInDatacenter':'dc1','EvaluateInNamespace':'default'%s}"
            .formatted(name, partition);
    return agent.call("DiscoveryChain.Get", request).path("Chain");
  }

  private static String registration(String proxy) {
    return """
    {'Node':'n','SkipNodeUpdate':true,'Service':{'Kind':'connect-proxy','ID':'web-sidecar-proxy',
     'Service':'web-sidecar-proxy','Port':21000,'Weights':{'Passing':1,'Warning':1},
     'Proxy':{'DestinationServiceName':'web',%s}}}
    """
        .formatted(proxy);
  }

  /// Registers the sidecar, and checks that anti-entropy reads back what it has sent.
  private static void synchronize(ImitatedAgent agent, String proxy) {
    JsonNode sent = json(registration(proxy));
    JsonNode _ = agent.call("Catalog.Register", sent);
    JsonNode read = agent.call("Catalog.NodeServiceList", "{'Node':'n'}");
    assertThat(read.at("/NodeServices/Services/0/Proxy"))
        .isEqualTo(agent.types.read("Proxy", sent.at("/Service/Proxy")));
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void getsEverythingThatEnvoyNeedsForAnUpstream(int minor) throws Exception {
    ImitatedAgent agent = agent(minor);
    entry("proxy-defaults", "global", "'Config':{'protocol':'http'}");
    put("config", "{'Kind':'mesh','TLS':{'Incoming':{'TLSMinVersion':'TLSv1_3'}}}");
    entry("service-intentions", "web", "'Sources':[{'Name':'front','Action':'allow'}]");
    entry(
        "service-resolver",
        "db",
        "'Subsets':{'v1':{},'v2':{}},'Failover':{'v1':{'ServiceSubset':'v2'}}");
    entry(
        "service-splitter",
        "db",
        "'Splits':[{'Weight':90,'ServiceSubset':'v1'},{'Weight':10,'ServiceSubset':'v2'}]");
    entry(
        "service-router",
        "db",
        "'Routes':[{'Match':{'HTTP':{'PathPrefix':'/new'}},'Destination':{'ServiceSubset':'v2'}}]");
    put(
        "catalog/register",
        """
        {'Node':'far','Address':'10.0.0.2','Service':{'Kind':'connect-proxy','Service':'db-sidecar-proxy',
         'Port':21001,'Proxy':{'DestinationServiceName':'db'}}}
        """);

    JsonNode defaults = resolve(agent);
    assertThat(defaults.at("/ProxyConfig/protocol").asString()).isEqualTo("http");
    JsonNode upstream = defaults.path(minor < 15 ? "UpstreamIDConfigs" : "UpstreamConfigs").path(0);
    assertThat(upstream.at(minor < 15 ? "/Upstream/ID" : "/Upstream/ServiceName/Name").asString())
        .isEqualTo("db");
    assertThat(upstream.at("/Config/protocol").asString()).isEqualTo("http");
    synchronize(
        agent,
        """
        'Config':{'protocol':'http'},'Upstreams':[{'DestinationType':'service','DestinationName':'db',
         'DestinationNamespace':'default','DestinationPartition':'default','LocalBindPort':9191,'Config':{'protocol':'http'}}]
        """);
    assertThat(state.store().snapshot().version()).isEqualTo(StateVersion.OF_PREVIOUS_RELEASE);

    String domain = agent.call("ConnectCA.Roots", "{}").path("TrustDomain").asString();
    assertThat(
            agent
                .call("ConnectCA.Sign", "{'CSR':'" + signingRequest(domain) + "'}")
                .path("Service")
                .asString())
        .isEqualTo("web");
    String match =
        "{'Match':{'Type':'destination','Entries':[{'Name':'web','Namespace':'default','Partition':'default'}]}}";
    assertThat(agent.call("Intention.Match", match).at("/Matches/0/0/SourceName").asString())
        .isEqualTo("front");
    assertThat(
            wrapped(agent, "ConfigEntry.Get", "{'Kind':'mesh','Name':'mesh'}", 3)
                .get(1)
                .at("/TLS/Incoming/TLSMinVersion")
                .asString())
        .isEqualTo("TLSv1_3");
    if (minor >= 16) {
      assertThat(
              wrapped(agent, "ConfigEntry.List", "{'Kind':'jwt-provider'}", 3)
                  .get(2)
                  .path("Entries"))
          .isEmpty();
    }

    JsonNode chain = chain(agent, "db");
    assertThat(chain.path("StartNode").asString()).isEqualTo("router:db.default.default");
    assertThat(chain.path("Partition").asString()).isEqualTo("default");
    assertThat(reachableTargets(chain, chain.path("StartNode").asString()))
        .containsOnly("v1.db.default.default.dc1", "v2.db.default.default.dc1");
    try (var grpc = new GrpcSubscriber(server.serverPort)) {
      for (JsonNode target : chain.path("Targets")) {
        assertThat(target.path("Partition").asString()).isEqualTo("default");
        assertThat(List.of(target.path("SNI").asString(), target.path("Name").asString()))
            .containsOnly(
                target.path("ServiceSubset").asString() + ".db.default.dc1.internal." + domain);
        GrpcSubscriber.Call instances = grpc.subscribe(meshInstances(minor, target));
        assertThat(SubscriptionMessages.summary(instances.event()))
            .isEqualTo("add db-sidecar-proxy");
      }
      if (minor >= 13) {
        assertThat(grpc.call(BUNDLES, bundlesOf("web"), Map.of("x-consul-token", WEB)).event())
            .containsExactly(8, 1);
      }
    }
  }

  /// Follows all references from a node, as an agent does for Envoy's routes and clusters.
  private static List<String> reachableTargets(JsonNode chain, String key) {
    JsonNode node = chain.path("Nodes").path(key);
    assertThat(node.path("Type").asString() + ":" + node.path("Name").asString()).isEqualTo(key);
    List<String> ids = new ArrayList<>();
    for (String kind : List.of("Routes", "Splits")) {
      for (JsonNode step : node.path(kind)) {
        assertThat(step.path("Definition").isObject()).as("%s has a definition", step).isTrue();
        ids.addAll(reachableTargets(chain, step.path("NextNode").asString()));
      }
    }
    if (node.path("Resolver").isObject()) {
      ids.add(node.at("/Resolver/Target").asString());
      node.at("/Resolver/Failover/Targets").forEach(id -> ids.add(id.asString()));
    }
    assertThat(ids).allMatch(id -> chain.path("Targets").path(id).path("ID").asString().equals(id));
    return ids;
  }

  private static byte[] meshInstances(int minor, JsonNode target) {
    var request = new MessageWriter();
    request.number(1, 2);
    request.text(3, WEB);
    request.text(5, target.path("Datacenter").asString());
    if (minor < 13) {
      request.text(2, target.path("Service").asString());
      request.text(7, target.path("Partition").asString());
    } else {
      int subject = request.begin(10);
      request.text(1, target.path("Service").asString());
      request.text(3, target.path("Partition").asString());
      request.end(subject);
    }
    return request.toByteArray();
  }

  static byte[] bundlesOf(String service) {
    var request = new MessageWriter();
    request.text(1, service);
    request.text(2, "default");
    request.text(3, "default");
    return request.toByteArray();
  }

  private static String signingRequest(String domain) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair keys = generator.generateKeyPair();
    String id = "spiffe://" + domain + "/ns/default/dc/dc1/svc/web";
    return SigningRequests.of(id, keys).replace("\n", "\\n");
  }

  @Test
  void choosesTheFormOfAChainByTheKeysOfTheRequest() {
    entry("service-defaults", "db", "'Meta':{'a':'b'},'TransparentProxy':{'DialedDirectly':true}");
    entry("service-resolver", "slow", "'RequestTimeout':'3s'");
    var unknown = new ImitatedAgent(new ConsulCaller(server), 16, WEB); // not in gossip

    JsonNode chain = unknown.call("DiscoveryChain.Get", "{'Name':'db'}").path("Chain");

    assertThat(chain.path("Default").asBoolean()).isTrue();
    assertThat(chain.path("ServiceMeta")).isEqualTo(json("{'a':'b'}"));
    assertThat(
            chain.at("/Targets/db.default.default.dc1/TransparentProxy/DialedDirectly").asBoolean())
        .isTrue();
    assertThat(chain(unknown, "slow").findValue("RequestTimeout").asLong())
        .isEqualTo(3_000_000_000L);
    assertThat(chain(agent(10), "db").path("StartNode").asString())
        .isEqualTo("resolver:db.default.dc1");
    assertThat(unknown.error("DiscoveryChain.Get", "{'Name':'db','EvaluateInPartition':'other'}"))
        .contains("EvaluateInPartition");
  }

  @Test
  void keepsTheChangesOfHeadersOfNestedSplits() {
    entry("proxy-defaults", "global", "'Config':{'protocol':'http'}");
    entry(
        "service-splitter",
        "inner",
        "'Splits':[{'Weight':100,'RequestHeaders':{'Set':{'A':'inner'},'Remove':['y']}}]");
    entry(
        "service-splitter",
        "db",
        "'Splits':[{'Weight':100,'Service':'inner','RequestHeaders':{'Set':{'a':'outer','b':'outer'},'Remove':['x']}}]");

    assertThat(chain(agent(12), "db").findValue("RequestHeaders"))
        .isEqualTo(json("{'Add':{},'Set':{'a':'inner','b':'outer'},'Remove':['x','y']}"));
    assertThat(agent(10).error("DiscoveryChain.Get", "{'Name':'db'}")).contains("ChangesHeaders");
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 21})
  void storesTheSettingsThatTheAgentMergesFromTheDefaults(int minor) {
    ImitatedAgent agent = agent(minor);
    put("config", "{'Kind':'mesh','AllowEnablingPermissiveMutualTLS':true}");
    entry(
        "proxy-defaults",
        "global",
        "'MutualTLSMode':'permissive','AccessLogs':{'Enabled':true},'EnvoyExtensions':[{'Name':'first'}]");
    entry(
        "service-defaults",
        "web",
        """
        'MutualTLSMode':'strict','MaxInboundConnections':7,'EnvoyExtensions':[{'Name':'second','Arguments':{'n':1}}],
        'UpstreamConfig':{'Defaults':{'Limits':{'MaxConnections':5}}}
        """);

    JsonNode defaults = resolve(agent);
    assertThat(defaults.at("/ProxyConfig/max_inbound_connections").asInt()).isEqualTo(7);
    assertThat(defaults.at("/UpstreamConfigs/0/Config/limits"))
        .isEqualTo(json("{'MaxConnections':5.0}"));
    String merged =
        ((ObjectNode) defaults.deepCopy())
            .retain("MutualTLSMode", "AccessLogs", "EnvoyExtensions")
            .toString();
    synchronize(agent, merged.substring(1, merged.length() - 1));

    for (JsonNode proxy :
        List.of(
            json(server.get("/v1/health/connect/web").substring(4)).at("/0/Service/Proxy"),
            agent
                .call("Health.ServiceNodes", "{'ServiceName':'web','Connect':true}")
                .at("/Nodes/0/Service/Proxy"))) {
      assertThat(proxy.path("MutualTLSMode").asString()).isEqualTo("strict");
      assertThat(proxy.at("/AccessLogs/Enabled").asBoolean()).isTrue();
      assertThat(proxy.path("EnvoyExtensions").findValuesAsString("Name"))
          .containsExactly("first", "second");
    }
    assertThat(chain(agent, "web").path("EnvoyExtensions")).hasSize(2);
    assertThat(
            agent(10)
                .call("Health.ServiceNodes", "{'ServiceName':'web','Connect':true}")
                .path("Nodes"))
        .hasSize(1);
    assertThat(agent(12).error(RESOLVE, "{'Name':'web'}")).contains("EnvoyExtensions");
  }

  @Test
  void refusesWhatAProxyCannotHave() {
    ImitatedAgent agent = agent(21);
    for (String field : List.of("DestinationPeer", "DestinationPartition")) {
      String upstream =
          "'Upstreams':[{'DestinationName':'db','LocalBindPort':1,'%s':'other'}]".formatted(field);
      assertThat(agent.error("Catalog.Register", registration(upstream))).contains(field);
    }
    assertThat(agent.error("Catalog.Register", registration("'MutualTLSMode':'off'")))
        .contains("MutualTLSMode");
    assertThat(agent.error(RESOLVE, "{'Name':'web','UpstreamServiceNames':[{'Peer':'p'}]}"))
        .contains("Peer");
    assertThat(
            agent.error("Health.ServiceNodes", "{'ServiceName':'web','MergeCentralConfig':true}"))
        .contains("MergeCentralConfig");
  }

  @Test
  void deletesAnEntryOnlyAtItsIndex() {
    entry("service-defaults", "web", "'Protocol':'http'");
    String path = "/v1/config/service-defaults/web";
    long index = json(server.get(path).substring(4)).path("ModifyIndex").asLong();

    assertThat(deleteAt(index + 1)).isEqualTo(json("{'Deleted':false}"));
    assertThat(server.get(path)).startsWith("200");
    assertThat(deleteAt(index)).isEqualTo(json("{'Deleted':true}"));
    assertThat(server.get(path)).startsWith("404");
  }

  private JsonNode deleteAt(long index) {
    var body = new MsgWriter().text("service-defaults").map(3);
    body.text("Op").text("delete-cas").text("Token").text(WEB).text("Entry").map(2);
    body.text("Name").text("web").text("ModifyIndex").unsigned(index);
    Object reply =
        new ConsulCaller(server)
            .call("ConfigEntry.Delete", new MsgWriter().raw(body.toBytes()).toBytes());
    return WireDecoder.convert(Shape.Scalar.ANY, "", reply);
  }

  @Test
  void letsATerminatingGatewayRewriteHostsUnlessItsEntryForbidsThat() {
    entry(
        "terminating-gateway",
        "out",
        "'Services':[{'Name':'a'},{'Name':'b','DisableAutoHostRewrite':true}]");

    assertThat(
            agent(21)
                .call("Catalog.GatewayServices", "{'ServiceName':'out'}")
                .findValuesAsString("AutoHostRewrite"))
        .containsExactly("true", "false");
  }
}
