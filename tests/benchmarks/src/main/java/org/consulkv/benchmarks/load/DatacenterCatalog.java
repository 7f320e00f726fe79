package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The instances of the [Datacenter] workload. Each changes at most once, so a watcher's view can
/// be checked at any time, and a write can be repeated.
///
/// The *state* of an instance is what a watcher of passing instances sees: its port, or [#ABSENT].
record DatacenterCatalog(LargeCatalog layout) {
  static final int ABSENT = 0;

  private static final int PORT = 8080;

  /// With their checks, they make the 128 operations that a transaction may have.
  private static final int PER_TRANSACTION = 64;

  private static final int LOADERS = 4;

  /// A service, whose instances have the numbers `first` to `first + size - 1`.
  record Service(String name, int first, int size) {}

  /// Returns this share of 10,000 nodes with 172,000 instances in 3,000 services.
  static DatacenterCatalog of(int percent) {
    return new DatacenterCatalog(
        new LargeCatalog(1720 * percent, 100 * percent, 20 * percent, 30 * percent - 1));
  }

  int instances() {
    return layout.instances();
  }

  Service serviceOf(int instance) {
    int small = layout.smallServiceOf(instance);
    int first = small < 0 ? 0 : layout.firstInstanceOf(small);
    return new Service(
        layout.serviceOf(instance), first, layout.firstInstanceOf(small + 1) - first);
  }

  /// One instance in twenty is critical at first.
  static int initialState(int instance) {
    return instance % 20 == 0 ? ABSENT : PORT;
  }

  /// A critical instance recovers. Half of the others fail, and half get another port.
  static int changedState(int instance) {
    if (initialState(instance) == ABSENT) {
      return PORT;
    }
    return instance % 2 == 0 ? ABSENT : PORT + 1;
  }

  /// Registers all nodes, and then all instances in their initial state.
  void register(ServerProcess server) throws IOException {
    sendAll(server, layout.nodes(), this::nodeOperations);
    sendAll(server, instances(), this::instanceOperations);
  }

  /// Returns the request that gives an instance its changed state.
  ByteBuffer change(int instance) {
    int state = changedState(instance);
    return Requests.putOnce(
        "/v1/catalog/register",
        ("{\"Node\":\"" + nodeOf(instance) + "\",\"SkipNodeUpdate\":true,")
            + ("\"Service\":" + service(instance, state) + ",")
            + ("\"Check\":" + check(instance, state) + "}"));
  }

  private static void sendAll(ServerProcess server, int count, IntFunction<String> operations)
      throws IOException {
    var next = new AtomicInteger();
    Threads.runAll(
        LOADERS,
        () -> {
          try (var client = new RetryingClient(server)) {
            for (int first; (first = next.getAndAdd(PER_TRANSACTION)) < count; ) {
              String body =
                  IntStream.range(first, Math.min(count, first + PER_TRANSACTION))
                      .mapToObj(operations)
                      .collect(Collectors.joining(",", "[", "]"));
              client.sendUntilOk(Requests.putOnce("/v1/txn", body));
            }
          }
        });
  }

  private String nodeOperations(int node) {
    String name = "\"Node\":\"" + nodeOf(node) + "\"";
    String address = "\"Address\":\"" + LargeCatalog.address(10, node) + "\"";
    String check = "\"CheckID\":\"node-alive\",\"Name\":\"alive\",\"Status\":\"passing\"";
    return set("Node", "\"Node\":{" + name + "," + address + "}")
        + ","
        + set("Check", "\"Check\":{" + name + "," + check + "}");
  }

  private String instanceOperations(int instance) {
    int state = initialState(instance);
    String node = "\"Node\":\"" + nodeOf(instance) + "\"";
    return set("Service", node + ",\"Service\":" + service(instance, state))
        + ","
        + set("Check", "\"Check\":" + check(instance, state));
  }

  private static String set(String kind, String fields) {
    return "{\"" + kind + "\":{\"Verb\":\"set\"," + fields + "}}";
  }

  private String nodeOf(int instance) {
    return "node-" + instance % layout.nodes();
  }

  private String idOf(int instance) {
    return layout.serviceOf(instance) + "-" + instance;
  }

  /// Traefik routes to every hundredth service.
  private String service(int instance, int state) {
    boolean isRouted = layout.smallServiceOf(instance) % 100 == 0;
    return ("{\"ID\":\"" + idOf(instance) + "\",\"Service\":\"" + layout.serviceOf(instance))
        + ("\",\"Address\":\"" + LargeCatalog.address(100, instance))
        + ("\",\"Port\":" + (state == ABSENT ? PORT : state))
        + (",\"Tags\":[\"v1\",\"" + (isRouted ? "traefik.enable=true" : "primary"))
        + "\"],\"Meta\":{\"version\":\"1.2.3\"}}";
  }

  private String check(int instance, int state) {
    return ("{\"Node\":\"" + nodeOf(instance) + "\",\"CheckID\":\"service:" + idOf(instance))
        + ("\",\"ServiceID\":\"" + idOf(instance) + "\",\"Name\":\"alive\",\"Status\":\"")
        + (state == ABSENT ? "critical" : "passing")
        + ("\",\"Output\":\"HTTP GET http://" + LargeCatalog.address(100, instance) + "/health: ")
        + (state == ABSENT ? "503 Service Unavailable\"}" : "200 OK\"}");
  }

  /// An instance in a response.
  record Listed(int instance, int port) {}

  /// Finds the instances in JSON. A parser would take the CPU time that the servers need.
  static List<Listed> instancesIn(String json) {
    String start = "\"Service\":{\"ID\":\"";
    var found = new ArrayList<Listed>();
    for (int at = json.indexOf(start); at >= 0; at = json.indexOf(start, at + 1)) {
      int port = json.indexOf("\"Port\":", at) + "\"Port\":".length();
      found.add(
          new Listed(
              numberInId(json, at + start.length()),
              Integer.parseInt(json, port, json.indexOf(',', port), 10)));
    }
    return found;
  }

  /// Returns the number of the instance whose ID begins at this position of the JSON text.
  static int numberInId(String json, int start) {
    int end = json.indexOf('"', start);
    return Integer.parseInt(json, json.lastIndexOf('-', end) + 1, end, 10);
  }
}
