package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.ConsulCaller.json;
import static org.consulkv.app.SubscriptionMessages.summary;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.consulkv.state.StateVersion;
import org.consulkv.state.codec.MessageWriter;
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

/// The life of a client agent of Consul 1.11 to 1.21 without a proxy, by an [ImitatedAgent].
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class NewerAgentsTest {
  private TestAgent server;
  private ImitatedPool pool;

  @BeforeAll
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true, standby = false }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "root", default = "root" } }
            """);
    server.awaitRegistered();
    server.lowerStateVersion();
    pool = new ImitatedPool(server);
    Await.until(() -> server.agent.rpc().gate().isOpen());
  }

  @AfterAll
  void stop() throws IOException {
    pool.close();
    server.close();
  }

  private ImitatedAgent root(int minor) {
    return pool.agent(minor, "root");
  }

  private String create(String path, String body, String field) {
    String answer = server.put("/v1/acl/" + path, body.replace('\'', '"'));
    assertThat(answer).startsWith("200");
    return json(answer.substring(4)).get(field).asString();
  }

  private static ImitatedAntiEntropy localState(ImitatedAgent agent, String name, String locality) {
    return new ImitatedAntiEntropy(
        agent,
        """
        {'ID':'%s','Node':'%s','Address':'10.1.0.%d','Locality':%s,
         'TaggedAddresses':{'lan':'10.1.0.1','lan_ipv4':'10.1.0.1','wan':'10.1.0.1'},
         'Meta':{'consul-network-segment':''%s}}
        """
            .formatted(
                UUID.randomUUID(),
                name,
                agent.minor,
                locality,
                agent.minor < 16 ? "" : ",'consul-version':'1." + agent.minor + ".4'"));
  }

  /// Registers one instance for each status, whose id is that status.
  private static void registerByStatus(ImitatedAgent agent, String service) {
    ImitatedAntiEntropy local = localState(agent, service + "-node", "{'Zone':'a'}");
    for (String status : List.of("passing", "warning", "critical")) {
      local.putService(
          "{'ID':'%s','Service':'%s','Tags':['%1$s'],'Address':'10.2.0.%d','Locality':{'Zone':'b'}}"
              .formatted(status, service, agent.minor));
      local.putCheck("{'CheckID':'%s','ServiceID':'%1$s','Status':'%1$s'}".formatted(status));
    }
    local.synchronize();
  }

  /// Returns the ids of the instances that the agent passes on. It filters them itself before 1.19.
  private static List<String> healthy(ImitatedAgent agent, String fields, boolean onlyPassing) {
    String filter = agent.minor < 19 ? "" : ",'HealthFilterType':" + (onlyPassing ? 2 : 1);
    List<String> excluded = onlyPassing ? List.of("critical", "warning") : List.of("critical");
    return agent
        .call("Health.ServiceNodes", "{" + fields + filter + "}")
        .get("Nodes")
        .valueStream()
        .filter(it ->
            agent.minor >= 19
                || it.findValuesAsString("Status").stream().noneMatch(excluded::contains))
        .map(it -> it.at("/Service/ID").asString())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void startsAndComesToRestWithTheTokenOfItsNode(int minor) {
    String name = "start" + minor;
    String token =
        create(
            "token",
            "{'NodeIdentities':[{'NodeName':'%s','Datacenter':'dc1'}],'ServiceIdentities':[{'ServiceName':'plain'}]}"
                .formatted(name),
            "SecretID");
    var agent = pool.agent(minor, token);
    ImitatedAntiEntropy local = localState(agent, name, "null");
    local.putService("{'ID':'plain','Service':'plain','TaggedAddresses':{}}");
    local.putCheck("{'CheckID':'c','ServiceID':'plain','Type':'ttl','Status':'critical'}");

    agent.call("Status.Ping", "{}");
    assertThat(agent.call("Status.Peers", "{}")).containsExactly(agent.call("Status.Leader", "{}"));
    assertThat(local.synchronize())
        .containsExactly("missing node", "missing service plain", "missing check c");
    agent.call(
        "Coordinate.Update",
        "{'Node':'" + name + "','Coord':{'Vec':[0,0,0,0,0,0,0,0],'Error':1.5,'Height':0.1}}");
    assertThat(local.synchronize()).isEmpty();

    local.putCheck("{'CheckID':'c','ServiceID':'plain','Type':'ttl','Status':'passing'}");
    assertThat(local.synchronize()).singleElement().asString().contains("Status");
    local.removeService("plain");
    assertThat(local.synchronize()).contains("surplus ServiceID plain");
    assertThat(local.synchronize()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21})
  void readsBackEveryComparedFieldWithoutRaisingTheStateVersion(int minor) {
    ImitatedAntiEntropy local =
        localState(root(minor), "full" + minor, "{'Region':'r','Zone':'z'}");
    local.putService(
        """
        {'ID':'full','Service':'full','Tags':['a'],'Address':'10.0.0.9','Port':80,'Meta':{'m':''},
         'TaggedAddresses':{'lan_ipv4':{'Address':'10.0.0.9','Port':80}},'EnableTagOverride':true,
         'Weights':{'Passing':3,'Warning':0},'Locality':{'Region':'other'}}
        """);
    local.putCheck(
        """
        {'CheckID':'c','Name':'c','ServiceID':'full','Status':'warning','Notes':'n','Output':'o',
         'Definition':{'HTTP':'h','Header':{'a':['b']},'Method':'m','Body':'b','TCP':'t','UDP':'u',
           'H2PING':'p','GRPC':'g','OSService':'o','SessionName':'s','AliasNode':'n','Shell':'sh',
           'AliasService':'a','DockerContainerID':'d','TLSServerName':'l','ScriptArgs':['x'],
           'H2PingUseTLS':true,'TCPUseTLS':true,'GRPCUseTLS':true,'TLSSkipVerify':true,
           'DisableRedirects':true,'OutputMaxSize':9,'Interval':1000000001,'Timeout':2,'TTL':3,
           'DeregisterCriticalServiceAfter':4}}
        """);

    assertThat(local.synchronize()).hasSize(3);

    assertThat(local.synchronize()).isEmpty();
    assertThat(server.agent.server().orElseThrow().store().snapshot().version())
        .isEqualTo(StateVersion.OF_PREVIOUS_RELEASE);
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 21})
  void tellsEmptyValuesFromNil(int minor) {
    ImitatedAntiEntropy local = localState(root(minor), "empty" + minor, "{}");
    for (String map : List.of("{}", "null", "{}")) {
      String list = map.equals("null") ? map : "[]";
      local.putService("{'ID':'s','Service':'s','Locality':" + map + "}");
      local.putCheck("{'CheckID':'c','Status':'passing','Definition':{'ScriptArgs':" + list + "}}");

      assertThat(local.synchronize()).isNotEmpty();
      assertThat(local.synchronize()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void answersTheCallsOfDns(int minor) {
    ImitatedAgent agent = root(minor);
    String name = "dns" + minor;
    registerByStatus(agent, name);
    String options = "'AllowStale':true,'MaxAge':1,";
    String service = options + "'ServiceName':'" + name + "'";
    String origin =
        "{'Datacenter':'dc1','Node':'%s-node'%s}"
            .formatted(name, minor < 19 ? "" : ",'NodePartition':'default','DisableNode':true");
    agent.call(
        "PreparedQuery.Apply",
        "{'Op':'create','Query':{'Name':'%s','Service':{'Service':'%1$s'}}}".formatted(name));

    assertThat(healthy(agent, service, false)).containsExactlyInAnyOrder("passing", "warning");
    assertThat(healthy(agent, service + ",'TagFilter':true,'ServiceTags':['warning']", false))
        .containsExactly("warning");
    JsonNode node =
        agent.call("Catalog.NodeServices", "{" + options + "'Node':'" + name + "-node'}");
    assertThat(node.at("/NodeServices/Node/Address").asString()).isEqualTo("10.1.0." + minor);
    assertThat(agent.call("Catalog.ListNodes", "{'AllowStale':true}").findValuesAsString("Node"))
        .contains(name + "-node");
    assertThat(
            agent
                .call("Catalog.ServiceNodes", "{'ServiceAddress':'10.2.0." + minor + "'}")
                .findValuesAsString("ServiceName"))
        .contains(name);
    String execute = "{'QueryIDOrName':'%s','Agent':%s,'Source':%2$s}".formatted(name, origin);
    assertThat(agent.call("PreparedQuery.Execute", execute).get("Nodes")).hasSize(2);
    assertThat(agent.error("PreparedQuery.Execute", "{'QueryIDOrName':'none'}"))
        .isEqualTo("Query not found");
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void listsOnlyPassingInstances(int minor) {
    ImitatedAgent agent = root(minor);
    String name = "health" + minor;
    registerByStatus(agent, name);
    String service = "'ServiceName':'" + name + "'";

    assertThat(agent.call("Health.ServiceNodes", "{" + service + "}").get("Nodes")).hasSize(3);
    assertThat(healthy(agent, service, true)).containsExactly("passing");
    assertThat(healthy(agent, service + ",'Filter':'Service.ID != passing'", true)).isEmpty();

    agent.call(
        "Catalog.Register",
        "{'Node':'%s-node','SkipNodeUpdate':true,'Check':{'CheckID':'disk','Status':'warning'}}"
            .formatted(name));
    assertThat(healthy(agent, service, true)).isEmpty();
    assertThat(healthy(agent, service, false)).hasSize(2);
  }

  /// The agent applies `?passing` to a subscription itself, so it needs all instances.
  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void streamsAllInstancesWithTheirStatus(int minor) throws Exception {
    String name = "stream" + minor;
    registerByStatus(root(minor), name);
    MessageWriter request = SubscriptionMessages.request(minor < 13 ? name : "", "root");
    request.text(5, "dc1");
    if (minor >= 13) {
      int subject = request.begin(10);
      request.text(1, name);
      request.end(subject);
    }

    try (var client = new GrpcSubscriber(server.serverPort)) {
      GrpcSubscriber.Call call = client.subscribe(request.toByteArray());
      for (String status : List.of("critical", "passing", "warning")) {
        assertThat(summary(call.event())).isEqualTo("add " + status + " " + status);
      }
      assertThat(summary(call.event())).isEqualTo("end of snapshot");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void resolvesATokenWithItsRolesAndPolicies(int minor) {
    String name = "acl" + minor;
    String policy =
        create("policy", "{'Name':'" + name + "','Rules':'operator = \\'read\\''}", "ID");
    create("role", "{'Name':'%s','Policies':[{'Name':'%1$s'}]}".formatted(name), "ID");
    String secret = create("token", "{'Roles':[{'Name':'" + name + "'}]}", "SecretID");
    var agent = pool.agent(minor, secret);

    JsonNode roleId = resolve(agent, secret).at("/Roles/0/ID");
    JsonNode role = agent.call("ACL.RoleResolve", "{'RoleIDs':[" + roleId + "]}").at("/Roles/0");
    JsonNode resolved = agent.call("ACL.PolicyResolve", "{'PolicyIDs':['" + policy + "']}");

    assertThat(role.at("/Policies/0/ID").asString()).isEqualTo(policy);
    assertThat(resolved.at("/Policies/0/Rules").asString()).isEqualTo("operator = \"read\"");
    assertThat(resolved.at("/Policies/0/Hash").asString()).isNotEmpty();
    assertThat(resolve(agent, UUID.randomUUID().toString()).isNull()).isTrue();
    assertThat(agent.error("Catalog.Register", "{'Node':'n','Address':'10.0.0.1'}"))
        .startsWith("Permission denied");
  }

  @Test
  void resolvesATemplatedPolicyAndSynchronizesWithIt() {
    String secret =
        create(
            "token",
            "{'TemplatedPolicies':[{'TemplateName':'builtin/node','TemplateVariables':{'Name':'tpl'}}]}",
            "SecretID");
    var agent = pool.agent(21, secret);
    ImitatedAntiEntropy local = localState(agent, "tpl", "null");

    JsonNode templated = resolve(agent, secret).at("/TemplatedPolicies/0");

    assertThat(templated.path("TemplateName").asString()).isEqualTo("builtin/node");
    assertThat(templated.at("/TemplateVariables/Name").asString()).isEqualTo("tpl");
    assertThat(local.synchronize()).containsExactly("missing node");
    assertThat(local.synchronize()).isEmpty();
  }

  private static JsonNode resolve(ImitatedAgent agent, String secret) {
    String read =
        "{'Token':'%s','TokenID':'%1$s','TokenIDType':'secret','AllowStale':true}"
            .formatted(secret);
    return agent.call("ACL.TokenRead", read).get("Token");
  }

  @Test
  void returnsLocalitiesInEveryFormOfAnInstance() {
    ImitatedAgent agent = root(16);
    registerByStatus(agent, "placed");
    String service = "{'ServiceName':'placed'}";

    assertThat(agent.call("Health.ServiceNodes", service).at("/Nodes/0").findValuesAsString("Zone"))
        .containsExactly("a", "b");
    assertThat(agent.call("Catalog.ServiceNodes", service).findValuesAsString("Zone"))
        .containsExactly("b", "b", "b");
    assertThat(
            agent.call("Catalog.NodeServices", "{'Node':'placed-node'}").findValuesAsString("Zone"))
        .containsExactly("a", "b", "b", "b");
  }

  @Test
  void writesAndReadsTheNewerFieldsInTransactions() {
    ImitatedAgent agent = root(21);
    String operations =
        """
        {'Ops':[
          {'Node':{'Verb':'VERB','Node':{'Node':'txn','Address':'10.0.0.1','Partition':'default','Locality':{'Zone':'a'}}}},
          {'Service':{'Verb':'VERB','Node':'txn','Service':{'ID':'s','Service':'s','Locality':{'Zone':'b'}}}},
          {'Check':{'Verb':'VERB','Check':{'Node':'txn','CheckID':'c','Definition':
            {'UDP':'u','OSService':'o','SessionName':'s','TCPUseTLS':true,'H2PingUseTLS':true}}}}]}
        """;
    JsonNode check = agent.types.read("Check", json(operations).at("/Ops/2/Check/Check"));

    JsonNode written = agent.call("Txn.Apply", operations.replace("VERB", "set")).get("Results");

    assertThat(written.findValuesAsString("Zone")).containsExactly("a", "b");
    assertThat(written.at("/2/Check/Definition")).isEqualTo(check.get("Definition"));
    assertThat(agent.call("Txn.Read", operations.replace("VERB", "get")).get("Results"))
        .isEqualTo(written);
  }

  @Test
  void letsACheckFollowItsSession() {
    ImitatedAgent agent = root(21);
    agent.call(
        "Catalog.Register",
        """
        {'Node':'esm','Address':'10.0.0.1','Check':{'CheckID':'alive','Type':'session',
         'Status':'critical','Definition':{'SessionName':'leader'}}}
        """);
    String create = "{'Op':'create','Session':{'Node':'esm','Name':'NAME','NodeChecks':['alive']}}";
    assertThat(agent.error("Session.Apply", create.replace("NAME", "other"))).contains("critical");

    JsonNode id = agent.call("Session.Apply", create.replace("NAME", "leader"));
    assertThat(agent.call("Health.NodeChecks", "{'Node':'esm'}").findValuesAsString("Status"))
        .containsExactly("passing");

    agent.call("Session.Apply", "{'Op':'destroy','Session':{'ID':" + id + "}}");
    assertThat(agent.call("Health.NodeChecks", "{'Node':'esm'}").findValuesAsString("Status"))
        .containsExactly("critical");
  }

  @ParameterizedTest
  @ValueSource(ints = {13, 16, 21})
  void keepsTheFailoverTargetsOfAQueryInOrder(int minor) {
    ImitatedAgent agent = root(minor);
    JsonNode id =
        agent.call(
            "PreparedQuery.Apply",
            """
            {'Op':'create','Query':{'Name':'targets%d','Service':{'Service':'s',
             'Failover':{'Targets':[{'Datacenter':'dc3'},{'Datacenter':'dc2'}]}}}}
            """
                .formatted(minor));

    JsonNode stored = agent.call("PreparedQuery.Get", "{'QueryID':" + id + "}");

    assertThat(stored.findValue("Targets").findValuesAsString("Datacenter"))
        .containsExactly("dc3", "dc2");
  }
}
