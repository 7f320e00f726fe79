package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.RouteGuard.Kind;
import org.consulkv.registry.local.LocalState;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionTable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Every method of every route with every kind of caller. The requests come from the table of
/// routes, so none can be forgotten.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RoutePermissionsTest {
  /// Tests with permitted writes run last: coordinates are written with a delay, which would look
  /// like the effect of a denied request.
  private static final int CHANGES_STATE = Integer.MAX_VALUE;

  private static final String READS_EVERYTHING =
      """
      acl = "read" keyring = "read" operator = "read"
      agent_prefix "" { policy = "read" } event_prefix "" { policy = "read" }
      key_prefix "" { policy = "read" } node_prefix "" { policy = "read" }
      query_prefix "" { policy = "read" } service_prefix "" { policy = "read" }
      session_prefix "" { policy = "read" }
      """;

  private static final String UNKNOWN = "8b2e5c7a-1111-2222-3333-444455556666";

  private static final String PAIR = "?source=x&destination=web";
  private static final String INTENTION =
      "{\"SourceName\":\"x\",\"DestinationName\":\"web\",\"Action\":\"allow\"}";

  /// The rest of the path, for routes that do not accept an arbitrary name.
  private static final Map<String, String> NAMES =
      Map.ofEntries(
          Map.entry("/v1/session/destroy/", "SESSION"),
          Map.entry("/v1/session/renew/", "SESSION"),
          Map.entry("/v1/session/info/", "SESSION"),
          Map.entry("/v1/connect/intentions/", "INTENTION"),
          Map.entry("/v1/connect/intentions/exact", PAIR),
          Map.entry("/v1/connect/intentions/check", PAIR),
          Map.entry("/v1/connect/intentions/match", "?by=destination&name=web"),
          Map.entry("/v1/config/", "service-defaults/web"),
          Map.entry("/v1/agent/service/", "web"),
          Map.entry("/v1/agent/service/deregister/", "web"),
          Map.entry("/v1/agent/health/service/id/", "web"),
          Map.entry("/v1/agent/maintenance", "?enable=false"),
          Map.entry("/v1/agent/service/maintenance/", "web?enable=true"),
          Map.entry("/v1/catalog/maintenance/", "x?enable=false"),
          Map.entry("/v1/health/outages/dismiss", "?service=web"),
          Map.entry("/v1/operator/raft/peer", "?id=nobody"));

  private static final Map<String, String> BODIES =
      Map.ofEntries(
          Map.entry("/v1/txn", "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"a\",\"Value\":\"eA==\"}}]"),
          Map.entry("/v1/kv-health/", "{}"),
          Map.entry("/v1/kv-sync/", "{\"Set\":[{\"Key\":\"x\",\"Value\":\"eA==\"}]}"),
          Map.entry("/v1/session/create", "{}"),
          Map.entry("/v1/connect/intentions", INTENTION),
          Map.entry("/v1/connect/intentions/", INTENTION),
          Map.entry("/v1/connect/intentions/exact", INTENTION),
          Map.entry(
              "/v1/agent/connect/authorize",
              "{\"Target\":\"web\",\"ClientCertURI\":\"spiffe://x/ns/default/dc/dc1/svc/x\"}"),
          Map.entry("/v1/catalog/register", "{\"Node\":\"n2\",\"Address\":\"10.0.0.2\"}"),
          Map.entry("/v1/catalog/deregister", "{\"Node\":\"node1\",\"ServiceID\":\"x\"}"),
          Map.entry("/v1/query", "{\"Name\":\"q2\",\"Service\":{\"Service\":\"web\"}}"),
          Map.entry("/v1/query/", "{\"Name\":\"q\",\"Service\":{\"Service\":\"db\"}}"),
          Map.entry("/v1/config", "{\"Kind\":\"service-defaults\",\"Name\":\"db\"}"),
          Map.entry(
              "/v1/coordinate/update",
              "{\"Node\":\"node1\",\"Coord\":{\"Vec\":[0,0,0,0,0,0,0,0],\"Error\":1.5,"
                  + "\"Adjustment\":0,\"Height\":1e-5}}"),
          Map.entry("/v1/agent/service/register", "{\"Name\":\"db\"}"),
          Map.entry("/v1/agent/check/register", "{\"Name\":\"c2\",\"TTL\":\"60s\"}"),
          Map.entry("/v1/agent/check/update/", "{\"Status\":\"passing\"}"),
          Map.entry("/v1/operator/keyring", "{\"Key\":\"x\"}"));

  /// They need no permission, but a token or a secret of the caller's own.
  private static final Set<String> ABOUT_THE_TOKEN =
      Set.of("/v1/acl/bootstrap", "/v1/acl/logout", "/v1/acl/token/self");

  /// The resource that Consul's API documentation names, by the longest prefix of the path. This is
  /// independent of what the routes declare.
  private static final Map<String, String> RESOURCES =
      Map.ofEntries(
          Map.entry("/v1/acl", "acl"),
          Map.entry("/v1/activity", "node"),
          Map.entry("/v1/agent", "agent"),
          Map.entry("/v1/agent/check", "service"),
          Map.entry("/v1/agent/check/register", "node"),
          Map.entry("/v1/agent/connect", "service"),
          Map.entry("/v1/agent/debug", "operator"),
          Map.entry("/v1/agent/force-leave", "operator"),
          Map.entry("/v1/agent/health", "service"),
          Map.entry("/v1/agent/host", "operator"),
          Map.entry("/v1/agent/maintenance", "node"),
          Map.entry("/v1/agent/service", "service"),
          Map.entry("/v1/catalog", "node"),
          Map.entry("/v1/catalog/gateway-services", "service"),
          Map.entry("/v1/config", "service"),
          Map.entry("/v1/connect/ca", "operator"),
          Map.entry("/v1/connect/intentions", "service"),
          Map.entry("/v1/coordinate", "node"),
          Map.entry("/v1/discovery-chain", "service"),
          Map.entry("/v1/event", "event"),
          Map.entry("/v1/health", "service"),
          Map.entry("/v1/internal", "operator"),
          Map.entry("/v1/internal/agent-conflicts", "agent"),
          Map.entry("/v1/internal/ui", "service"),
          Map.entry("/v1/internal/ui/catalog-overview", "operator"),
          Map.entry("/v1/internal/ui/check-rules", "acl"),
          Map.entry("/v1/internal/ui/snapshot-schedule", "operator"),
          Map.entry("/v1/internal/ui/token-rules", "acl"),
          Map.entry("/v1/kv", "key"),
          Map.entry("/v1/operator", "operator"),
          Map.entry("/v1/operator/keyring", "keyring"),
          Map.entry("/v1/query", "query"),
          Map.entry("/v1/session", "session"),
          Map.entry("/v1/snapshot", "acl"),
          Map.entry("/v1/snapshot/follow", "acl"),
          Map.entry("/v1/txn", "key"));

  /// Their answers do not end.
  private static final Set<String> STREAMS =
      Set.of("/v1/agent/monitor", "/v1/agent/metrics/stream");

  private final RunningApi api = RunningApi.secured();
  private String session = "";
  private String query = "";
  private String intention = "";
  private String reader = "";
  private String expired = "";

  @BeforeAll
  void start() throws IOException {
    fill();
    reader = api.token(READS_EVERYTHING);
    expired = api.expiredToken();
  }

  /// Creates what the requests refer to; again after one may have deleted it.
  private void fill() throws IOException {
    send("DELETE", "/v1/query/" + query, RunningApi.MANAGEMENT, "");
    send(
        "PUT",
        "/v1/catalog/register",
        RunningApi.MANAGEMENT,
        """
        {"Node": "x", "Address": "10.9.9.9", "Service": {"Service": "x", "Tags": ["web"]},
         "Check": {"Name": "web", "ServiceID": "x"}}\
        """);
    send("DELETE", "/v1/connect/intentions/exact" + PAIR, RunningApi.MANAGEMENT, "");
    intention = id(send("POST", "/v1/connect/intentions", RunningApi.MANAGEMENT, INTENTION));
    send("PUT", "/v1/kv/x", RunningApi.MANAGEMENT, "1");
    session = id(send("PUT", "/v1/session/create", RunningApi.MANAGEMENT, "{\"TTL\":\"1h\"}"));
    query =
        id(
            send(
                "POST",
                "/v1/query",
                RunningApi.MANAGEMENT,
                "{\"Name\":\"q\",\"Service\":{\"Service\":\"web\"}}"));
    send(
        "PUT",
        "/v1/agent/service/register",
        RunningApi.MANAGEMENT,
        "{\"Name\":\"web\",\"Check\":{\"CheckID\":\"x\",\"TTL\":\"60s\"}}");
    send(
        "PUT",
        "/v1/config",
        RunningApi.MANAGEMENT,
        "{\"Kind\":\"service-defaults\",\"Name\":\"web\"}");
  }

  @AfterAll
  void close() {
    api.close();
  }

  private static String id(Answer answer) {
    return answer.text().replaceAll("(?s).*\"ID\": ?\"([^\"]+)\".*", "$1");
  }

  private Answer send(String method, String target, String token, String body) throws IOException {
    String header = token.isEmpty() ? "" : "X-Consul-Token: " + token + "\r\n";
    String head = method + " " + target + " HTTP/1.1\r\nHost: x\r\n" + header;
    try (RawClient client = api.client()) {
      client.send(head + "Content-Length: " + body.length() + "\r\n\r\n" + body);
      return client.answer(STREAMS.stream().noneMatch(target::startsWith));
    }
  }

  /// One method of one route.
  private record Case(Route route, Route.Method method) {
    RouteGuard guard() {
      return method.guard();
    }

    @Override
    public String toString() {
      return method.name() + " " + route.path() + " " + guard().kind();
    }
  }

  private Answer send(Case one, String token) throws IOException {
    String path = one.route.path();
    String rest = NAMES.getOrDefault(path, path.endsWith("/") ? "x" : "");
    if (path.equals("/v1/query/")) {
      rest = query;
    }
    return send(
        one.method.name(),
        path + rest.replace("SESSION", session).replace("INTENTION", intention),
        token,
        BODIES.getOrDefault(path, ""));
  }

  private Stream<DynamicTest> each(Set<Kind> kinds, Check check) {
    return HttpServer.api(api.agent)
        .routes()
        .all()
        .flatMap(route -> route.methods().stream().map(method -> new Case(route, method)))
        .filter(one -> kinds.contains(one.guard().kind()))
        .map(one -> dynamicTest(one.toString(), () -> check.of(one)));
  }

  private interface Check {
    void of(Case one) throws IOException;
  }

  private static boolean isDenied(Answer answer) {
    return (answer.status() == 403 && answer.text().isEmpty())
        || answer.text().contains("Permission denied")
        || answer.text().contains("denied by ACLs");
  }

  private static boolean writes(Case one) {
    String needs = one.route.documentedPermission(one.method);
    return needs.isEmpty() ? !one.method.name().equals("GET") : needs.endsWith(":write");
  }

  /// Changes whenever something else than tokens is written, of which expired ones are deleted.
  /// Blocking queries only wake up when a table changes.
  private List<Object> state() {
    Snapshot now = api.store.snapshot();
    return Stream.of(
            KvTable.TABLE,
            SessionTable.TABLE,
            CatalogTables.NODES,
            CatalogTables.SERVICES,
            CatalogTables.CHECKS,
            QueryTable.TABLE,
            ConfigTable.TABLE,
            CoordinateTable.TABLE,
            AclTables.POLICIES,
            AclTables.ROLES,
            AclTables.AUTH_METHODS,
            AclTables.BINDING_RULES)
        .map(now::version)
        .toList();
  }

  private List<Token> tokens() {
    return AclQueries.tokens(api.store.snapshot(), WatchSet.NONE, AclQueries.TokenFilter.ALL)
        .value()
        .stream()
        .filter(token -> token.expirationTime() == null)
        .toList();
  }

  /// 403, except where the recorded scenarios show another status.
  private static int statusOfRefusal(Case one, String message) {
    if (message.equals("ACL not found")) {
      return one.route.has(Route.Trait.UNKNOWN_TOKEN_IS_500) ? 500 : 403;
    }
    return switch (one.route.path()) {
      case "/v1/txn" -> 409;
      case "/v1/operator/keyring" -> 500;
      default -> 403;
    };
  }

  /// Sends a request that must be denied, and must have no effect.
  private void assertRefused(Case one, String token, String message) throws IOException {
    List<Object> before = state();
    LocalState local = api.agent.local();
    var services = local.services();
    var checks = local.checks();
    List<Token> tokens = tokens();
    Answer answer = send(one, token);
    if (!STREAMS.contains(one.route.path())) {
      assertThat(answer.text()).contains(message);
      if (answer.text().contains("Permission denied")) {
        assertThat(answer.text()).containsPattern("Permission denied: .*[a-z]:(read|list|write)");
      }
    }
    assertThat(answer.status()).isEqualTo(statusOfRefusal(one, message));
    assertThat(tokens()).isEqualTo(tokens);
    assertThat(state()).isEqualTo(before);
    assertThat(local.services()).isEqualTo(services);
    assertThat(local.checks()).isEqualTo(checks);
  }

  @TestFactory
  Stream<DynamicTest> refuseTokensThatDoNotExistOrHaveExpired() {
    return each(
        Set.of(Kind.REQUIRED, Kind.FILTERED, Kind.ENDPOINT),
        one -> {
          assertRefused(one, UNKNOWN, "ACL not found");
          assertRefused(one, expired, "ACL not found");
        });
  }

  @TestFactory
  Stream<DynamicTest> thatAreOpenDoNotLookAtTheToken() {
    return each(
        Set.of(Kind.OPEN),
        one -> {
          if (ABOUT_THE_TOKEN.contains(one.route.path())) {
            return;
          }
          int status = send(one, "").status();
          assertThat(send(one, UNKNOWN).status()).isEqualTo(status).isNotEqualTo(403);
        });
  }

  @TestFactory
  Stream<DynamicTest> refuseCallersWithoutAToken() {
    return each(
        Set.of(Kind.REQUIRED, Kind.ENDPOINT),
        one -> {
          assertRefused(one, "", "denied");
          assertRefused(one, Token.ANONYMOUS_SECRET, "denied");
        });
  }

  @TestFactory
  Stream<DynamicTest> letReadersReadOnly() {
    return each(
        Set.of(Kind.REQUIRED, Kind.ENDPOINT),
        one -> {
          if (writes(one)) {
            assertRefused(one, reader, "denied");
          } else {
            assertThat(isDenied(send(one, reader))).isFalse();
          }
        });
  }

  @TestFactory
  Stream<DynamicTest> filterTheirListsForCallersWithoutAToken() {
    return each(
        Set.of(Kind.FILTERED),
        one -> {
          Answer answer = send(one, "");
          assertThat(answer.text())
              .doesNotContain("web")
              .doesNotContain("node1")
              .doesNotContain("10.9.9.9")
              .doesNotContain(session);
          assertThat(answer.header("X-Consul-Results-Filtered-By-ACLs")).isEmpty();
        });
  }

  @TestFactory
  Stream<DynamicTest> refuseAllButTheDocumentedResource() {
    return each(
        Set.of(Kind.REQUIRED, Kind.ENDPOINT),
        one -> {
          String resource = resource(one);
          String others =
              RESOURCES.values().stream()
                  .distinct()
                  .filter(other -> !other.equals(resource))
                  .map(other -> rule(other, "write"))
                  .collect(Collectors.joining("\n"));
          assertRefused(one, api.token(others), "denied");
        });
  }

  @TestFactory
  @Order(CHANGES_STATE)
  Stream<DynamicTest> needOnlyTheDocumentedResource() {
    return each(
        Set.of(Kind.REQUIRED, Kind.ENDPOINT),
        one -> {
          String rules = rule(resource(one), writes(one) ? "write" : "read");
          boolean purges = one.route.path().equals("/v1/kv-purge/");
          assertPermitted(
              one, api.token(purges ? rules + "\n" + rule("operator", "write") : rules));
        });
  }

  private static String resource(Case one) {
    return RESOURCES.entrySet().stream()
        .filter(entry -> one.route.path().startsWith(entry.getKey()))
        .max(Map.Entry.comparingByKey())
        .orElseThrow(() -> new AssertionError("add the route to RESOURCES"))
        .getValue();
  }

  private static String rule(String resource, String access) {
    return List.of("operator", "acl", "keyring").contains(resource)
        ? resource + " = \"" + access + "\""
        : "%s_prefix \"\" { policy = \"%s\" intentions = \"%s\" }"
            .formatted(resource, access, access);
  }

  private void assertPermitted(Case one, String token) throws IOException {
    Answer answer = send(one, token);
    if (writes(one) && answer.status() == 200) {
      fill();
    }
    assertThat(isDenied(answer)).as(answer.text()).isFalse();
    if (one.guard().kind() == Kind.FILTERED) {
      assertThat(answer.header("X-Consul-Results-Filtered-By-ACLs")).isEmpty();
    }
  }

  @TestFactory
  @Order(CHANGES_STATE)
  Stream<DynamicTest> permitEverythingToAManagementToken() {
    return each(
        Set.of(Kind.REQUIRED, Kind.FILTERED, Kind.ENDPOINT),
        one -> assertPermitted(one, RunningApi.MANAGEMENT));
  }

  @TestFactory
  Stream<DynamicTest> filterNothingForAReader() {
    return each(Set.of(Kind.FILTERED), one -> assertPermitted(one, reader));
  }

  /// Not for endpoints that have to look up an id to learn which permission it needs, as Consul's
  /// do.
  @TestFactory
  Stream<DynamicTest> doNotRevealWhetherANameExists() {
    return each(
        Set.of(Kind.REQUIRED, Kind.FILTERED),
        one -> {
          String path = one.route.path();
          if (path.endsWith("/") && !path.equals("/v1/query/")) {
            Answer existing = send(one, "");
            Answer missing =
                send(
                    one.method.name(),
                    path + (path.equals("/v1/config/") ? "service-defaults/" : "") + UNKNOWN,
                    "",
                    "");
            assertThat(
                    missing.status()
                        + missing.text().replace(UNKNOWN, path.equals("/v1/config/") ? "web" : "x"))
                .isEqualTo(existing.status() + existing.text());
          }
        });
  }
}
