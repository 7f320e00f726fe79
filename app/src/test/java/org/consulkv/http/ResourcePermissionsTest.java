package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Permissions that depend on the content of a request or a result, as observed with Consul.
class ResourcePermissionsTest {
  private static final RunningApi API = RunningApi.secured();
  private static final String PROXY =
      "'Kind':'connect-proxy','Port':1,'Proxy':{'DestinationServiceName':'db'}";

  @BeforeAll
  static void fill() {
    manage("PUT kv/top/sub/key", "1");
    manage(
        "PUT catalog/register",
        "{'Node':'n','Address':'10.0.0.1','Service':{'Service':'px'," + PROXY + "}}");
    manage("PUT agent/service/register", "{'Name':'local'}");
    manage("PUT config", "{'Kind':'proxy-defaults','Config':{'protocol':'http'}}");
    manage(
        "PUT catalog/register",
        "{'Node':'g','Address':'10.0.0.2','Service':{'Service':'gw','Kind':'ingress-gateway'}}");
    manage(
        "PUT config",
        "{'Kind':'ingress-gateway','Name':'gw',"
            + "'Listeners':[{'Port':1,'Protocol':'http','Services':[{'Name':'web'}]}]}");
    manage("PUT config", "{'Kind':'service-resolver','Name':'routed','ConnectTimeout':'77s'}");
    manage("PUT config", "{'Kind':'service-defaults','Name':'moved','Protocol':'http'}");
    manage(
        "PUT config", "{'Kind':'service-resolver','Name':'MOVED','Redirect':{'Service':'other'}}");
    manage("PUT connect/intentions/exact?source=*&destination=*", "{'Action':'deny'}");
    manage("POST query", "{'Name':'q','Token':'stored','Service':{'Service':'db'}}");
    manage("POST query", "{'Name':'upper','Service':{'Service':'DB','Connect':true}}");
  }

  @AfterAll
  static void close() {
    API.close();
  }

  static Stream<Arguments> writesThatInvolveAnotherService() {
    String service = "'Node':'n','Service':{'Service':'px'," + PROXY + "}";
    String resolver = "{'Kind':'service-resolver','Name':'px',";
    return Stream.of(
        Arguments.of("agent/service/register", "{'Name':'px'," + PROXY + "}", "read", "write"),
        Arguments.of(
            "catalog/register",
            "{'Address':'10.0.0.1','SkipNodeUpdate':true," + service + "}",
            "read",
            "write"),
        Arguments.of("config", resolver + "'Redirect':{'Service':'db'}}", "deny", "read"),
        Arguments.of("config", resolver + "'Failover':{'*':{'Service':'db'}}}", "deny", "read"),
        Arguments.of(
            "config",
            "{'Kind':'service-splitter','Name':'px','Splits':[{'Weight':100,'Service':'db'}]}",
            "deny",
            "read"),
        Arguments.of(
            "config",
            "{'Kind':'service-router','Name':'px','Routes':[{'Destination':{'Service':'db'}}]}",
            "deny",
            "read"));
  }

  @ParameterizedTest
  @MethodSource("writesThatInvolveAnotherService")
  void requiresPermissionForTheOtherService(String path, String body, String less, String enough) {
    assertThat(send(token("service:px:write service:db:" + less), "PUT " + path, body).status())
        .isEqualTo(403);
    assertThat(send(token("service:px:write service:db:" + enough), "PUT " + path, body).status())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          catalog/connect/db | node:n:read service:px:read | service:db:read | px
          health/connect/db | node:n:read service:px:read | service:db:read | px
          catalog/connect/DB | node:n:read service:px:read | service:db:read | px
          health/connect/DB | node:n:read service:px:read | service:db:read | px
          query/upper/execute | node:n:read service:px:read | service:db:read | px
          health/ingress/web | node:g:read service:gw:read | service:web:read | gw
          health/ingress/WEB | node:g:read service:gw:read | service:web:read | gw
          catalog/gateway-services/GW | service:web:read | service:gw:read | web
          kv/?keys&separator=/ | key:top/:read | key:top/sub/key:read | top/
          kv/top/?keys&separator=/ | key:other:read | key:top/sub/key:READ | top/sub/
          internal/ui/nodes?filter=Services.Service==px | node:n:read | service:px:read | 10.0.0.1
          kv/?keys&depth=1 | key:top/:read | key:top/sub/key:read | top/
          connect/intentions | service:a:deny | service:b:read | deny
          connect/intentions/match?by=source&name=* | service:a:deny | service:b:read | deny
          config/service-intentions | service:a:deny | service:b:read | deny
          """)
  void showsAResultOnlyWithTheAdditionalRule(
      String path, String rules, String additional, String result) {
    assertThat(send(token(rules), "GET " + path, "").text()).doesNotContain(result);
    assertThat(send(token(rules + " " + additional), "GET " + path, "").text()).contains(result);
  }

  @ParameterizedTest
  @CsvSource({
    "discovery-chain/%s, routed",
    "discovery-chain/%s?cached, routed",
    "discovery-chain/%s, moved",
    "internal/ui/service-topology/%s?kind=, routed",
    "internal/ui/service-topology/%s?kind=ingress-gateway, gw",
    "internal/ui/gateway-services-nodes/%s, gw",
    "internal/ui/gateway-intentions/%s, gw"
  })
  void appliesARuleToEverySpellingOfAnEntry(String path, String stored) {
    String requested = stored.toUpperCase(Locale.ROOT);
    String request = "GET " + path.formatted(requested);
    String denied = "service:" + requested + ":read service:" + stored + ":deny";

    assertThat(send(token("service:" + stored + ":read"), request, "").status()).isEqualTo(200);
    assertThat(send(token(denied), request, "").status()).isEqualTo(403);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          redirects | resolver | 'Redirect':{'Service':'%s'}
          splits | splitter | 'Splits':[{'Weight':100,'Service':'%s'}]
          routes | router | 'Routes':[{'Destination':{'Service':'%s'}}]
          """)
  void hidesAChainWithTheEntriesOfAServiceThatTheCallerMayNotRead(
      String name, String kind, String target) {
    String entry = "{'Kind':'service-" + kind + "','Name':'" + name + "'," + target + "}";
    String chain = "GET discovery-chain/" + name;
    String rules = "service:" + name + ":write";

    manage("PUT config", entry.formatted("routed"));
    assertThat(send(token(rules), chain, "").status()).isEqualTo(403);
    assertThat(send(token(rules + " service:routed:read"), chain, "").text()).contains("1m17s");

    manage("PUT config", entry.formatted("without-entries"));
    assertThat(send(token(rules), chain, "").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "catalog/nodes?filter=Node==, n",
    "health/service/px?filter=Service.Proxy.DestinationServiceName==, db",
    "connect/intentions?filter=Action==, deny",
    "internal/ui/nodes?filter=Node==, n"
  })
  void doesNotTellWhetherAFilterMatchesHiddenData(String path, String hidden) {
    String header = "X-Consul-Results-Filtered-By-ACLs";
    String token = token("key:a:read");
    assertThat(manage("GET " + path + hidden, "")).contains('"' + hidden + '"');
    assertThat(send(token, "GET " + path + hidden, "").header(header))
        .isEqualTo(send(token, "GET " + path + "other", "").header(header));
    assertThat(send(token, "GET " + path.substring(0, path.indexOf('?')), "").header(header))
        .isEqualTo("true");
  }

  @Test
  void selectsServicesOnlyByTheMetadataOfReadableNodes() {
    manage(
        "PUT catalog/register",
        "{'Node':'m','Address':'10.0.0.3','NodeMeta':{'k':'v'},'Service':{'Service':'meta'}}");
    String request = "GET catalog/services?node-meta=k:v";

    assertThat(send(token("service:meta:read"), request, "").text()).doesNotContain("meta");
    assertThat(send(token("node:m:read"), request, "").text()).doesNotContain("meta");
    assertThat(send(token("service:meta:read node:m:read"), request, "").text()).contains("meta");
  }

  @Test
  void hidesTheTokenOfAnExplainedQuery() {
    assertThat(send(token("query:q:read"), "GET query/q/explain", "").text())
        .contains("hidden")
        .doesNotContain("stored");
    assertThat(send(API.token("acl = \"write\""), "GET query/q/explain", "").text())
        .contains("stored");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {'KV':{'Verb':'get','Key':'top/sub/key'}} | "Results":[]
          {'KV':{'Verb':'get-or-empty','Key':'top/sub/key'}} | "Results":[]
          {'KV':{'Verb':'get-or-empty','Key':'missing'}} | "Results":[]
          {'KV':{'Verb':'get-or-empty','Key':'a'}} | "Key":"a"
          {'Node':{'Verb':'get','Node':{'Node':'n'}}} | "Results":[]
          {'Service':{'Verb':'get','Node':'n','Service':{'ID':'px'}}} | "Results":[]
          {'KV':{'Verb':'check-not-exists','Key':'a'}} | Permission denied
          """)
  void filtersReadsAndRefusesWritesInTransactions(String operation, String expected) {
    assertThat(
            send(token("key:a:read"), "PUT txn", "[" + operation + "]").text().replace(": ", ":"))
        .contains(expected);
  }

  @Test
  void authorizesOnlyForCallersThatMayReadTheIntentions() {
    String token = API.token("service \"db\" { policy = \"write\" intentions = \"deny\" }");
    String body = "{'Target':'db','ClientCertURI':'spiffe://x/ns/default/dc/dc1/svc/a'}";
    assertThat(send(token, "POST agent/connect/authorize", body).status()).isEqualTo(403);
  }

  @ParameterizedTest
  @CsvSource({"write, read, 403", "write, '', 403", "write, deny, 403"})
  void appliesTheLastOfRepeatedSettings(String first, String last, int status) {
    String token = API.token("acl = \"" + first + "\" acl = \"" + last + "\"");
    assertThat(send(token, "PUT acl/role/", "{'Name':'role'}").status()).isEqualTo(status);
  }

  @Test
  void refusesADenialThatARepeatedSettingOverrides() {
    assertThatThrownBy(() -> API.token("acl = \"deny\" acl = \"write\""))
        .hasMessageContaining("is overridden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "acl/token/self?index=999999",
        "event/list?index=1",
        "agent/connect/ca/leaf/local?index=INDEX",
        "agent/service/local?hash=HASH"
      })
  void endsAWaitWhenTheTokenIsDeleted(String target) throws IOException {
    String token = token("service:local:write");
    String index =
        send(token, "GET " + target.substring(0, target.indexOf('?')), "").header("X-Consul-Index");
    String accessor =
        StreamClient.JSON
            .readTree(send(token, "GET acl/token/self", "").text())
            .path("AccessorID")
            .asString();
    String hash =
        StreamClient.JSON
            .readTree(manage("GET agent/service/local", ""))
            .path("ContentHash")
            .asString();
    try (RawClient client = API.client()) {
      // Pipelined: the second request starts as soon as the first is answered.
      client.send(
          "GET /v1/status/leader HTTP/1.1\r\nHost: a\r\n\r\nGET /v1/"
              + target.replace("HASH", hash).replace("INDEX", index)
              + "&token="
              + token
              + " HTTP/1.1\r\nHost: a\r\n\r\n");
      assertThat(client.answer().status()).isEqualTo(200);
      manage("PUT acl/token", "{}");
      manage("DELETE acl/token/" + accessor, "");
      assertThat(client.answer().status()).isEqualTo(403);
    }
  }

  @Test
  void aQueryListsProxiesOnlyWithPermissionForTheirService() {
    manage("POST query", "{'Name':'proxies','Service':{'Service':'db','Connect':true}}");
    String rules = "node:n:read service:px:read";
    String execute = "GET query/proxies/execute";

    assertThat(send(token(rules), execute, "").text()).contains("Nodes").doesNotContain("px");
    assertThat(send(token(rules + " service:db:read"), execute, "").text()).contains("px");
  }

  @Test
  void keepsTheCaseOfAChosenSecret() {
    String secret = "ABCDEFAB-1111-2222-3333-444455556666";
    manage("PUT acl/token", "{'SecretID':'" + secret + "'}");
    assertThat(send(secret, "GET acl/token/self", "").text()).contains(secret);
  }

  @ParameterizedTest
  @CsvSource({"AccessorID, SecretID", "SecretID, AccessorID"})
  void refusesASecretThatIsTheAccessorOfAnotherToken(String existing, String asked)
      throws IOException {
    String id = StreamClient.JSON.readTree(manage("PUT acl/token", "{}")).path(existing).asString();
    assertThat(
            send(RunningApi.MANAGEMENT, "PUT acl/token", "{'" + asked + "':'" + id + "'}").text())
        .contains(asked + " is already in use");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          key:a:read | PUT kv/a | x | 'key:write' on "a"
          key:a:write | DELETE kv/a?recurse | `` | 'key:write' on "a" and all names with this prefix
          key:a:read | GET acl/tokens | `` | 'acl:read'
          key:a:read | PUT catalog/register | {'Node':'x','Address':'a'} | 'node:write' on "x"
          key:a:read | GET connect/intentions/match?by=source&name=s | `` | 'intention:read' on "s"
          """)
  void namesTheMissingPermission(String rules, String request, String body, String missing) {
    assertThat(send(token(rules), request, body).text())
        .startsWith("Permission denied: token with AccessorID '")
        .endsWith("' lacks permission " + missing);
  }

  @Test
  void namesAStoredResourceOnlyToCallersThatMayReadIt() {
    manage(
        "PUT catalog/register",
        "{'Node':'vault','Address':'a','Service':{'ID':'id7','Service':'payroll'}}");
    String replace = "{'Node':'vault','SkipNodeUpdate':true,'Service':{'ID':'id7','Service':'w'}}";
    assertThat(send(token("service:w:write"), "PUT catalog/register", replace).text())
        .endsWith("lacks permission 'service:write'");
    String reader = token("service:w:write service:payroll:read");
    assertThat(send(reader, "PUT catalog/register", replace).text())
        .endsWith("lacks permission 'service:write' on \"payroll\"");

    String outsider = token("service:w:write");
    assertThat(
            send(outsider, "PUT catalog/deregister", "{'Node':'vault','ServiceID':'id7'}").text())
        .isEqualTo(
            send(outsider, "PUT catalog/deregister", "{'Node':'vault','ServiceID':'no'}").text());
    manage("PUT catalog/deregister", "{'Node':'vault'}");
  }

  @ParameterizedTest
  @CsvSource({
    "GET acl/token/ID, ACL not found",
    "GET acl/token/ID?expanded=true, ACL not found",
    "GET acl/policy/ID, Requested policy does not exist: ACL not found",
    "GET acl/policy/name/no/such, Requested policy does not exist: ACL not found",
    "DELETE acl/token/ID, Cannot find token to delete",
    "DELETE acl/policy/ID, Cannot find policy to delete",
    "DELETE acl/role/ID, Cannot find role to delete"
  })
  void reportsAMissingEntryOnlyToPermittedCallers(String pattern, String text) {
    String request = pattern.replace("ID", "8b2e5c7a-1111-2222-3333-444455556666");
    RawClient.Answer answer = send(RunningApi.MANAGEMENT, request, "");
    assertThat(answer.status() + " " + answer.text()).isEqualTo("404 " + text);
    assertThat(send("", request, "").status()).isEqualTo(403);
  }

  @Test
  void findsAPolicyByANameWithASlash() {
    assertThat(manage("GET acl/policy/name/builtin/global-read-only", ""))
        .contains("00000000-0000-0000-0000-000000000002");
    assertThat(manage("GET acl/policy/name/builtin%2Fglobal-read-only", "")).contains("keyring");
  }

  @Test
  void listsTokensByTheServiceOfATemplatedPolicy() {
    String grant =
        "'TemplatedPolicies':[{'TemplateName':'builtin/%s','TemplateVariables':{'Name':'t'}}]}";
    manage("PUT acl/token", "{'Description':'of the service'," + grant.replace("%s", "service"));
    manage("PUT acl/token", "{'Description':'of the node'," + grant.replace("%s", "node"));
    assertThat(manage("GET acl/tokens?servicename=t", ""))
        .contains("of the service")
        .doesNotContain("of the node");
  }

  /// @param rules like `service:web:read`, separated by spaces
  private static String token(String rules) {
    return API.token(rules.replaceAll("(\\w+):(\\S*):(\\w+)", "$1 \"$2\" { policy = \"$3\" }"));
  }

  private static String manage(String request, String body) {
    RawClient.Answer answer = send(RunningApi.MANAGEMENT, request, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.text();
  }

  private static RawClient.Answer send(String token, String request, String body) {
    String[] words = request.split(" ", 2);
    return API.send(token, words[0], "/v1/" + words[1], body.replace('\'', '"'));
  }
}
