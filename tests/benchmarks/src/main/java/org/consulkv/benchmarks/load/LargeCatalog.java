package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/// A catalog with ten instances on each node. A fiftieth of the instances belong to the service
/// [#LARGE], and the others to services of 98. Each node and each instance has a check. The nodes
/// are external: they have no agents.
///
/// Instances are numbered from 0, those of the large service first.
record LargeCatalog(int instances) {
  static final String LARGE = "large";

  private static final int PER_NODE = 10;
  private static final int PER_SMALL_SERVICE = 98;
  private static final int CONNECTIONS = 64;

  LargeCatalog {
    if (instances < 1000 || instances % 1000 != 0) {
      throw new IllegalArgumentException("instances must be a multiple of 1000: " + instances);
    }
  }

  int nodes() {
    return instances / PER_NODE;
  }

  int largeInstances() {
    return instances / 50;
  }

  int smallServices() {
    return (instances - largeInstances()) / PER_SMALL_SERVICE;
  }

  static String smallService(int number) {
    return "service-" + number;
  }

  int firstInstanceOf(int smallService) {
    return largeInstances() + smallService * PER_SMALL_SERVICE;
  }

  String serviceOf(int instance) {
    return instance < largeInstances()
        ? LARGE
        : smallService((instance - largeInstances()) / PER_SMALL_SERVICE);
  }

  /// Registers all nodes, and then all instances.
  void register(ServerProcess server) throws IOException {
    sendAll(server, nodes(), number -> node(number, "passing"));
    sendAll(server, instances, number -> instance(number, 8080));
  }

  /// Registers a node, with this status of its check.
  static ByteBuffer node(int number, String status) {
    return registration(
        number,
        "\"Check\":{\"CheckID\":\"node-alive\",\"Name\":\"alive\",\"Status\":\"" + status + "\"}");
  }

  /// Registers an instance at this port, with a passing check.
  ByteBuffer instance(int number, int port) {
    String id = serviceOf(number) + "-" + number;
    String address = address(100, number);
    return registration(
        number % nodes(),
        ("\"Service\":{\"ID\":\"" + id + "\",\"Service\":\"" + serviceOf(number))
            + ("\",\"Address\":\"" + address + "\",\"Port\":" + port)
            + ",\"Tags\":[\"v1\",\"primary\"],\"Meta\":{\"version\":\"1.2.3\"}},"
            + ("\"Check\":{\"CheckID\":\"service:" + id + "\",\"ServiceID\":\"" + id)
            + "\",\"Name\":\"alive\",\"Status\":\"passing\","
            + ("\"Output\":\"HTTP GET http://" + address + "/health: 200 OK\"}"));
  }

  private static ByteBuffer registration(int node, String fields) {
    return Requests.putOnce(
        "/v1/catalog/register",
        "{\"Node\":\"node-"
            + node
            + "\",\"Address\":\""
            + address(10, node)
            + "\","
            + fields
            + "}");
  }

  private static String address(int network, int number) {
    return network + "." + (number >> 16) + "." + (number >> 8 & 255) + "." + (number & 255);
  }

  /// Sends the requests 0 to `count - 1` as fast as the server answers them.
  static void sendAll(ServerProcess server, int count, IntFunction<ByteBuffer> request)
      throws IOException {
    try (var loop = new ClientLoop(server, Security.NONE, Math.min(count, CONNECTIONS))) {
      int[] sent = {0};
      for (Connection connection : loop.connections()) {
        connection.send(request.apply(sent[0]++));
      }
      ClientLoop.ResponseListener next =
          connection -> {
            if (connection.answer.status() != 200) {
              throw new IOException("status " + connection.answer.status() + "\n" + server.log());
            }
            if (sent[0] < count) {
              connection.send(request.apply(sent[0]++));
            }
          };
      for (int answered = 0; answered < count; ) {
        answered += loop.poll(next, 100);
      }
    }
  }
}
