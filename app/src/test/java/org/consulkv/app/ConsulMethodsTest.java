package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.app.ConsulCaller.json;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.interop.rpc.wire.JsonBody;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.server.Server;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The rules on which Consul's client agents rely, beyond the shapes of the replies.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class ConsulMethodsTest {
  private TestAgent server;
  private ConsulCaller caller;

  @BeforeAll
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "root", default = "root" } }
            """);
    server.awaitRegistered();
    caller = new ConsulCaller(server);
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
  }

  private JsonNode asRoot(String method, String fields) {
    JsonNode reply = caller.call(method, "{'Token':'root'," + fields + "}");
    assertThat(reply.path("Error").asString()).isEmpty();
    return reply;
  }

  private JsonNode token(String policy, String rules) {
    asRoot("ACL.PolicySet", "'Policy':{'Name':'" + policy + "','Rules':'" + rules + "'}");
    return asRoot(
        "ACL.TokenSet", "'Create':true,'ACLToken':{'Policies':[{'Name':'" + policy + "'}]}");
  }

  @Test
  void takesAnEmptyTokenAsTheAnonymousOneAndNotAsTheServersDefault() {
    assertThat(server.get("/v1/kv/missing")).startsWith("404");
    assertThat(caller.call("KVS.Get", "{'Key':'YQ=='}").path("Error").asString())
        .startsWith("Permission denied");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'Tags':null,'Meta':null,'TaggedAddresses':null",
        "'Tags':[],'Meta':{},'TaggedAddresses':{}",
        "'Tags':['a'],'Meta':{'a':''},'TaggedAddresses':{'lan':{'Address':'10.0.0.1'}}",
        "'Kind':'connect-proxy','Proxy':{'DestinationServiceName':'d'}",
        "'Kind':'connect-proxy','Proxy':{'DestinationServiceName':'d','Config':{},'Upstreams':[],'Expose':{'Paths':[]}}",
        """
        'Kind':'connect-proxy','Proxy':{'DestinationServiceName':'d','Config':{'n':5,'z':0.5,'l':[]},
          'Expose':{'Paths':[{'Path':'/h','ListenerPort':2,'LocalPathPort':1,'ParsedFromCheck':true}]},
          'Upstreams':[{'DestinationName':'u','DestinationType':'service','LocalBindPort':1,'Config':{}},
            {'DestinationName':'*','DestinationNamespace':'default','CentrallyConfigured':true,'Config':{'protocol':'http'}}]}
        """
      })
  void returnsAServiceAndItsCheckExactlyAsTheyWereRegistered(String fields) {
    String service =
        "{'ID':'s','Service':'s','Port':1,'Weights':{'Passing':1,'Warning':1}," + fields + "}";
    Bytes sent = new JsonBody(Bytes.utf8(service.replace('\'', '"'))).encoded(Shapes.of("Service"));
    var expected = (ObjectNode) WireDecoder.decode(Shape.Scalar.ANY, sent);

    asRoot(
        "Catalog.Register",
        "'Node':'n','Address':'10.0.0.1','Service':"
            + service
            + ",'Check':{'Node':'n','CheckID':'c','Name':'c','ServiceID':'s'}");

    var stored =
        (ObjectNode) asRoot("Catalog.NodeServiceList", "'Node':'n'").at("/NodeServices/Services/0");
    List<String> indexes = List.of("CreateIndex", "ModifyIndex");
    assertThat(stored.remove(indexes)).isEqualTo(expected.remove(indexes));
    assertThat(asRoot("Health.NodeChecks", "'Node':'n'").at("/HealthChecks/0/ServiceTags"))
        .isEqualTo(expected.get("Tags"));
  }

  @Test
  void changesTheHashOfAResolvedPolicyWithItsRulesEvenIfTheirTextMovesToTheDescription() {
    String rules = "operator = \\\"read\\\"";
    JsonNode token = token("moved", rules);
    String id = token.at("/Policies/0/ID").asString();
    String resolve =
        "{'Token':'" + token.path("SecretID").asString() + "','PolicyIDs':['" + id + "']}";
    JsonNode before = caller.call("ACL.PolicyResolve", resolve).at("/Policies/0");

    asRoot(
        "ACL.PolicySet",
        "'Policy':{'ID':'" + id + "','Name':'moved','Description':'" + rules + "'}");

    JsonNode after = caller.call("ACL.PolicyResolve", resolve).at("/Policies/0");
    assertThat(after.path("Hash").asString())
        .isNotEmpty()
        .isNotEqualTo(before.path("Hash").asString());
    assertThat(after.path("ModifyIndex").asLong())
        .isGreaterThan(before.path("ModifyIndex").asLong());
  }

  @Test
  void resolvesOnlyThePoliciesOfTheCallersOwnToken() {
    String secret = token("own", "").path("SecretID").asString();
    String other = token("other", "").at("/Policies/0/ID").asString();

    assertThat(
            caller
                .call(
                    "ACL.PolicyResolve", "{'Token':'" + secret + "','PolicyIDs':['" + other + "']}")
                .path("Error")
                .asString())
        .startsWith("Permission denied");
  }

  @Test
  void answersAnUnknownSecretWithNilAndNoError() {
    JsonNode reply =
        caller.call("ACL.TokenRead", "{'Token':'no','TokenID':'no','TokenIDType':'secret'}");

    assertThat(reply.has("Error")).isFalse();
    assertThat(reply.get("Token").isNull()).isTrue();
  }

  @Test
  void keepsTheRulesOfALegacyToken() {
    asRoot(
        "ACL.Apply",
        "'Op':'set','ACL':{'ID':'old','Type':'client','Rules':'key \\\"a\\\" { policy ="
            + " \\\"read\\\" }'}");

    assertThat(server.get("/v1/kv/abc?token=old")).startsWith("404");
    assertThat(server.get("/v1/kv/b?token=old")).startsWith("403");
    assertThat(caller.call("ACL.List", "{'Token':'old'}").path("Error").asString())
        .startsWith("Permission denied");
    asRoot("ACL.Apply", "'Op':'delete','ACL':{'ID':'old'}");
    assertThat(server.get("/v1/kv/abc?token=old")).startsWith("403");
  }

  @ParameterizedTest
  @ValueSource(strings = {"No cluster leader", "ACL support disabled", "stream closed", "x: EOF"})
  void neverRepeatsAPhraseThatSteersTheAgent(String phrase) {
    String error =
        caller.call("KVS.Apply", "{'Token':'root','Op':'" + phrase + "'}").path("Error").asString();

    assertThat(error).startsWith("unknown Op").doesNotContain(phrase);
  }

  @ParameterizedTest
  @ValueSource(strings = {"../../agent/self", "x?dc=other", "x#y", "%2e%2e/", "a b"})
  void takesEveryNameLiterally(String name) {
    asRoot(
        "Catalog.Register",
        "'Node':'odd','Address':'10.0.0.2','Service':{'Service':'" + name + "'}");

    assertThat(
            asRoot("Health.ServiceNodes", "'ServiceName':'" + name + "'")
                .at("/Nodes/0/Service/Service")
                .asString())
        .isEqualTo(name);
  }

  @Test
  void refusesADatacenterInWhichAGatewayWouldPassAsAServer() {
    assertThatThrownBy(
            () -> new TestAgent("datacenter = \"Ingress\" consul_clients { enabled = true }"))
        .hasMessageContaining("another datacenter than 'ingress'");
  }

  @Test
  void changesAValueThatDirectsAProbeOnlyWithThePermissionToBind() {
    assertThat(server.put("/v1/kv/p?tcp=%7Bvalue%7D", "h:1")).isEqualTo("200 true");
    JsonNode writer = token("writer", "key \\\"p\\\" { policy = \\\"write\\\" }");
    String token = "{'Token':'" + writer.path("SecretID").asString() + "',";
    String entry = "'DirEnt':{'Key':'cA==','Value':'aDoy'}";
    String operation = "{'KV':{'Verb':'set','DirEnt':{'Key':'p','Value':'aDoy'}}}";

    assertThat(caller.call("KVS.Apply", token + "'Op':'set'," + entry + "}").toString())
        .contains("directs a probe");
    assertThat(caller.call("Txn.Apply", token + "'Ops':[" + operation + "]}").toString())
        .contains("directs a probe");
    assertThat(server.get("/v1/kv/p?raw")).isEqualTo("200 h:1");

    asRoot("KVS.Apply", "'Op':'set'," + entry);
    assertThat(server.get("/v1/kv/p?raw")).isEqualTo("200 h:2");
  }

  @Test
  void keepsAllBitsOfFlags() {
    asRoot("KVS.Apply", "'Op':'set','DirEnt':{'Key':'Zg==','Flags':18446744073709551615}");

    assertThat(json(server.get("/v1/kv/f").substring(4)).at("/0/Flags").asString())
        .isEqualTo("18446744073709551615");
    assertThat(asRoot("KVS.Get", "'Key':'Zg=='").at("/Entries/0/Flags").numberValue().longValue())
        .isEqualTo(-1);
  }

  @Test
  void blocksUntilAChangeAndStopsWaitingWhenCancelled() {
    long index = asRoot("KVS.Get", "'Key':'dw=='").path("Index").asLong();
    Bytes request =
        ConsulCaller.encode(
            "KVS.Get", "{'Token':'root','Key':'dw==','MinQueryIndex':" + index + "}");
    Server own = server.agent.server().orElseThrow();
    int before = own.waitingQueries();
    CompletableFuture<Bytes> kept = caller.start("KVS.Get", request);
    CompletableFuture<Bytes> cancelled = caller.start("KVS.Get", request);
    Await.until(() -> own.waitingQueries() == before + 2);

    cancelled.cancel(false);
    Await.until(() -> own.waitingQueries() == before + 1);
    server.put("/v1/kv/w", "x".repeat(100_000));

    assertThat(WireDecoder.decode(Shape.Scalar.ANY, kept.join()).at("/Entries/0/Value").asString())
        .hasSize(100_000);
  }

  @Test
  void refusesARequestForAPeer() {
    Bytes request =
        new JsonBody(Bytes.utf8("{\"ServiceName\":\"consul\",\"PeerName\":\"p\"}"))
            .encoded(Shape.Scalar.ANY);

    assertThat(caller.call("Health.ServiceNodes", request)).asString().startsWith("PeerName");
  }

  @Test
  void resolvesTheDefaultsOfAProxyInTheFormOfEachRelease() {
    server.put(
        "/v1/config", "{\"Kind\":\"service-defaults\",\"Name\":\"up\",\"Protocol\":\"http\"}");
    String secret =
        token("proxy", "service \\\"own\\\" { policy = \\\"read\\\" }").path("SecretID").asString();

    assertThat(resolved(secret, "'Upstreams':['up','none']").path("UpstreamConfigs"))
        .isEqualTo(json("{'up':{'protocol':'http'}}"));
    assertThat(resolved(secret, "'UpstreamIDs':[{'ID':'up'}]").path("UpstreamIDConfigs"))
        .isEqualTo(json("[{'Config':{'protocol':'http'},'Upstream':{'ID':'up'}}]"));
  }

  @Test
  void resolvesUpstreamsAsAListForAnAgentThatNamesThemByService() {
    server.put(
        "/v1/config", "{\"Kind\":\"service-defaults\",\"Name\":\"up\",\"Protocol\":\"http\"}");
    String request =
        "{'Token':'root','Name':'own','UpstreamServiceNames':[{'ServiceName':{'Name':'up'}}]}";

    Object reply =
        caller.call(
            "ConfigEntry.ResolveServiceConfig",
            new JsonBody(Bytes.utf8(request.replace('\'', '"'))).encoded(Shape.Scalar.ANY));

    assertThat(
            WireDecoder.decode(Shape.Scalar.ANY, (Bytes) Objects.requireNonNull(reply))
                .path("UpstreamConfigs"))
        .isEqualTo(
            json(
                "[{'Config':{'protocol':'http'},'Upstream':{'Peer':'','ServiceName':{'Name':'up'}}}]"));
  }

  private JsonNode resolved(String secret, String upstreams) {
    String method = "ConfigEntry.ResolveServiceConfig";
    Object reply =
        caller.call(
            method,
            WireEncoder.encode(
                Shape.Scalar.ANY,
                json("{'Token':'" + secret + "','Name':'own'," + upstreams + "}")));
    return WireDecoder.decode(Shape.Scalar.ANY, (Bytes) Objects.requireNonNull(reply));
  }

  @Test
  void omitsInstancesWithACriticalCheckIfTheAgentAsksForThat() {
    for (String status : List.of("passing", "warning", "critical")) {
      asRoot(
          "Catalog.Register",
          """
          'Node':'%1$s','Address':'10.0.0.1','Service':{'Service':'mixed'},'Checks':[
          {'CheckID':'a','Name':'a','Status':'passing'},{'CheckID':'b','Name':'b','Status':'%1$s'}]
          """
              .formatted(status));
    }
    asRoot("Catalog.Register", "'Node':'none','Address':'10.0.0.1','Service':{'Service':'mixed'}");
    String request =
        "'ServiceName':'mixed','HealthFilterType':1,'Filter':'Node.Node == critical or Node.Node !="
            + " passing'";

    assertThat(asRoot("Health.ServiceNodes", request).path("Nodes"))
        .extracting(instance -> instance.at("/Node/Node").asString())
        .containsExactly("none", "warning");
    assertThat(
            asRoot("Health.ServiceNodes", "'ServiceName':'mixed','HealthFilterType':2")
                .path("Nodes"))
        .extracting(instance -> instance.at("/Node/Node").asString())
        .containsExactlyInAnyOrder("none", "passing");
    assertThat(
            caller
                .call("Health.ServiceNodes", "{'ServiceName':'mixed','HealthFilterType':3}")
                .path("Error")
                .asString())
        .contains("HealthFilterType");
  }

  @Test
  void refusesToConfigureAProxyWithoutItsExtensionsOrItsChangesOfHeaders() {
    for (String entry :
        List.of(
            "'Kind':'service-defaults','Protocol':'http','EnvoyExtensions':[{'Name':'builtin/lua'}]",
            "'Kind':'service-splitter','Splits':[{'Weight':100,'RequestHeaders':{'Remove':['x']}}]")) {
      server.put("/v1/config", ("{'Name':'guarded'," + entry + "}").replace('\'', '"'));
    }
    String request = "{'Token':'root','Name':'guarded'}";

    assertThat(caller.call("DiscoveryChain.Get", request).path("Error").asString())
        .contains("ChangesHeaders");
    assertThat(
            new ImitatedAgent(server, 10, "root")
                .error("ConfigEntry.ResolveServiceConfig", request))
        .contains("EnvoyExtensions");
  }

  @Test
  void refusesAnUnknownKindOfDeletion() {
    Bytes body = new MsgWriter().text("mesh").map(1).text("Op").text("delete-if").toBytes();

    assertThat(caller.call("ConfigEntry.Delete", new MsgWriter().raw(body).toBytes()))
        .asString()
        .contains("unknown Op");
  }

  @Test
  void deniesALongRequestBeforeItIsDecoded() {
    var request = new MsgWriter().map(1).text("Checks").array(100_000);
    IntStream.range(0, 100_000).forEach(_ -> request.bool(true)); // no checks

    assertThat(caller.call("Catalog.Register", request.toBytes()))
        .asString()
        .startsWith("Permission denied");
  }

  @Test
  void refusesAValueAboveTheLimit() {
    String value = Base64.getEncoder().encodeToString(new byte[512 * 1024 + 1]);
    String request = "{'Token':'root','Op':'set','DirEnt':{'Key':'Ymln','Value':'" + value + "'}}";

    assertThat(caller.call("KVS.Apply", request).path("Error").asString()).contains("too large");
  }

  /// A read is repeated after a lost answer.
  @Test
  void refusesAWriteInAReadOnlyTransaction() {
    String request = "{'Token':'root','Ops':[{'KV':{'Verb':'set','DirEnt':{'Key':'txn'}}}]}";

    assertThat(caller.call("Txn.Read", request).path("Error").asString())
        .contains("cannot contain writes");
  }

  @Test
  void endsTheWaitForATokenWhenItIsDeleted() {
    JsonNode token = token("deleted", "");
    String read = "{'TokenIDType':'secret','TokenID':'" + token.path("SecretID").asString() + "'";
    long index = caller.call("ACL.TokenRead", read + "}").path("Index").asLong();
    Server state = server.agent.server().orElseThrow();
    int before = state.waitingQueries();
    CompletableFuture<Bytes> waiting =
        caller.start(
            "ACL.TokenRead",
            ConsulCaller.encode(
                "ACL.TokenRead", read + ",'MinQueryIndex':" + (index + 1000) + "}"));
    Await.until(() -> state.waitingQueries() == before + 1);

    asRoot("ACL.TokenDelete", "'TokenID':'" + token.path("AccessorID").asString() + "'");

    assertThat(WireDecoder.decode(Shape.Scalar.ANY, waiting.join()).path("Token").isNull())
        .isTrue();
  }

  @Test
  void replacesAnAuthMethodThatExists() {
    String method =
        "'AuthMethod':{'Name':'again','Type':'jwt','Description':'%s','Config':{'JWKSURL':'https://localhost/keys'}}";
    asRoot("ACL.AuthMethodSet", method.formatted("first"));

    assertThat(
            asRoot("ACL.AuthMethodSet", method.formatted("second")).path("Description").asString())
        .isEqualTo("second");
  }
}
