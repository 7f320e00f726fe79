package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.testkit.machine.Await;

/// The data sets of `large-results.txt`. Each takes several megabytes, and each write replaces it
/// with a new version of the same size. Texts in JSON use apostrophes.
///
/// Threading: confined to one thread.
final class LargeData {
  private static final int WRITERS = 4;

  private final Client server;
  private final Client agent;
  private final String name;

  /// The objects of the last version that the next one removes.
  private final List<String> created = new ArrayList<>();

  private int version = 1000;

  LargeData(String name, Client server, Client agent) {
    this.name = name;
    this.server = server;
    this.agent = agent;
  }

  void write() {
    version++;
    switch (name) {
      case "values" -> each(14, i -> put("/v1/kv/large/" + i, value(i)));
      case "history" -> writeHistory();
      case "failures" -> writeFailures();
      case "names" -> writeNames();
      case "nodes" -> writeNodes();
      case "instances" -> writeInstances();
      case "agentless" -> each(120, i -> put("/v1/agent/service/register?agentless", service(i)));
      case "local" ->
          each(110, i -> require(agent.put("/v1/agent/service/register", json(service(i)))));
      case "sessions" -> writeSessions();
      case "queries" -> writeQueries();
      case "coordinates" -> writeCoordinates();
      case "tokens" -> writeTokens();
      case "policies" -> writePolicies();
      case "roles" -> replace("/v1/acl/role", "ID", "'Name':'large%d'");
      case "methods" -> writeAuthMethods();
      case "rules" ->
          replace(
              "/v1/acl/binding-rule",
              "ID",
              "'AuthMethod':'jwt','BindType':'role','BindName':'r%d'");
      case "intentions" -> writeIntentions();
      case "gateways" -> writeGateways();
      default -> throw new AssertionError("no such data: " + name);
    }
  }

  /// Random, so that a snapshot does not shrink.
  private String value(int number) {
    byte[] bytes = new byte[360_000];
    new Random(version * 100L + number).nextBytes(bytes);
    return new String(Base64.getEncoder().encode(bytes), UTF_8);
  }

  /// The keys below `added/` stay, because a rollback needs all changes since its index.
  private void writeHistory() {
    each(12, i -> put("/v1/kv/large/" + i % 2, value(i)));
    each(5, i -> put("/v1/kv/added/" + i + "?cas=0", value(i)));
  }

  /// Each key is in a folder of its own, and has a failing check.
  private void writeNames() {
    require(server.delete("/v1/kv/large/?recurse"));
    each(90, i -> put("/v1/kv/large/" + text(i, 30_000) + "/key?check-ttl=1h", ""));
  }

  /// Each version changes the status of all checks. The outputs have many words, because the
  /// activity log omits the word that it has cut.
  private void writeFailures() {
    String status = version % 2 == 0 ? "warning" : "critical";
    each(
        4,
        node ->
            put(
                "/v1/catalog/register",
                "{'Node':'large-%d','Address':'10.1.0.1','Checks':%s}"
                    .formatted(
                        node,
                        list(
                            250,
                            i ->
                                "{'CheckID':'c%d','Name':'c','Status':'%s','Output':'%s'}"
                                    .formatted(i, status, text(i, 2000).replace("xx", "x "))))));
  }

  private void writeNodes() {
    each(
        120,
        i ->
            put(
                "/v1/catalog/register",
                "{'Node':'large-%d','Address':'10.1.0.1','NodeMeta':%s}".formatted(i, meta())));
  }

  /// Instances of `large` on one node, with many short tags and a check each.
  private void writeInstances() {
    each(
        80,
        i ->
            put(
                "/v1/catalog/register",
                """
                {'Node':'large','Address':'10.1.0.1',
                 'Service':{'ID':'i%d','Service':'large','Port':1,'Tags':%s,'Connect':{'Native':true}},
                 'Check':{'CheckID':'c%d','Name':'c','ServiceID':'i%d','Status':'passing','Notes':'%s'}}
                """
                    .formatted(i, tags(i), i, i, text(i, 16_000))));
    if (created.isEmpty()) {
      created.add(
          require(
              server.post("/v1/query", json("{'Name':'large','Service':{'Service':'large'}}"))));
    }
  }

  private String service(int number) {
    return "{'ID':'i%d','Name':'large','Tags':%s,'Check':{'TTL':'1h','Status':'passing','Notes':'%s'}}"
        .formatted(number, tags(number), text(number, 6_000));
  }

  private void writeSessions() {
    String checks = list(500, i -> "'" + "c".repeat(200) + i + "'");
    if (created.isEmpty()) {
      put(
          "/v1/catalog/register",
          "{'Node':'large','Address':'10.1.0.1','Checks':%s}"
              .formatted(
                  list(
                      500,
                      i ->
                          "{'CheckID':'%s','Name':'c','Status':'passing'}"
                              .formatted("c".repeat(200) + i))));
    }
    created.forEach(id -> put("/v1/session/destroy/" + id, ""));
    created.clear();
    for (int i = 0; i < 20; i++) {
      created.add(idOf(put("/v1/session/create", "{'Node':'large','NodeChecks':" + checks + "}")));
    }
  }

  private void writeQueries() {
    created.forEach(id -> require(server.delete("/v1/query/" + id)));
    created.clear();
    for (int i = 0; i < 100; i++) {
      created.add(
          idOf(
              require(
                  server.post(
                      "/v1/query",
                      json(
                          "{'Name':'q"
                              + i
                              + "','Service':{'Service':'a','Tags':"
                              + tags(i)
                              + "}}")))));
    }
  }

  private void writeCoordinates() {
    each(
        300,
        i -> {
          put("/v1/catalog/register", "{'Node':'large-%d','Address':'10.1.0.1'}".formatted(i));
          put(
              "/v1/coordinate/update",
              "{'Node':'large-%d','Segment':'%s','Coord':{'Vec':[0,0,0,0,0,0,0,0],'Error':1,'Height':1}}"
                  .formatted(i, text(i, 1000)));
        });
  }

  private void writeTokens() {
    if (created.isEmpty()) {
      each(
          3600,
          _ ->
              put(
                  "/v1/operator/token-limit/"
                      + LoadedServer.parse(put("/v1/acl/token", "{}"))
                          .get("AccessorID")
                          .stringValue(),
                  "{'Rate':1}"));
    }
    replace("/v1/acl/token", "AccessorID", "'Local':false");
  }

  /// One token has a policy with many rules.
  private void writePolicies() {
    if (created.isEmpty()) {
      String rules =
          IntStream.range(0, 3000)
              .mapToObj(i -> "key \\'" + text(i, 400) + "\\' { policy = \\'read\\' }")
              .collect(Collectors.joining(" "));
      put("/v1/acl/policy", "{'Name':'rules','Rules':'" + rules + "'}");
      put(
          "/v1/acl/token",
          "{'AccessorID':'10000000-0000-4000-8000-000000000000','Policies':[{'Name':'rules'}]}");
    }
    replace("/v1/acl/policy", "ID", "'Name':'large%d'");
  }

  private void writeAuthMethods() {
    replace(
        "/v1/acl/auth-method",
        "Name",
        """
        'Name':'large%%d','Type':'oidc','DisplayName':'%s',
        'Config':{'OIDCDiscoveryURL':'http://127.0.0.1:1/','OIDCClientID':'a','OIDCClientSecret':'a',
          'AllowedRedirectURIs':['http://localhost/']}
        """
            .formatted(text(0, 100_000)));
  }

  /// Replaces ACL objects that have a long description.
  private void replace(String path, String idField, String fields) {
    created.forEach(id -> require(server.delete(path + "/" + id)));
    created.clear();
    for (int i = 0; i < 14; i++) {
      String body = "{" + fields.formatted(i) + ",'Description':'" + text(i, 400_000) + "'}";
      created.add(LoadedServer.parse(put(path, body)).get(idField).stringValue());
    }
  }

  /// All of them apply to `large`, which the terminating gateway serves.
  private void writeIntentions() {
    put(
        "/v1/config",
        "{'Kind':'terminating-gateway','Name':'gateway','Services':%s}"
            .formatted(list(12, i -> "{'Name':'large" + i + "'}")));
    each(
        12,
        i ->
            put(
                "/v1/config",
                "{'Kind':'service-intentions','Name':'large%d','Sources':%s}"
                    .formatted(
                        i,
                        list(
                            250,
                            j ->
                                "{'Name':'s%d','Action':'allow','Description':'%s'}"
                                    .formatted(j, text(j, 500))))));
  }

  /// Gateways for many services with long names, all of which are below their threshold.
  private void writeGateways() {
    each(
        320,
        i ->
            put(
                "/v1/catalog/register",
                """
                {'Node':'large','Address':'10.1.0.1',
                 'Service':{'ID':'s%d','Service':'%s','Port':1},
                 'Check':{'CheckID':'c%d','Name':'c','ServiceID':'s%d','Status':'critical'}}
                """
                    .formatted(i, text(i, 1000), i, i)));
    each(
        60,
        i ->
            put(
                "/v1/catalog/register",
                "{'Node':'large','Address':'10.1.0.1','Service':{'ID':'g%d','Service':'ingress','Kind':'ingress-gateway','Tags':%s}}"
                    .formatted(i, tags(i))));
    put("/v1/config", "{'Kind':'terminating-gateway','Name':'gateway','Services':[{'Name':'*'}]}");
    put(
        "/v1/config",
        "{'Kind':'ingress-gateway','Name':'ingress','Listeners':[{'Port':80,'Services':[{'Name':'web'}]}]}");
  }

  private String tags(int number) {
    return list(1000, i -> "'" + text(number * 1000 + i, 14) + "'");
  }

  private String meta() {
    return IntStream.range(0, 64)
        .mapToObj(i -> "'k%d':'%s'".formatted(i, text(i, 500)))
        .collect(Collectors.joining(",", "{", "}"));
  }

  /// A text that no other number and no other version has.
  private String text(int number, int length) {
    String start = "v" + version + "-" + number;
    return start + "x".repeat(length - start.length());
  }

  private static String list(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }

  private static void each(int count, IntConsumer write) {
    try (ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
      IntStream.range(0, count)
          .mapToObj(i -> CompletableFuture.runAsync(() -> write.accept(i), writers))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /// The log's queue of a small server takes only a few large values at a time.
  private String put(String target, String body) {
    var answer = new AtomicReference<Answer>();
    Await.until(
        () -> answer.updateAndGet(_ -> server.put(target, json(body))).reply().status() != 429);
    return require(Objects.requireNonNull(answer.get()));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String require(Answer answer) {
    assertThat(answer.reply().status()).as(answer.reply().body()).isEqualTo(200);
    return answer.reply().body();
  }

  private static String idOf(String response) {
    return LoadedServer.parse(response).get("ID").stringValue();
  }
}
