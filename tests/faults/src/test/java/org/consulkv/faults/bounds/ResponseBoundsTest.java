package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.faults.bounds.PartialReaders.Protocol;
import org.consulkv.faults.bounds.PartialReaders.Stall;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Host;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/// Stalls callers of every operation that can return a large result, while its data changes, and
/// measures the heap that a server and a client agent retain. Both have ACLs and 128 MB.
///
/// In each round the data gets a new version. Then callers ask the server, and the client agent,
/// which relays the request or answers from its cache. They use HTTP/1.1 and HTTP/2, with and
/// without a stream, and stall at the start, in the middle and just before the end. The versions
/// add up to more than the budget. After that, many callers stall on one version, which shows the
/// memory that each has for itself.
///
/// The operations come from the OpenAPI document. A new one fails this test until
/// `large-results.txt` has a request with a large result for it, or says why it has none.
///
/// `-Dfaults.operations=REGEX` selects operations or data sets, and `-Dfaults.callers=REGEX` the
/// kinds of caller that are also tried alone.
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class ResponseBoundsTest {
  private static final long HEAP_BYTES = 128 << 20;
  private static final int ROUNDS = 8;
  private static final int CALLERS_OF_ONE_VERSION = 16;

  /// More would fill the share of output, and be closed for that. A client agent also relays only
  /// 32 long responses at a time.
  private static final int CALLERS_PER_ROUND = 3;

  /// One token gets only a part of those 32.
  private static final int TOKENS = 4;

  /// More than the buffers between an agent and its client take.
  private static final int LARGE_BYTES = 256 << 10;

  /// The shares of output and of replaced rows, and room for the connections and the caches.
  private static final long SERVER_BUDGET_BYTES = HEAP_BYTES / 16 + HEAP_BYTES / 8 + (8 << 20);

  /// The shares of output and of the cache, and the same room.
  private static final long CLIENT_BUDGET_BYTES = HEAP_BYTES / 16 + HEAP_BYTES / 9 + (8 << 20);

  /// Far less than the minute after which an agent closes any stalled response.
  private static final Duration EVICTION = Duration.ofSeconds(15);

  private static final String STREAM = "Accept: application/x-ndjson\r\n";
  private static final List<String> LINES = readLines();
  private static final List<Large> LARGE =
      LINES.stream().filter(line -> !line.contains(" bounded: ")).map(Large::parse).toList();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private @Nullable Deployment running;

  /// A request whose result is large with that data.
  private record Large(String operation, String data, Request request) {
    static Large parse(String line) {
      String[] parts = line.split(" -- ", 2);
      String[] words = parts[0].split(" ", -1);
      return new Large(
          words[0], words[1], new Request(words[2], words[3], parts.length > 1 ? parts[1] : ""));
    }

    /// Whether the request removes the data that it returns.
    boolean consumes() {
      return request.body().contains("delete");
    }

    @Override
    public String toString() {
      return data + ": " + request.method() + " " + request.target() + " " + request.body();
    }
  }

  /// One kind of caller.
  ///
  /// @param length of the body, or of the first result of a stream
  private record Way(Agent agent, Request request, int length, Protocol protocol, Stall stall) {
    boolean open(PartialReaders readers) {
      return readers.stall(agent.socket, request, protocol, stall, length);
    }

    @Override
    public String toString() {
      return "%s, %s%s over %s, until the %s"
          .formatted(
              agent.name(),
              request.headers().isEmpty() ? "" : "a stream of ",
              request.target(),
              protocol,
              stall);
    }

    Way at(Deployment other) {
      Agent same =
          other.agents.stream()
              .filter(it -> it.name().equals(agent.name()))
              .findAny()
              .orElseThrow();
      return new Way(same, request, length, protocol, stall);
    }
  }

  @AfterEach
  void stop() {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  @Test
  void knowsTheSizeOfEveryResult() throws IOException {
    Map<String, JsonNode> operations = deployment("values").operations;

    assertThat(
            operations.keySet().stream()
                .filter(id -> !hasFixedSize(Objects.requireNonNull(operations.get(id))))
                .filter(id -> !isDeclaredBounded(id) && !isLarge(id)))
        .as("operations without a line in large-results.txt")
        .isEmpty();
    assertThat(operations)
        .containsKeys(LARGE.stream().map(Large::operation).toArray(String[]::new));
  }

  private static boolean hasFixedSize(JsonNode operation) {
    JsonNode content = operation.at("/responses/200/content");
    JsonNode schema = content.at("/application~1json/schema");
    return content.isEmpty()
        || schema.path("type").stringValue("").equals("boolean")
        || schema.path("$ref").asString().endsWith("/Created");
  }

  private static boolean isDeclaredBounded(String id) {
    return LINES.stream()
        .map(line -> line.split(" bounded: ", 2))
        .anyMatch(parts -> parts.length > 1 && id.matches(parts[0]));
  }

  private static boolean isLarge(String id) {
    return LARGE.stream().anyMatch(large -> large.operation.equals(id));
  }

  @TestFactory
  Stream<DynamicTest> retainsNoMoreThanTheBudgetForStalledCallers() {
    String only = System.getProperty("faults.operations", ".*");
    List<Large> selected =
        LARGE.stream().filter(it -> it.operation.matches(only) || it.data.matches(only)).toList();
    return TimeSlice.ofThisRun()
        .sample(selected)
        .map(large ->
            DynamicTest.dynamicTest(large.toString(), () -> deployment(large.data).attack(large)));
  }

  /// Each round has only this caller. So its version of the data is all that can exceed the budget,
  /// and no other caller makes the agent close it.
  @TestFactory
  Stream<DynamicTest> retainsNoVersionForOneKindOfCaller() throws IOException {
    Large large = LARGE.getFirst();
    String only = System.getProperty("faults.callers", ".*");
    List<Way> all =
        deployment(large.data).waysOf(large).stream()
            .filter(way -> way.toString().matches(only))
            .toList();
    return TimeSlice.ofThisRun()
        .sample(IntStream.range(0, all.size()).boxed().toList())
        .map(i ->
            DynamicTest.dynamicTest(
                all.get(i).toString(),
                () -> {
                  Deployment deployment = deployment(large.data); // a failure replaces the agents
                  deployment.attackAlone(large, all.get(i).at(deployment));
                }));
  }

  /// A waiting request holds a position, and no copy of what it has seen.
  @Test
  void retainsNoInstanceForCallersThatWaitForItsChange() throws IOException {
    Deployment deployment = deployment("agentless");
    Agent client = deployment.agents.getLast();
    String target = "/v1/agent/service/i1?agentless";
    String hash =
        LoadedServer.parse(client.node.client().get(target).reply().body())
            .get("ContentHash")
            .stringValue();
    client.beforeBytes = client.heap.bytes();

    try (var waiters = new StalledClients(deployment.tokens.getFirst())) {
      for (int i = 0; i < 100; i++) {
        waiters.http2(
            client.node, Collections.nCopies(10, new Request("GET", target + "&hash=" + hash, "")));
        var _ = client.node.client().get(target).reply(); // follows them to the server and back
      }
      client.awaitBudget(() -> {});
    }
  }

  private Deployment deployment(String data) throws IOException {
    if (running == null || !running.name.equals(data) || !running.isIntact) {
      stop();
      running = new Deployment(data, Files.createTempDirectory(folder, ""));
      running.load();
    }
    return running;
  }

  private static final class Agent {
    final Node node;
    final Path socket;
    final LiveHeap heap;
    final long budgetBytes;
    long beforeBytes;

    Agent(Node node, long budgetBytes) {
      this.node = node;
      this.budgetBytes = budgetBytes;
      socket = socketOf(node.settings());
      heap = new LiveHeap(node);
    }

    static Path socketOf(NodeSettings settings) {
      return settings.log().resolveSibling(settings.name() + ".sock");
    }

    static NodeSettings configured(NodeSettings settings) {
      return settings
          .withAccessControl()
          .with("addresses", "{ http = \"127.0.0.1 unix://" + socketOf(settings) + "\" }")
          .withJavaOptions("-Xmx" + HEAP_BYTES + " " + LiveHeap.JAVA_OPTION);
    }

    String name() {
      return node.settings().name();
    }

    void assertRunning() {
      assertThat(node.isRunning()).as(() -> name() + " runs" + node.tail()).isTrue();
    }

    /// @param nextCaller needs memory, because an agent closes stalled responses only for that
    void awaitBudget(Runnable nextCaller) {
      var retainedBytes = new AtomicLong();
      Await.until(
          EVICTION,
          () -> {
            assertRunning();
            nextCaller.run();
            retainedBytes.set(heap.bytes() - beforeBytes);
            return retainedBytes.get() <= budgetBytes;
          },
          () ->
              "%s retains at most %d MB, not %d"
                  .formatted(name(), budgetBytes >> 20, retainedBytes.get() >> 20));

      assertThat(node.log()).doesNotContainPattern("OutOf\\w*Memory|out of memory");
    }
  }

  /// A server and a client agent with one data set.
  private static final class Deployment implements AutoCloseable {
    final String name;
    final LoadedServer server;
    final Node client;
    final LargeData data;
    final List<Agent> agents = new ArrayList<>();
    final Map<String, JsonNode> operations = new HashMap<>();
    final List<String> tokens = new ArrayList<>();
    boolean isIntact;

    Deployment(String name, Path folder) {
      this.name = name;
      NodeSettings settings =
          Agent.configured(NodeSettings.alone(folder))
              .with("health_thresholds", "{ services { \"v*\" = \"50%\" } }")
              .with("activity", "{ max_bytes = 3000000 }")
              .with("kv_history", "{ enabled = " + name.equals("history") + " max_versions = 6 }");
      server = new LoadedServer(settings, folder, 10, 200);
      List<String> join = List.of("127.0.0.1:" + settings.ports().serfLan());
      client =
          new Node(
              Agent.configured(
                  NodeSettings.client("c1", Host.LOOPBACK, folder, join).on(Ports.free())));
      data = new LargeData(name, server.node().client(), client.client());
    }

    void load() {
      client.start().awaitRegistered();
      agents.add(new Agent(server.node(), SERVER_BUDGET_BYTES));
      agents.add(new Agent(client, CLIENT_BUDGET_BYTES));
      for (int i = 0; i < TOKENS; i++) {
        tokens.add(
            server
                .put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"global-management\"}]}")
                .get("SecretID")
                .stringValue());
      }
      JsonNode document = server.get("/v1/agent/openapi.json");
      document
          .get("paths")
          .forEach(
              path -> path.forEach(it -> operations.put(it.get("operationId").stringValue(), it)));
      List<Example> examples = Examples.of(server, document);
      data.write();
      data.write();
      assertThat(examples.stream().filter(this::exceedsItsBound).map(Example::name))
          .as("operations that are declared as bounded, with a large result for " + name)
          .isEmpty();
      isIntact = true;
    }

    private boolean exceedsItsBound(Example example) {
      return example.method().equals("GET")
          && !isLarge(example.name())
          && !example.name().matches("readOpenApi|recordFlight|stream.*")
          && client.client().get(example.request().target()).reply().body().length() > LARGE_BYTES;
    }

    void attack(Large large) {

      isIntact = false;

      Map<Agent, List<Way>> ways = new LinkedHashMap<>();
      for (Agent agent : name.equals("local") ? List.of(agents.getLast()) : agents.reversed()) {
        ways.put(agent, waysOf(large, agent));
      }
      agents.forEach(agent -> agent.beforeBytes = agent.heap.bytes());
      stallOnManyVersions(large, ways.values());
      if (!large.consumes()) {
        ways.values().stream()
            .flatMap(List::stream)
            .filter(way ->
                way.request.headers().isEmpty()
                    && way.protocol == Protocol.HTTP_2
                    && way.stall == Stall.START)
            .forEach(way -> stallOnOneVersion(large, way));
      }

      isIntact = true;
    }

    void attackAlone(Large large, Way way) {
      isIntact = false;
      way.agent.beforeBytes = way.agent.heap.bytes();
      stallOnManyVersions(large, List.of(List.of(way)));
      agents.forEach(Agent::assertRunning);
      isIntact = true;
    }

    private void stallOnManyVersions(Large large, Collection<List<Way>> ways) {
      try (var readers = new PartialReaders(tokens)) {
        for (int round = 0; round < ROUNDS; round++) {
          data.write();
          for (List<Way> ofAgent : ways) {
            int count = large.consumes() ? 1 : Math.min(CALLERS_PER_ROUND, ofAgent.size());
            for (int i = round * count; i < (round + 1) * count; i++) {
              admit(large, ofAgent.get(i % ofAgent.size()), readers);
            }
          }
        }
        data.write();
        ways.forEach(ofAgent -> awaitBudget(ofAgent.getFirst()));
      }
    }

    /// A change would close these callers, and so hide what each of them has built for itself.
    private void stallOnOneVersion(Large large, Way way) {
      try (var readers = new PartialReaders(tokens)) {
        for (int i = 0; i < CALLERS_OF_ONE_VERSION; i++) {
          admit(large, way, readers);
        }
        awaitBudget(way);
      }
    }

    private static void awaitBudget(Way way) {
      way.agent.awaitBudget(() -> lengthOf(way.agent, way.request));
    }

    /// A caller may be refused until the earlier ones have stalled for long enough.
    private void admit(Large large, Way way, PartialReaders readers) {
      Await.until(
          EVICTION,
          () -> {
            agents.forEach(Agent::assertRunning);
            if (large.consumes()) {
              data.write();
            }
            return way.open(readers);
          },
          () -> "a response for " + way + ": " + readers.refusal());
    }

    List<Way> waysOf(Large large) {
      return agents.stream().flatMap(agent -> waysOf(large, agent).stream()).toList();
    }

    private List<Way> waysOf(Large large, Agent agent) {
      List<Way> ways = new ArrayList<>();
      for (Request request : variantsOf(large, agent)) {
        var length = new AtomicInteger();
        Await.until(
            EVICTION,
            () -> {
              if (large.consumes()) {
                data.write();
              }
              length.set(lengthOf(agent, request));
              return length.get() > LARGE_BYTES;
            },
            () -> request + " has a large result, not " + length + " bytes");
        for (Protocol protocol : Protocol.values()) {
          for (Stall stall : Stall.values()) {
            ways.add(new Way(agent, request, length.get(), protocol, stall));
          }
        }
      }
      return ways;
    }

    private List<Request> variantsOf(Large large, Agent agent) {
      Request plain = large.request;
      List<String> parameters =
          Objects.requireNonNull(operations.get(large.operation))
              .get("parameters")
              .findValuesAsString("name");
      List<Request> variants = new ArrayList<>();
      if (!plain.target().endsWith("?changes")) {
        variants.add(plain);
        if (parameters.contains("cached") && agent.node.equals(client)) {
          String target = plain.target() + (plain.target().contains("?") ? "&" : "?") + "cached";
          variants.add(new Request("GET", target, ""));
        }
      }
      if (parameters.contains("wait")) {
        variants.add(new Request("GET", plain.target(), STREAM, ""));
      }
      return variants;
    }

    /// Returns 0 if the request is refused.
    private static int lengthOf(Agent agent, Request request) {
      if (request.headers().isEmpty()) {
        Answer answer =
            request.body().isEmpty()
                ? agent.node.client().get(request.target())
                : agent.node.client().put(request.target(), request.body());
        return answer instanceof Answer.Reply reply && reply.status() == 200
            ? reply.body().length()
            : 0;
      }
      String target = request.target() + (request.target().contains("?") ? "&" : "?") + "wait=1s";
      try (var events =
          new BufferedReader(new InputStreamReader(agent.node.client().stream(target), UTF_8))) {
        int length = 0;
        for (String line = events.readLine(); line != null; line = events.readLine()) {
          length += line.length();
          if (line.matches("(?s)\\{\"Type\":\"(result|sync|heartbeat)\".*")) {
            return length;
          }
        }
        return 0;
      } catch (IOException refused) {
        return 0;
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
    }

    @Override
    public void close() {
      agents.forEach(agent -> agent.heap.close());
      client.close();
      server.close();
    }
  }

  private static List<String> readLines() {
    try (InputStream in =
        Objects.requireNonNull(ResponseBoundsTest.class.getResourceAsStream("large-results.txt"))) {
      return new String(in.readAllBytes(), UTF_8)
          .replace("\n  ", "")
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
