package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// No parameter or field is silently without effect. The operations and parameters come from the
/// OpenAPI document, so none can be forgotten.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IgnoredInputTest {
  private static final String IGNORED = "X-Consul-Ignored-Parameters";

  /// The paths whose writes refuse unknown parameters.
  private static final String NOT_IN_CONSUL =
      "/v1/(kv-|agent/restart|health/outages|catalog/maintenance|snapshot/follow"
          + "|operator/(token-limit|upgrade|consul-clients)).*";

  /// One place handles each of these for all routes, and has its own tests.
  private static final Set<String> COMMON =
      Set.of(
          "dc",
          "index",
          "hash",
          "wait",
          "stale",
          "max_stale",
          "consistent",
          "leader",
          "cached",
          "pretty");

  /// Parameters whose effect shows only in a later request, with several nodes, on a full disk or
  /// in a log. The recorded scenarios and the tests of their routes cover them.
  private static final Set<String> INDIRECT =
      Set.of(
          "near",
          "note",
          "reason",
          "message",
          "prune",
          "wan",
          "logjson",
          "replace-existing-checks",
          "readConsulClients?try-tls",
          "setConsulClientsMode?mode",
          "readCoordinate?segment",
          "listCoordinates?segment",
          "listBindingRules?authmethod",
          "listActivity?latest",
          "listOutages?service",
          "readToken?expanded",
          "deleteKey?recurse",
          "deleteKey?require-undo",
          "runTransaction?require-undo",
          "rollBackKey?recurse",
          "previewRollback?recurse",
          "runTransaction?details",
          "readKeyHealth?separator",
          "readKeyHealth?seperator",
          "writeKey?check",
          "writeKey?details",
          "writeKey?grpc",
          "writeKey?http",
          "writeKey?tcp",
          "registerCheck?agentless",
          "registerService?agentless",
          "updateCheck?agentless",
          "updateCheck?presence",
          "uiListAgentless?search",
          "uiListAgentless?unchecked",
          "uiReadFolder?values",
          "uiReadKeyHealth?all",
          "listKeyVersions?recurse",
          "uiReadTokenRules?name");

  /// Values that are malformed, select nothing, or select another format.
  private static final List<String> PROBES = List.of("(", "text", "prometheus", "zzz");

  private static final Map<String, String> BODIES =
      Map.of(
          "writeConfigEntry", "{\"Kind\": \"service-defaults\", \"Name\": \"x\"}",
          "compileDiscoveryChain", "{\"OverrideProtocol\": \"tcp\"}",
          "updateAutopilot", "{}");

  /// The connection of a refused upload stays open for a while, and the test refuses hundreds.
  private final RunningApi api = RunningApi.secured("limits { http_max_conns_per_client = 1000 }");

  private final List<Operation> operations = new ArrayList<>();

  private record Operation(String id, String method, String path, List<JsonNode> parameters) {
    List<String> names() {
      return parameters.stream().map(it -> it.path("name").asString()).toList();
    }
  }

  IgnoredInputTest() throws IOException {
    JsonNode document =
        new ObjectMapper().readTree(send("GET", "/v1/agent/openapi.json", "").text());
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        List<JsonNode> parameters = new ArrayList<>();
        method.getValue().path("parameters").forEach(parameters::add);
        parameters.removeIf(it -> !it.path("in").asString().equals("query"));
        operations.add(
            new Operation(
                method.getValue().path("operationId").asString(),
                method.getKey().toUpperCase(Locale.ROOT),
                path.getKey()
                    .replace("{kind}", "service-defaults")
                    .replace("{state}", "any")
                    .replaceAll("\\{\\w+}", "x"),
                parameters));
      }
    }
  }

  @AfterAll
  void close() {
    api.close();
  }

  private Answer send(String method, String target, String body) {
    return api.send(RunningApi.MANAGEMENT, method, target, body);
  }

  /// The requests have an unknown token, so that they change nothing.
  @Test
  void namesEveryParameterThatAnOperationDoesNotHave() {
    Set<String> all = new TreeSet<>(Set.of("misspelt"));
    operations.forEach(operation -> all.addAll(operation.names()));
    for (Operation operation : operations) {
      List<String> foreign = new ArrayList<>(all);
      foreign.removeAll(operation.names());
      // These differ between operations that share a route.
      if (operation.path.matches("/v1/(query|config|acl/token)/.*")) {
        operations.stream()
            .filter(other -> other.path.startsWith(operation.path.substring(0, 9)))
            .forEach(other -> foreign.removeAll(other.names()));
      }
      if (!operation.method.equals("GET") && operation.path.matches(NOT_IN_CONSUL)) {
        foreign.removeAll(COMMON);
        for (String name : foreign) {
          Answer answer = api.send("unknown", operation.method, operation.path + "?" + name, "");
          assertThat(answer.status()).as(operation.id).isEqualTo(400);
          assertThat(answer.text()).contains("parameter " + name);
        }
        continue;
      }
      for (int i = 0; i < foreign.size(); i += 16) {
        List<String> some = foreign.subList(i, Math.min(i + 16, foreign.size()));
        String target = operation.path + "?" + String.join("&", some);
        assertThat(api.send("unknown", operation.method, target, "").header(IGNORED))
            .as(operation.id)
            .isEqualTo(String.join(", ", some));
      }
    }
  }

  @Test
  void everyOperationRefusesTheParametersOfExcludedFeatures() {
    for (Operation operation : operations) {
      for (String name :
          List.of(
              "peer", "sameness-group", "merge-central-config", "partition", "ap", "namespace")) {
        Answer answer =
            api.send("unknown", operation.method, operation.path + "?" + name + "=a", "");
        assertThat(answer.status()).as(operation.id).isEqualTo(400);
        assertThat(answer.text()).contains("\"" + name + "\"");
      }
    }
  }

  /// Each parameter gets a value that is malformed or selects nothing, which must change the
  /// answer.
  @Test
  void everyParameterOfAnOperationChangesItsAnswer() {
    Set<String> unchanged = new TreeSet<>();
    fill();
    for (Operation operation : operations) {
      for (String name : operation.names()) {
        String id = operation.id + "?" + name;
        if (!COMMON.contains(name)
            && !INDIRECT.contains(id)
            && !INDIRECT.contains(name)
            && !changesAnswer(operation, name)) {
          unchanged.add(id);
        }
      }
    }
    assertThat(unchanged).as("parameters without a visible effect").isEmpty();
  }

  private boolean changesAnswer(Operation operation, String name) {
    if (operation.id.equals("streamLog")) {
      return send("GET", operation.path + "?" + name + "=(", "").status() == 400;
    }
    String target = operation.path + "?" + context(operation, name);
    String body =
        BODIES.getOrDefault(
            operation.id, operation.id.endsWith("GossipKey") ? "{\"Key\": \"x\"}" : "");
    if (!operation.method.equals("GET")) {
      fill();
    }
    Answer without = send(operation.method, target, body);
    return PROBES.stream()
        .anyMatch(value -> {
          Answer with = send(operation.method, target + "&" + name + "=" + value, body);
          assertThat(with.header(IGNORED)).as(operation.id).isEmpty();
          return with.status() != without.status() || !with.text().equals(without.text());
        });
  }

  /// The other parameters that a request needs, so that this one applies.
  private static String context(Operation operation, String name) {
    Map<String, String> values = Map.of("at", "now", "enable", "false", "by", "source");
    List<String> pairs = new ArrayList<>();
    for (JsonNode parameter : operation.parameters) {
      String other = parameter.path("name").asString();
      boolean lists =
          other.equals("recurse") && operation.method.equals("GET") && !name.equals("raw");
      lists |= other.equals("keys") && name.matches("sep[ae]rator");
      if (!other.equals(name) && (lists || parameter.path("required").asBoolean())) {
        pairs.add(other + "=" + values.getOrDefault(other, "x"));
      }
    }
    return String.join("&", pairs);
  }

  private void fill() {
    send("PUT", "/v1/kv/x?ttl=1h", "1");
    send("PUT", "/v1/agent/service/register", "{\"Name\": \"x\"}");
    send(
        "PUT",
        "/v1/config",
        """
        {"Kind": "ingress-gateway", "Name": "edge", "Listeners": [{"Port": 80, "Protocol": "tcp", "Services": [{"Name": "x"}]}]}\
        """);
    send(
        "PUT",
        "/v1/catalog/register",
        """
        {"Node": "x", "Address": "10.9.9.9", "Service": {"Service": "edge", "Kind": "ingress-gateway"},
         "Check": {"Name": "e", "ServiceID": "edge"}}\
        """);
    send("PUT", "/v1/kv/x/(/z", "1");
    send(
        "PUT",
        "/v1/catalog/register",
        """
        {"Node": "x", "Address": "10.9.9.9", "Service": {"Service": "x", "Connect": {"Native": true}},
         "Check": {"Name": "c", "ServiceID": "x"}}\
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1/kv/?recurse&limit=1&stale&wait=1s&datacenter=dc1&token=" + RunningApi.MANAGEMENT,
        "/v1/kv/?recurse&separator=/&limit=1",
        "/v1/connect/intentions/check?source=a&destination=b&stale",
        "/v1/kv-rollback/x?at=now&stale",
        "/v1/health/service/x?passing=1&near=_agent&cached&dc=dc1"
      })
  void reportsNoParameterThatHasAnEffect(String target) {
    assertThat(send("GET", target, "").header(IGNORED)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/agent/services?dc=dc1&stale&wait=60000ms | dc, stale, wait
          /v1/session/list?filter=a&near=b&filter=c | filter, near
          /v1/catalog/nodes?peer=&ns=default&_=1&a%0Ab | peer, ns, _
          /v1/kv/x?filter=a&separator=/ | filter, separator
          /v1/kv/x?recurse&separator=/&raw | separator, raw
          /v1/kv/x?keys&separator=/&raw | raw
          """)
  void answersRequestsWithParametersThatDoNotApply(String target, String ignored) {
    fill();
    Answer answer = send("GET", target, "");
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.header(IGNORED)).isEqualTo(ignored);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"acl/tokens", "config/service-defaults", "catalog/node/x", "connect/intentions"})
  void refusesOtherNamespacesThanTheDefaultOne(String path) {
    assertThat(send("GET", "/v1/" + path + "?ns=team", "").status()).isEqualTo(400);
    assertThat(send("GET", "/v1/" + path + "?ns=default", "").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          POST | query | Partition | {"Service":{"Service":"x","Failover":{"Targets":[{"Partition":"%s"}]}}}
          PUT | catalog/register | PeerName | {"Node":"y","Address":"10.0.0.1","Service":{"Service":"y","PeerName":"%s"}}
          PUT | catalog/register | PeerName | {"Node":"y","Address":"10.0.0.1","PeerName":"%s"}
          PUT | catalog/deregister | PeerName | {"Node":"y","PeerName":"%s"}
          """)
  void refusesFieldsThatNameAnotherScope(String method, String path, String field, String body) {
    fill();
    Answer answer = send(method, "/v1/" + path, body.formatted("other"));
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.text()).contains(field);
    assertThat(send(method, "/v1/" + path, body.formatted("")).text()).doesNotContain(field);
  }
}
