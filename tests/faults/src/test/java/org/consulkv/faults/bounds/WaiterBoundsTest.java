package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.consul.GrpcWire;
import org.consulkv.faults.consul.RecordedCall;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.Host;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.calls.Message;
import org.consulkv.testkit.calls.OperationExample;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Combines slow readers, many waiters and a changing state, on a server and a client agent with
/// 256 MB each. The versions of the data add up to more than that, and so do the responses to one
/// change. An agent therefore ends if its waiters keep versions, or if it does not count output.
///
/// The routes come from the OpenAPI document, our calls from the server's log, and Consul's calls
/// from the recording. A new route is covered automatically; a new call fails this test until
/// [OperationExample] or [#waitingCall] knows it.
///
/// The agents use access control but no TLS, unless `-Dfaults.secure=true` is set.
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class WaiterBoundsTest {
  /// Enough to exceed the heap.
  private static final int MIN_VERSIONS = 60;

  /// A version takes up to 200 connections, and some machines allow a process only 20,000 files.
  private static final int VERSIONS = LoadedServer.LONG ? 90 : MIN_VERSIONS;

  private static final int WAITERS = 400;

  /// The short form opens a waiter for so many versions only once, if the response is short.
  private static final int SHORT_STRIDE = LoadedServer.LONG ? 1 : 12;

  /// Each beginning of this name is another prefix with the same keys.
  private static final String NAME = "load/" + "n".repeat(WAITERS);

  /// Together just small enough for a view, and more than the buffers of a socket take.
  private static final int VALUES = 10;

  private static final int VALUE_BYTES = 480_000;
  private static final int LONG_RESPONSE_BYTES = 64 << 10;

  private static final long FUTURE_INDEX = 999_999_999;
  private static final String STREAM = "Accept: application/x-ndjson\r\n";
  private static final String LIMITS =
      "{ http_max_conns_per_client = 15000 rpc_max_conns_per_client = 5000 }";

  /// The methods other than remote operations that have short, immediate responses, and those that
  /// only servers call.
  private static final String OTHER_METHODS =
      "auto-encrypt.sign|keyring|load.callers|vitals.examine|write.position"
          + "|(cluster|consul|raft|takeover)[.].*";

  private LoadedServer server;
  private Node client;
  private String token;
  private List<String> methods;
  private List<Example> routes;
  private List<Example> longRoutes;
  private int version;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
    methods = CallBoundsTest.methodsOfAServer(folder);
    Path own = Files.createDirectory(folder.resolve("loaded"));
    NodeSettings settings = withAcl(NodeSettings.alone(own).servingConsulAgents());
    server = new LoadedServer(settings, own, 10, 200);
    List<String> join = List.of("127.0.0.1:" + settings.ports().serfLan());
    client =
        new Node(
            withAcl(NodeSettings.client("c1", Host.LOOPBACK, own, join))
                .on(Ports.free())
                .withJavaOptions("-Xmx256m"));
    client.start();
    token =
        server
            .put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"global-management\"}]}")
            .get("SecretID")
            .stringValue();
    routes =
        Examples.of(server, server.get("/v1/agent/openapi.json")).stream()
            .filter(example -> accepts(example, "wait"))
            .map(example -> example.with("wait", "10m"))
            .toList();
    change(VALUES);
    longRoutes = routes.stream().filter(this::hasLongResponse).toList();
    assertThat(longRoutes).extracting(Example::name).contains("readKey");
  }

  private static NodeSettings withAcl(NodeSettings settings) {
    return settings.withAccessControl().with("limits", LIMITS);
  }

  private static boolean accepts(Example example, String parameter) {
    return example.method().equals("GET")
        && example.operation().get("parameters").findValuesAsString("name").contains(parameter);
  }

  private boolean hasLongResponse(Example example) {
    return server.node().client().get(example.request().target()) instanceof Answer.Reply reply
        && reply.body().length() > LONG_RESPONSE_BYTES;
  }

  @AfterAll
  void stop() {
    client.close();
    server.close();
  }

  @Test
  void survivesWaitersThatHaveEachSeenAnotherVersion() {
    withstand(clients -> {
      for (int round : TimeSlice.ofThisRun().repetitions(MIN_VERSIONS, VERSIONS)) {
        change(VALUES);
        for (Example route : round % SHORT_STRIDE == 0 ? routes : longRoutes) {
          for (String mode : List.of("", accepts(route, "cached") ? "&cached" : "&stale")) {
            Request request = route.request("index=" + FUTURE_INDEX + mode, "");
            agents().forEach(agent -> clients.http1(agent, request));
          }
        }
        openCalls(clients, 1, FUTURE_INDEX);
        awaitVersion();
      }
    });
  }

  @TestFactory
  Stream<DynamicTest> survivesSlowReadersThatEachGetAnotherVersion() {
    return TimeSlice.ofThisRun()
        .sample(List.of("", STREAM))
        .map(header ->
            DynamicTest.dynamicTest(
                header.isEmpty() ? "responses" : "streams",
                () -> withstand(clients -> readSlowly(clients, header))));
  }

  private void readSlowly(StalledClients clients, String header) {
    for (int round : TimeSlice.ofThisRun().repetitions(MIN_VERSIONS, VERSIONS)) {
      change(VALUES);
      for (Example route : round % SHORT_STRIDE == 0 ? routes : longRoutes) {
        // Only the values exceed the buffers of a socket, so the short form prefers them.
        if (round % SHORT_STRIDE == 0 || route.name().equals("readKey")) {
          agents().forEach(agent -> clients.http1(agent, route.request("index=1", header)));
        }
      }
      if (round % SHORT_STRIDE == 0) {
        openCalls(clients, 1, 0);
      }
      awaitVersion();
    }
  }

  /// A response takes another way if it is built in one piece, shared or streamed.
  @TestFactory
  Stream<DynamicTest> survivesOneChangeThatWakesManyDifferentQueries() {
    List<DynamicTest> tests =
        (LoadedServer.LONG ? Stream.of(1, 3, VALUES) : Stream.of(1, VALUES))
            .flatMap(values ->
                Stream.of("server", "client", "calls")
                    .map(way ->
                        DynamicTest.dynamicTest(
                            way + ", " + values + " values",
                            () -> withstand(clients -> wake(clients, way, values)))))
            .filter(
                test -> test.getDisplayName().matches(System.getProperty("faults.attacks", ".*")))
            .toList();
    return TimeSlice.ofThisRun().sample(tests);
  }

  private void wake(StalledClients clients, String way, int values) {
    server.node().client().delete("/v1/kv/" + NAME + "?recurse").reply();
    server.put("/v1/kv/" + NAME, "");
    long index = server.get("/v1/kv/" + NAME).get(0).get("ModifyIndex").longValue();
    if (way.equals("calls")) {
      openCalls(clients, WAITERS, index);
    } else {
      Node agent = way.equals("server") ? server.node() : client;
      for (Example route : longRoutes) {
        int count = LoadedServer.LONG || route.name().equals("readKey") ? WAITERS : WAITERS / 40;
        List<Request> requests =
            IntStream.range(0, count)
                .mapToObj(i -> variant(route, i).request("index=" + index, ""))
                .toList();
        clients.http2(agent, requests);
        requests.forEach(request -> clients.http1(agent, request));
      }
    }
    awaitVersion();
    change(values);
    awaitVersion();
    if (way.equals("calls")) {
      openCalls(clients, WAITERS, 0);
      awaitVersion();
    }
  }

  /// Returns one of many queries that have the same result, but cannot share it.
  private static Example variant(Example route, int number) {
    if (route.values().containsKey("recurse")) {
      return route.with("key", prefix(number));
    }
    return accepts(route, "node-meta") || !accepts(route, "filter")
        ? route.with("near", "load-" + number)
        : route;
  }

  private static String prefix(int number) {
    return NAME.substring(0, NAME.length() - number);
  }

  /// Makes each call that can wait, in our protocol and in Consul's.
  ///
  /// @param index the one that the caller claims to have seen
  private void openCalls(StalledClients clients, int count, long index) {
    Node node = server.node();
    for (String method : methods) {
      int calls = method.equals(CallConnection.STREAM) ? 1 : count;
      waitingCall(method, index).ifPresent(call -> clients.calls(node, method, calls, call));
    }
    List<RecordedCall> blocking =
        RecordedCall.ALL.stream()
            .filter(call -> call.body().has("MinQueryIndex"))
            .collect(Collectors.toMap(RecordedCall::method, call -> call, (first, _) -> first))
            .values()
            .stream()
            .toList();
    int each = LoadedServer.LONG ? count : Math.ceilDiv(count, 10);
    clients.consul(
        node,
        ConsulWire.YAMUX,
        ConsulWire.joined(
            each * blocking.size(),
            i -> {
              RecordedCall call = blocking.get(i / each);
              JsonNode body = consulRequest(call, i % each, index);
              return ConsulWire.stream(i, 0, ConsulWire.call(call.method(), body));
            }));
    clients.consul(
        node,
        ConsulWire.GRPC,
        GrpcWire.PREFACE.concat(
            ConsulWire.joined(count, i -> GrpcWire.subscribe(i, GrpcWire.request("web", token)))));
  }

  private JsonNode consulRequest(RecordedCall call, int number, long index) {
    var body = (ObjectNode) call.withToken(token);
    body.put("MinQueryIndex", index).put("MaxQueryTime", TimeUnit.MINUTES.toNanos(10));
    if (body.has("Key")) {
      body.put("Key", prefix(number));
    }
    if (body.has("ServiceName")) {
      body.put("ServiceName", "web");
    }
    return body.has("Node") ? body.put("Node", "load-1") : body;
  }

  /// Returns the requests of a method by their number; empty if it neither waits for a change nor
  /// returns data of the state.
  private Optional<IntFunction<Message>> waitingCall(String method, long index) {
    return switch (method) {
      case "api", "api.attempt", "api.stream" ->
          Optional.of(i -> {
            String target =
                "/v1/kv/%s?recurse&index=%d&token=%s".formatted(prefix(i), index, token);
            return Message.of(1, "GET", 2, target, 6, Message.of(3, Message.of()));
          });
      default -> {
        IntFunction<Optional<OperationExample>> example =
            i ->
                OperationExample.of(
                    method,
                    new OperationExample.Subjects(token, "load-1", "s1", prefix(i), Bytes.EMPTY));
        if (example.apply(0).isEmpty()) {
          assertThat(method).as("add the method to OperationExample").matches(OTHER_METHODS);
        }
        yield example
            .apply(0)
            .filter(OperationExample::readsState)
            .map(_ -> i -> example.apply(i).orElseThrow().blocking(token, index));
      }
    };
  }

  /// Replaces so many large values, and the large instances of `web` on `load-1`.
  private void change(int values) {
    version++;
    String value = Integer.toString(version % 10).repeat(VALUE_BYTES);
    for (int i = 0; i < values; i++) {
      server.put("/v1/kv/" + NAME + i, value);
    }
    String meta =
        IntStream.range(0, 60)
            .mapToObj(i -> "\"k%d\":\"%s\"".formatted(i, value.substring(0, 500)))
            .collect(Collectors.joining(","));
    server.put(
        "/v1/txn",
        IntStream.range(0, 12)
            .mapToObj(i ->
                """
                {"Service":{"Verb":"set","Node":"load-1",
                  "Service":{"ID":"large%d","Service":"web","Meta":{%s}}}}\
                """
                    .formatted(i, meta))
            .collect(Collectors.joining(",", "[", "]")));
  }

  /// Waits until both agents answer a blocking query, which follows the requests before it.
  private void awaitVersion() {
    String marker = Integer.toString(version);
    server.put("/v1/kv/version", marker);
    var read = new Request("GET", "/v1/kv/version?raw&index=1", "");
    for (Node agent : agents()) {
      Await.until(() -> {
        assertRunning();
        return read.send(agent.settings().ports().http(), Credentials.TOKEN).text().equals(marker);
      });
    }
  }

  private List<Node> agents() {
    return List.of(server.node(), client);
  }

  private void withstand(Consumer<StalledClients> attack) {
    if (!server.node().isRunning()) {
      server.restart();
    }
    if (!client.isRunning()) {
      client.start();
    }
    awaitVersion();

    List<Integer> logged = agents().stream().map(agent -> agent.log().length()).toList();
    try (var clients = new StalledClients(token);
        var near = new Bystander(server.httpPort());
        var other = new Bystander(client.settings().ports().http())) {
      try {
        attack.accept(clients);
      } finally {
        assertRunning();
      }
      assertThat(near.takeComplaint()).as(() -> "on the server" + server.node().tail()).isEmpty();
      assertThat(other.takeComplaint()).as(() -> "on the client agent" + client.tail()).isEmpty();
    }
    for (int i = 0; i < logged.size(); i++) {
      Node agent = agents().get(i);
      // A server that is short of memory disconnects an agent that has paused for a second.
      assertThat(agent.log().substring(logged.get(i)).lines())
          .filteredOn(line -> !line.matches(".*(No known Consul servers|no server answered).*"))
          .noneMatch(line -> line.matches(".*(\\[ERROR]|OutOf\\w*Memory|out of memory).*"));
    }
    var all = new Request("GET", "/v1/kv/" + NAME + "?recurse&index=1", "");
    for (Node agent : agents()) {
      Await.until(() -> all.send(agent.settings().ports().http(), token).isSuccess());
    }
  }

  private void assertRunning() {
    for (Node agent : agents()) {
      assertThat(agent.isRunning())
          .as(() -> agent.settings().name() + " runs" + agent.tail())
          .isTrue();
    }
  }
}
