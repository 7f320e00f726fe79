package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consulkv.faults.bounds.Attacks.Attack;
import org.consulkv.faults.bounds.Request.Response;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/// Sends the largest, deepest and most repetitive input to every operation of the HTTP API, without
/// a token and with the weakest one that is sufficient.
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 3, unit = TimeUnit.HOURS)
@FaultTier
class RouteBoundsTest {
  /// The rules of the tokens that are tried, in this order.
  private static final List<String> GRANTS =
      List.of(
          "key_prefix:read node_prefix:read service_prefix:read session_prefix:read"
              + " query_prefix:read event_prefix:read",
          "key_prefix:write",
          "service_prefix:write",
          "node_prefix:write",
          "session_prefix:write",
          "event_prefix:write",
          "query_prefix:write",
          "agent_prefix:read",
          "agent_prefix:write",
          "operator:read",
          "operator:write",
          "keyring:read",
          "keyring:write",
          "acl:read",
          "acl:write",
          "node_prefix:write service_prefix:write",
          "operator:write service_prefix:write",
          "operator:write key_prefix:write",
          "key_prefix:write node_prefix:write service_prefix:read",
          "agent_prefix:read operator:read node_prefix:read service_prefix:read");

  private static final List<String> SELECTORS =
      List.of("Key", "Node", "Node.Node", "Service", "Service.Service", "Name", "SourceName");

  /// The share of the attacks that is sent, of those on the example's own parts and of the others.
  private static final double CENTRAL_SHARE = share("faults.central", 0.01);

  private static final double OTHER_SHARE = share("faults.other", 0.002);

  /// The share of the examples whose first attack is also sent over many connections at once.
  private static final double CONCURRENT_SHARE = share("faults.concurrent", 0.05);

  private static final int OPERATIONS_PER_SLICE = 10;
  private static final int ANONYMOUS_BYTES = 60_000;
  private static final int SMALLEST_BYTES = 1000;
  private static final int CONCURRENT_REQUESTS = 16;

  /// When the state has grown by this, the server restarts and is reset, so that it accepts writes.
  private static final long GROWTH_BYTES = 48L << 20;

  private final List<String> tokens = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private LoadedServer server;
  private JsonNode document;
  private List<Example> examples;
  private long savedBytes;

  private static double share(String property, double shortForm) {
    return Double.parseDouble(
        System.getProperty(property, LoadedServer.LONG ? "1" : "" + shortForm));
  }

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
    server = new LoadedServer(folder);
    for (String grants : GRANTS) {
      tokens.add(
          server.token(
              grants
                  .replaceAll(
                      "service_prefix:write",
                      "service_prefix \"\" {policy=\"write\" intentions=\"write\"}")
                  .replaceAll("_prefix:(\\w+)", "_prefix \"\" {policy=\"$1\"}")
                  .replaceAll(":(\\w+)", "=\"$1\"")));
    }
    document = server.get("/v1/agent/openapi.json");
    examples = Examples.of(server, document);
    server.save();
    savedBytes = server.storedBytes();
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @Test
  @Order(1)
  void survivesATransactionThatReadsAllKeysManyTimes() {
    String reads = "{\"KV\":{\"Verb\":\"get-tree\",\"Key\":\"load/\"}},".repeat(63);
    String mine = server.token("key \"mine\" { policy = \"write\" }");
    for (String verb : List.of("get", "set")) {
      String last = "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"mine\"}}";
      var request = new Request("PUT", "/v1/txn", "[" + reads + last + "]");
      for (String token : List.of("", mine, tokens.get(1))) {
        assertThat(request.send(server.httpPort(), token).status()).isPositive();
        assertThat(server.takeComplaint()).isEmpty();
      }
    }
  }

  @Test
  @Order(1)
  void survivesBodiesThatExpandWhenTheyAreParsed() {
    String name = "a".repeat(49_000);
    for (int count : List.of(600, 4_000, 32_000, 2_700_000)) {
      String checks = "{\"Checks\":[" + "{},".repeat(count) + "{}]}";
      String rules = "{\"policy\":\"read\"},".repeat(Math.min(count, 150_000)) + "{}";
      for (String token : List.of("", Credentials.TOKEN)) {
        for (Request request :
            List.of(
                new Request("PUT", "/v1/catalog/register", checks),
                new Request(
                    "POST",
                    "/v1/acl/rules/translate",
                    "{\"key\":{\"" + name + "\":[" + rules + "]}}"))) {
          assertThat(request.send(server.httpPort(), token).status()).isGreaterThanOrEqualTo(400);
          assertThat(server.takeComplaint()).isEmpty();
        }
      }
    }
  }

  @TestFactory
  @Order(2)
  Stream<DynamicTest> answersOtherClientsDuringAnyRequest() {
    String only = System.getProperty("faults.operations", ".*");
    List<Example> selected =
        examples.stream().filter(example -> example.name().matches(only)).toList();
    return Stream.concat(
        TimeSlice.ofThisRun().sample(selected).map(this::testOf),
        Stream.of(DynamicTest.dynamicTest("starts again with what it stored", server::restart)));
  }

  private DynamicTest testOf(Example example) {
    return DynamicTest.dynamicTest(
        example.name(),
        () -> {
          problems.clear();
          attack(example, TimeSlice.ofThisRun().startPart(OPERATIONS_PER_SLICE));
          assertThat(problems).as(example.name()).isEmpty();
        });
  }

  private void attack(Example example, BooleanSupplier hasTime) {
    String token = example.marks().contains("!stops") ? "" : weakestToken(example);
    var random =
        new Random(
            Long.getLong("faults.seed", 1) * 31
                + example.body().hashCode()
                + example.name().hashCode());
    List<Attack> attacks = new ArrayList<>(Attacks.on(example, document, selector(example, token)));
    Collections.shuffle(attacks, random);
    Attack first =
        attacks.stream().filter(Attack::isCentral).findFirst().orElse(attacks.getFirst());
    send(example, first, first.largest() + 8192, token);
    send(example, first, first.largest(), "");
    for (Attack attack : attacks) {
      if (attack.equals(first)) {
        Optional<Request> accepted = sendInAllSizes(example, attack, token);
        if (random.nextDouble() < CONCURRENT_SHARE) {
          accepted.ifPresent(request -> sendConcurrently(example, request, token));
        }
      } else if (random.nextDouble() < (attack.isCentral() ? CENTRAL_SHARE : OTHER_SHARE)
          && hasTime.getAsBoolean()) {
        var _ = sendInAllSizes(example, attack, token);
      }
    }
  }

  /// Returns the largest request that was accepted.
  private Optional<Request> sendInAllSizes(Example example, Attack attack, String token) {
    send(example, attack, ANONYMOUS_BYTES, "");
    return largestAccepted(example, attack, token);
  }

  private String weakestToken(Example example) {
    List<Response> responses = new ArrayList<>();
    for (String token : tokens) {
      Response response = send(example, example.request(), token);
      if (example.expects(response)
          && (response.status() == 403 || !response.text().contains("Permission denied"))) {
        return token;
      }
      responses.add(response);
    }
    throw new AssertionError(
        example.name()
            + " needs a valid request in examples.txt: "
            + responses.stream().distinct().toList());
  }

  private String selector(Example example, String token) {
    if (!example.operation().get("parameters").findValuesAsString("name").contains("filter")) {
      return "";
    }
    return SELECTORS.stream()
        .filter(field ->
            send(example, example.with("filter", field + "!=x").request(), token).isSuccess())
        .findFirst()
        .orElse("Key");
  }

  /// Reduces the size until the request is accepted, so that it is also sent beyond each limit.
  private Optional<Request> largestAccepted(Example example, Attack attack, String token) {
    for (int size = attack.largest(); size > SMALLEST_BYTES; size /= LoadedServer.LONG ? 2 : 4) {
      int known = problems.size();
      Response response = send(example, attack, size, token);
      if (problems.size() > known) {
        break;
      }
      if (response.isSuccess() || response.status() == 404) {
        return Optional.of(attack.ofSize().apply(size));
      }
    }
    return Optional.empty();
  }

  private Response send(Example example, Attack attack, int size, String token) {
    Request request = attack.ofSize().apply(size);
    Response response = send(example, request, token);
    String what =
        example.name()
            + ": "
            + attack.name()
            + ", "
            + size
            + " bytes"
            + (token.isEmpty() ? ", no token" : "");
    // The server closes a connection with too many lines in its head.
    if ((response.status() == 0 && !attack.name().equals("folded field"))
        || response.text().contains("internal error")) {
      problems.add(what + ": " + response);
    }
    server.takeComplaint().ifPresent(complaint -> problems.add(what + ": " + complaint));
    recover(what, !example.method().equals("GET") && response.isSuccess());
    return response;
  }

  private Response send(Example example, Request request, String token) {
    return request.send(server.httpPort(), token, example.marks().contains("!endless"));
  }

  /// The server may refuse these requests, and their times add up, but it must survive them.
  private void sendConcurrently(Example example, Request request, String token) {
    Stream.generate(() ->
            CompletableFuture.runAsync(
                () -> send(example, request, token), Thread::startVirtualThread))
        .limit(CONCURRENT_REQUESTS)
        .toList()
        .forEach(CompletableFuture::join);
    var _ = server.takeComplaint();
    recover("concurrent requests", true);
  }

  private void recover(String what, boolean mayHaveGrown) {
    if (!server.isRunning()) {
      problems.add(what + ": the server ended" + server.node().tail());
      server.reset();
    } else if (mayHaveGrown && server.storedBytes() > savedBytes + GROWTH_BYTES) {
      try {
        server.restart();
      } finally {
        server.reset();
      }
    }
  }
}
