package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.ConsulCaller.json;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Access control, intentions, the operator's calls and those of the web interface, for an
/// [ImitatedAgent] of Consul 1.11 to 1.21.
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class NewerAccessControlTest {
  private static final String TEMPLATES =
      """
      'TemplatedPolicies':[{'TemplateName':'builtin/nomad-client'},
        {'TemplateName':'builtin/service','TemplateVariables':{'Name':'web'},'Datacenters':['dc1']},
        {'TemplateName':'builtin/api-gateway','TemplateVariables':{'Name':'edge'}},
        {'TemplateName':'builtin/dns'}]
      """;

  private TestAgent server;

  @BeforeAll
  void start() throws IOException {
    server =
        new TestAgent(
            """
            consul_clients { enabled = true }
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "root", default = "root" } }
            """);
    server.awaitRegistered();
    for (String service :
        List.of("'web','Tags':['v1']", "'db'", "'edge','Kind':'terminating-gateway'")) {
      put(
          "catalog/register",
          "{'Node':'n','Address':'10.0.0.1','Service':{'Port':1,'Service':" + service + "}}");
    }
    put(
        "catalog/register",
        "{'Node':'n','Address':'10.0.0.1','Check':{'Name':'disk','Status':'warning'}}");
    put("config", "{'Kind':'terminating-gateway','Name':'edge','Services':[{'Name':'db'}]}");
    put(
        "config",
        "{'Kind':'service-intentions','Name':'db','Sources':[{'Name':'web','Action':'allow'}]}");
    put("config", "{'Kind':'proxy-defaults','Name':'global','Config':{'protocol':'http'}}");
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
  }

  private JsonNode put(String path, String body) {
    String answer = server.put("/v1/" + path, body.replace('\'', '"'));
    assertThat(answer).startsWith("200");
    return json(answer.substring(4));
  }

  private ImitatedAgent agent(int minor) {
    return new ImitatedAgent(new ConsulCaller(server, "1." + minor + ".1"), minor, "root");
  }

  private String secretFor(String rules) {
    String name = UUID.randomUUID().toString();
    put("acl/policy", "{'Name':'" + name + "','Rules':'" + rules.replace("'", "\\'") + "'}");
    return put("acl/token", "{'Policies':[{'Name':'" + name + "'}]}").path("SecretID").asString();
  }

  private static String bySecret(JsonNode token) {
    return "{'Token':%1$s,'TokenID':%1$s,'TokenIDType':'secret'}".formatted(token.get("SecretID"));
  }

  @Test
  void deniesALegacyTokenToAnAgentThatWouldIgnoreItsRules() {
    new ConsulCaller(server)
        .call(
            "ACL.Apply",
            "{'Token':'root','Op':'set','ACL':{'ID':'old','Type':'client','Rules':'operator ="
                + " \\\"deny\\\"'}}");
    String own = "{'Token':'old','TokenID':'old','TokenIDType':'secret'}";

    assertThat(agent(12).error("ACL.TokenRead", own)).isEmpty();
    assertThat(agent(16).error("ACL.TokenRead", own))
        .startsWith("Permission denied")
        .contains("Replace the token");
  }

  @Test
  void returnsTemplatedPoliciesAsTheyWereSent() {
    ImitatedAgent agent = agent(21);
    JsonNode sent = agent.types.read("Token", json("{" + TEMPLATES + "}")).get("TemplatedPolicies");

    JsonNode token = agent.call("ACL.TokenSet", "{'Create':true,'ACLToken':{" + TEMPLATES + "}}");
    JsonNode role = agent.call("ACL.RoleSet", "{'Role':{'Name':'sent'," + TEMPLATES + "}}");

    assertThat(token.get("TemplatedPolicies")).isEqualTo(sent);
    assertThat(role.get("TemplatedPolicies")).isEqualTo(sent);
    assertThat(server.get("/v1/kv/missing?token=" + token.path("SecretID").asString()))
        .startsWith("404");
  }

  @Test
  void keepsTemplatedPoliciesWhenAnAgentSendsBackWhatItRead() {
    ImitatedAgent agent = agent(21);
    JsonNode created = put("acl/token", "{" + TEMPLATES + "}");
    var token = (ObjectNode) agent.call("ACL.TokenRead", bySecret(created)).get("Token");
    token.remove(List.of("CreateTime", "Hash"));

    agent.call("ACL.TokenSet", ((ObjectNode) json("{}")).set("ACLToken", token));

    assertThat(
            json(server.get("/v1/acl/token/" + token.path("AccessorID").asString()).substring(4))
                .get("TemplatedPolicies"))
        .isEqualTo(created.get("TemplatedPolicies"));
  }

  /// Looks at the replies themselves, because a real agent may be newer than the server assumes.
  @ParameterizedTest
  @CsvSource({
    "1.12.9, ''",
    "1.16.4, ''",
    "1.17.0, service dns",
    "1.18.0, nomad-client service api-gateway dns",
    "1.21.4, nomad-client service api-gateway dns"
  })
  void sendsOnlyTheTemplatesThatTheReleaseHasInEveryReply(String release, String expected) {
    JsonNode role = put("acl/role", "{'Name':'" + UUID.randomUUID() + "'," + TEMPLATES + "}");
    String links = "'Roles':[{'ID':" + role.get("ID") + "}],";
    JsonNode token = put("acl/token", "{" + links + TEMPLATES + "}");
    var caller = new ConsulCaller(server, release);
    String expand =
        "{'Token':'root','TokenIDType':'accessor','Expanded':true,'TokenID':%s}"
            .formatted(token.get("AccessorID"));
    String resolve = "{'Token':%s,'RoleIDs':[%s]}".formatted(token.get("SecretID"), role.get("ID"));
    String list = "{'Token':'root','Role':%s}".formatted(role.get("ID"));

    assertThat(
            List.of(
                caller.call("ACL.TokenRead", bySecret(token)).path("Token"),
                caller.call("ACL.TokenRead", expand).at("/ExpandedRoles/0"),
                caller.call("ACL.RoleResolve", resolve).at("/Roles/0"),
                caller.call("ACL.TokenList", list).at("/Tokens/0")))
        .allSatisfy(owner -> {
          assertThat(owner.has("Hash")).isTrue();
          assertThat(
                  String.join(" ", owner.findValuesAsString("TemplateName"))
                      .replace("builtin/", ""))
              .isEqualTo(expected);
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'TemplateName':'builtin/later'",
        "'TemplateName':'builtin/node'",
        "'TemplateID':'1'"
      })
  void refusesATemplateThatWouldMakeAnAgentPanic(String template) {
    assertThat(
            agent(21)
                .error("ACL.TokenSet", "{'ACLToken':{'TemplatedPolicies':[{" + template + "}]}}"))
        .contains("templated policy");
  }

  @Test
  void storesTheVariablesOfABindingRule() throws GeneralSecurityException {
    byte[] key = KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic().getEncoded();
    put(
        "acl/auth-method",
        """
        {'Name':'j','Type':'jwt','Config':{'JWTSupportedAlgs':['ES384'],'ClaimMappings':{'sub':'sub'},
         'JWTValidationPubKeys':['-----BEGIN PUBLIC KEY-----\\n%s\\n-----END PUBLIC KEY-----']}}
        """
            .formatted(Base64.getEncoder().encodeToString(key)));

    agent(21)
        .call(
            "ACL.BindingRuleSet",
            """
            {'BindingRule':{'AuthMethod':'j','BindType':'templated-policy','BindName':'builtin/service',
             'BindVars':{'Name':'${value.sub}'}}}
            """);

    assertThat(
            agent(21)
                .call("ACL.BindingRuleList", "{}")
                .at("/BindingRules/0/BindVars/Name")
                .asString())
        .isEqualTo("${value.sub}");
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void expandsATokenForThoseWhoMayReadIt(int minor) {
    put("acl/policy", "{'Name':'p" + minor + "','Rules':'mesh = \\'read\\''}");
    put("acl/role", "{'Name':'r%1$d','Policies':[{'Name':'p%1$d'}]}".formatted(minor));
    JsonNode token = put("acl/token", "{'Roles':[{'Name':'r" + minor + "'}]}");
    String request = "{'Expanded':true,'TokenIDType':'%s','TokenID':%s,'Token':'%s'}";
    String secret = token.path("SecretID").asString();

    JsonNode reply =
        agent(minor)
            .call(
                "ACL.TokenRead",
                request.formatted("accessor", token.get("AccessorID"), secretFor("acl = 'read'")));

    assertThat(reply.at("/ExpandedRoles/0/Name").asString()).isEqualTo("r" + minor);
    assertThat(reply.at("/ExpandedPolicies/0/Rules").asString()).isEqualTo("mesh = \"read\"");
    assertThat(reply.path("AgentACLDefaultPolicy").asString()).isEqualTo("deny");
    assertThat(reply.path("Redacted").asBoolean()).isTrue();
    assertThat(reply.toString()).doesNotContain(secret);
    assertThat(
            agent(minor)
                .error(
                    "ACL.TokenRead",
                    request.formatted("accessor", token.get("AccessorID"), secret)))
        .startsWith("Permission denied");
    assertThat(
            agent(minor)
                .error("ACL.TokenRead", request.formatted("secret", token.get("SecretID"), secret)))
        .startsWith("Expanded:");
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 21})
  void listsTheTokensOfAService(int minor) {
    JsonNode token = put("acl/token", "{'ServiceIdentities':[{'ServiceName':'s" + minor + "'}]}");

    assertThat(
            agent(minor)
                .call("ACL.TokenList", "{'ServiceName':'s" + minor + "'}")
                .findValues("AccessorID"))
        .containsExactly(token.get("AccessorID"));
    assertThat(agent(minor).error("ACL.TokenList", "{'ServiceName':'s','AuthMethod':'j'}"))
        .contains("can only filter by one");
  }

  @Test
  void bootstrapsWithTheGivenSecret() throws IOException {
    String secret = UUID.randomUUID().toString();
    try (var fresh =
        new TestAgent(
            "consul_clients { enabled = true } acl { enabled = true, default_policy = \"deny\""
                + " }")) {
      Await.until(() -> fresh.get("/v1/status/leader").contains(":"));

      new ImitatedAgent(fresh, 16, "")
          .call("ACL.BootstrapTokens", "{'BootstrapSecret':'" + secret + "'}");

      assertThat(fresh.get("/v1/acl/tokens?token=" + secret)).startsWith("200");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Catalog.ListServices | 'AllowStale':true                            | true
          Internal.NodeDump    | 'AllowStale':true                            | true
          Health.ServiceNodes  | 'ServiceName':'web'                          | true
          Health.ServiceNodes  | 'ServiceName':'db'                           | false
          Health.ServiceNodes  | 'ServiceName':'web','Filter':'Service.Port == 1' | false
          Health.ServiceNodes  | 'ServiceName':'web','TagFilter':true,'ServiceTags':['v1'] | false
          Catalog.ServiceNodes | 'ServiceName':'web','NodeMetaFilters':{}     | true
          """)
  void reportsThatPermissionsHaveRemovedResultsUnlessThatRevealsTheirContent(
      String method, String fields, boolean reported) {
    String secret =
        secretFor("node_prefix '' { policy = 'read' } service 'db' { policy = 'read' }");
    Function<String, Boolean> filteredFor =
        token ->
            agent(12)
                .call(method, "{'Token':'" + token + "'," + fields + "}")
                .get("ResultsFilteredByACLs")
                .asBoolean();

    assertThat(filteredFor.apply(secret)).isEqualTo(reported);
    assertThat(filteredFor.apply("root")).isFalse();
    assertThat(filteredFor.apply("")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void takesTheDefaultPartitionInIntentionsAndReturnsNone(int minor) {
    ImitatedAgent agent = agent(minor);
    String ends =
        "'SourceName':'a','SourceNS':'default','SourcePartition':'default','DestinationName':'d%d','DestinationNS':'default','DestinationPartition':'default'"
            .formatted(minor);
    String match =
        "{'Match':{'Type':'destination',%s'Entries':[{'Name':'d%d','Namespace':'default','Partition':'default'}]}}"
            .formatted(minor >= 16 ? "'WithSamenessGroups':true," : "", minor);

    agent.call("Intention.Apply", "{'Op':'upsert','Intention':{'Action':'allow'," + ends + "}}");

    assertThat(
            agent
                .call("Intention.Check", "{'Check':{'SourceType':'consul'," + ends + "}}")
                .path("Allowed")
                .asBoolean())
        .isTrue();
    JsonNode found = agent.call("Intention.Get", "{'Exact':{" + ends + "}}").at("/Intentions/0");
    assertThat(found.get("SourcePartition").asString()).isEmpty();
    assertThat(agent.call("Intention.Match", match).at("/Matches/0")).containsExactly(found);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SourcePeer           | 'Action':'allow','SourcePeer':'p'
          SourceSamenessGroup  | 'Action':'allow','SourceSamenessGroup':'g'
          SourcePartition      | 'Action':'allow','SourcePartition':'other'
          DestinationPartition | 'Action':'allow','DestinationPartition':'other'
          JWT                  | 'Action':'allow','JWT':{'Providers':[{'Name':'p'}]}
          JWT                  | 'Permissions':[{'Action':'allow','HTTP':{'PathExact':'/'},'JWT':{'Providers':[{'Name':'p'}]}}]
          """)
  void refusesAnIntentionWhoseRestrictionItWouldDrop(String field, String fields) {
    String request =
        "{'Op':'upsert','Intention':{'SourceName':'a','DestinationName':'refused'," + fields + "}}";

    assertThat(agent(21).error("Intention.Apply", request)).contains(field);
    assertThat(server.get("/v1/config/service-intentions/refused")).startsWith("404");
  }

  @Test
  void sendsTheConditionsOfHeadersOnlyToAgentsThatObeyThem() {
    String permissions =
        "[{'Action':'allow','HTTP':{'Header':[{'Name':'r','Contains':'a','IgnoreCase':true}]}}]";
    String match = "{'Match':{'Type':'destination','Entries':[{'Name':'headers'}]}}";

    agent(21)
        .call(
            "Intention.Apply",
            "{'Op':'upsert','Intention':{'SourceName':'a','DestinationName':'headers','Permissions':"
                + permissions
                + "}}");

    assertThat(agent(21).call("Intention.Match", match).at("/Matches/0/0/Permissions/0"))
        .isEqualTo(agent(21).types.read("Permission", json(permissions).get(0)));
    assertThat(
            agent(16)
                .call("Intention.Match", match)
                .at("/Matches/0/0/Permissions/0/Action")
                .asString())
        .isEqualTo("deny");
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 21})
  void reportsTheUsageAsTheHttpApiDoes(int minor) {
    JsonNode usage = agent(minor).call("Operator.Usage", "{}").get("Usage");

    assertThat(usage.at("/dc1/ConnectServiceInstances/terminating-gateway").asInt()).isEqualTo(1);
    assertThat(usage)
        .isEqualTo(
            agent(minor)
                .types
                .read("Operator.Usage.reply", json(server.get("/v1/operator/usage").substring(4)))
                .get("Usage"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Operator.Usage", "Internal.CatalogOverview"})
  void countsOnlyForOperators(String method) {
    String reader =
        secretFor("node_prefix '' { policy = 'read' } service_prefix '' { policy = 'read' }");

    assertThat(agent(21).error(method, "{'Token':''}")).startsWith("Permission denied");
    assertThat(agent(21).error(method, "{'Token':'" + reader + "'}"))
        .startsWith("Permission denied");
    assertThat(agent(21).error(method, "{'Token':'" + secretFor("operator = 'read'") + "'}"))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void describesTheServers(int minor) {
    ImitatedAgent agent = agent(minor);

    JsonNode peer = agent.call("Operator.RaftGetConfiguration", "{}").at("/Servers/0");

    assertThat(peer.path("LastIndex").asLong() > 0).isEqualTo(minor >= 16);
    assertThat(agent.call("Operator.AutopilotState", "{}").get("Leader")).isEqualTo(peer.get("ID"));
    assertThat(agent.call("Operator.ServerHealth", "{}").at("/Servers/0/ID"))
        .isEqualTo(peer.get("ID"));
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void answersTheWebInterface(int minor) {
    ImitatedAgent agent = agent(minor);
    String gateway =
        "{'Match':{'Type':'destination','Entries':[{'Name':'edge','Namespace':'default','Partition':'default'}]}}";

    assertThat(agent.call("Internal.CatalogOverview", "{}").at("/Nodes/0/Warning").asInt())
        .isEqualTo(1);
    assertThat(agent.call("Internal.NodeDump", "{}").findValuesAsString("Node")).contains("n");
    assertThat(agent.call("Internal.NodeInfo", "{'Node':'n'}").at("/Dump/0/Services")).hasSize(3);
    assertThat(agent.call("Internal.ServiceDump", "{}").at("/Gateways/0/Service/Name").asString())
        .isEqualTo("db");
    assertThat(
            agent
                .call("Internal.GatewayServiceDump", "{'ServiceName':'edge'}")
                .at("/Dump/0/Service/Service")
                .asString())
        .isEqualTo("db");
    assertThat(
            agent
                .call("Internal.GatewayIntentions", gateway)
                .at("/Intentions/0/SourceName")
                .asString())
        .isEqualTo("web");
    assertThat(
            agent
                .call("Internal.ServiceTopology", "{'ServiceName':'web'}")
                .at("/ServiceTopology/MetricsProtocol")
                .asString())
        .isEqualTo("http");
  }

  @ParameterizedTest
  @CsvSource({
    "ExportedServicesForPeer, cluster peering",
    "AssignManualServiceVIPs, virtual addresses"
  })
  void namesTheExcludedFeatureThatACallNeeds(String method, String feature) {
    assertThat(
            new ConsulCaller(server).call("Internal." + method, new MsgWriter().map(0).toBytes()))
        .asString()
        .contains("does not support " + feature);
  }

  @Test
  void dumpsOnlyTheInstancesOnRequestAndNoneForAPeer() {
    JsonNode dump = agent(21).call("Internal.ServiceDump", "{'NodesOnly':true}");

    assertThat(dump.get("Nodes")).hasSize(4);
    assertThat(dump.get("Gateways")).isEmpty();
    assertThat(agent(21).error("Internal.ServiceDump", "{'PeerName':'p'}")).contains("PeerName");
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 16, 21})
  void acceptsTheConfigurationOfTheAuthorityThatItHasReturned(int minor) {
    ImitatedAgent agent = agent(minor);
    JsonNode root = agent.call("ConnectCA.Roots", "{}").get("ActiveRootID");
    var config = (ObjectNode) agent.call("ConnectCA.ConfigurationGet", "{}");
    config.withObjectProperty("Config").put("LeafCertTTL", minor + "h");

    agent.call("ConnectCA.ConfigurationSet", ((ObjectNode) json("{}")).set("Config", config));

    assertThat(server.get("/v1/connect/ca/configuration")).contains(minor + "h");
    assertThat(agent.call("ConnectCA.Roots", "{}").get("ActiveRootID")).isEqualTo(root);
  }
}
