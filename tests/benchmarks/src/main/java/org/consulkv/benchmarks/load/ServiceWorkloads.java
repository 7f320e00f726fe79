package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.consulkv.benchmarks.load.Workload.Measurement;

/// Workloads for services and their checks.
final class ServiceWorkloads {
  static final String NAME = "bench";

  static final String HEALTH = "/v1/health/service/" + NAME + "?passing";

  /// Reads the healthy instances of a service, each on a node of its own.
  static Workload health(int instances) {
    ByteBuffer request = Requests.get(HEALTH);
    return new Throughput(client -> register(client, instances), _ -> request.rewind());
  }

  /// Blocking queries on the healthy instances of a service; then the check of one instance
  /// changes.
  static Workload watched(int watchers, int instances) {
    Requests.Numbered passing = check(0, "passing");
    Requests.Numbered critical = check(0, "critical");
    return new Watchers(
        watchers,
        HEALTH,
        client -> register(client, instances),
        number -> (number % 2 == 0 ? passing : critical).with(number),
        woken ->
            Measurement.of(
                woken.millis(),
                "last of %,d answered after %.0f ms | %.3f s | %.1f kB resident per watcher",
                woken.watchers(),
                woken.millis(),
                woken.cpuSeconds(),
                woken.parkedBytes() / 1e3));
  }

  /// Registers ever new nodes, each with an instance of one of 100 services and a check.
  static Workload registrations() {
    return new Throughput(_ -> {}, number -> registration(NAME + "-" + number % 100, (int) number));
  }

  /// Registers the instances of a service in the catalog, each with a node and a passing check.
  static void register(Client client, int instances) throws IOException {
    for (int i = 0; i < instances; i++) {
      client.sendOk(registration(NAME, i));
    }
  }

  /// Registers node number `node` with an instance of the service and a passing check.
  static ByteBuffer registration(String service, int node) {
    String body =
        String.format(
            Locale.ROOT,
            "{\"Node\":\"node-%1$d\",\"Address\":\"10.1.%2$d.%3$d\",\"Service\":{\"ID\":\"%4$s-%1$d\","
                + "\"Service\":\"%4$s\",\"Port\":8080,\"Tags\":[\"v1\",\"primary\"],"
                + "\"Meta\":{\"version\":\"1.2.3\"}},\"Check\":{\"CheckID\":\"check-%1$d\",\"Name\":"
                + "\"alive\",\"Status\":\"passing\",\"ServiceID\":\"%4$s-%1$d\",\"Output\":\"HTTP"
                + " GET http://10.1.%2$d.%3$d:8080/health: 200 OK\"}}",
            node,
            node / 250 % 256,
            node % 250 + 1,
            service);
    return Requests.withBody("/v1/catalog/register", body).with(0);
  }

  static Requests.Numbered check(int instance, String status) {
    String body =
        String.format(
            Locale.ROOT,
            "{\"Node\":\"node-%1$d\",\"SkipNodeUpdate\":true,\"Check\":{\"CheckID\":\"check-%1$d\","
                + "\"Name\":\"alive\",\"Status\":\"%2$s\",\"ServiceID\":\"%3$s-%1$d\","
                + "\"Output\":\"%4$s\"}}",
            instance,
            status,
            NAME,
            Requests.NUMBER);
    return Requests.withBody("/v1/catalog/register", body);
  }

  private ServiceWorkloads() {}
}
