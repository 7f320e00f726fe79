package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.DirectoryTree;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.StringNode;

/// A secured server with a heap of 256 MB, 100,000 keys below `load/` and 10,000 services on the
/// nodes `load-0` to `load-99`, half of them named `web`. A [Bystander] uses it all the time.
///
/// Threading: confined to one thread.
final class LoadedServer implements AutoCloseable {
  static final boolean LONG = "long".equals(System.getProperty("faults"));

  private static final int KEYS = 100_000;
  private static final int SERVICES = 10_000;
  private static final int NODES = 100;
  private static final int OPERATIONS_PER_TRANSACTION = 64;
  private static final int LOADING_CLIENTS = 16;

  private final Node node;
  private final Path saved;
  private final int keys;
  private Bystander bystander;
  private int policies;

  LoadedServer(Path folder) {
    this(NodeSettings.alone(folder), folder);
  }

  LoadedServer(NodeSettings settings, Path folder) {
    this(settings.secured(true), folder, KEYS, SERVICES);
  }

  /// A server with less data. The settings must enable access control, and may set the heap and the
  /// history.
  LoadedServer(NodeSettings settings, Path folder, int keys, int services) {
    this.keys = keys;
    String heap = "-Xmx" + System.getProperty("faults.heap", "256m");
    node =
        new Node(
            settings
                .with(
                    "kv_history",
                    settings.options().getOrDefault("kv_history", "{ enabled = true }"))
                .with("telemetry", "{ prometheus_retention_time = \"1h\" }")
                .withJavaOptions(settings.javaOptions().isEmpty() ? heap : settings.javaOptions()));
    saved = folder.resolve("saved");
    try {
      node.start().awaitRegistered();
      load(services);
    } catch (RuntimeException | AssertionError e) {
      node.close();
      throw e;
    }
    bystander = new Bystander(httpPort());
  }

  private void load(int services) {
    load(
        NODES,
        i ->
            """
            {"Node":{"Verb":"set","Node":{"Node":"load-%d","Address":"10.0.0.%d"}}}\
            """
                .formatted(i, i));
    load(
        services,
        i ->
            """
            {"Service":{"Verb":"set","Node":"load-%d",
              "Service":{"ID":"s%d","Service":"%s","Port":80,"Tags":["a","b"]}}}\
            """
                .formatted(i % NODES, i, i < services / 2 ? "web" : "service-" + i));
    load(
        keys,
        i -> "{\"KV\":{\"Verb\":\"set\",\"Key\":\"load/" + i + "\",\"Value\":\"eyJhIjoxfQ==\"}}");
  }

  private void load(int count, IntFunction<String> operation) {
    try (ExecutorService clients = Executors.newFixedThreadPool(LOADING_CLIENTS)) {
      IntStream.iterate(0, from -> from < count, from -> from + OPERATIONS_PER_TRANSACTION)
          .mapToObj(from ->
              IntStream.range(from, Math.min(count, from + OPERATIONS_PER_TRANSACTION))
                  .mapToObj(operation)
                  .collect(Collectors.joining(",", "[", "]")))
          .map(body -> CompletableFuture.runAsync(() -> put("/v1/txn", body), clients))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /// The process; its client has the management token.
  Node node() {
    return node;
  }

  int httpPort() {
    return node.settings().ports().http();
  }

  /// Reads with the management token.
  JsonNode get(String path) {
    return json(node.client().get(path).reply());
  }

  /// Writes with the management token.
  JsonNode put(String path, String body) {
    return json(node.client().put(path, body).reply());
  }

  private static JsonNode json(Answer.Reply reply) {
    assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    return parse(reply.body());
  }

  static JsonNode parse(String json) {
    try {
      return new ObjectMapper().readTree(json);
    } catch (JacksonException e) {
      throw new AssertionError("malformed JSON: " + json, e);
    }
  }

  /// Creates a token with these rules and returns its secret.
  String token(String rules) {
    String name = "token-" + policies++;
    put("/v1/acl/policy", "{\"Name\":\"%s\",\"Rules\":%s}".formatted(name, new StringNode(rules)));
    return put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"%s\"}]}".formatted(name))
        .get("SecretID")
        .stringValue();
  }

  /// Whether the process runs and accepts connections.
  boolean isRunning() {
    return node.client().get("/v1/status/leader") instanceof Answer.Reply;
  }

  /// The memory of the state, as the server estimates it.
  long storedBytes() {
    return node.client()
        .get("/v1/agent/metrics?format=prometheus")
        .reply()
        .body()
        .lines()
        .filter(line -> line.matches("consul\\w*_state_store_bytes .*"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  /// As [Bystander#awaitRound].
  void awaitBystander() {
    bystander.awaitRound();
  }

  /// As [Bystander#takeComplaint].
  Optional<String> takeComplaint() {
    return bystander.takeComplaint();
  }

  /// Kills the server, starts it with its data directory, and checks that it has the data.
  void restart() {
    restartAfter(() -> {});
    assertThat(get("/v1/kv/load/?recurse&count").get("Count").intValue()).isEqualTo(keys);
  }

  /// Saves the data directory for [#reset]. Restarts the server.
  void save() {
    restartAfter(() -> DirectoryTree.copy(node.settings().dataDir(), saved));
  }

  /// Starts the server with the saved data directory.
  void reset() {
    restartAfter(() -> {
      DirectoryTree.delete(node.settings().dataDir());
      DirectoryTree.copy(saved, node.settings().dataDir());
    });
  }

  private void restartAfter(Runnable whileStopped) {
    node.kill();
    bystander.close();
    whileStopped.run();
    node.start();
    bystander = new Bystander(httpPort());
  }

  @Override
  public void close() {
    node.close();
    bystander.close();
  }
}
