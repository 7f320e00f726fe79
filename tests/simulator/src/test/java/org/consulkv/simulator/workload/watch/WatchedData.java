package org.consulkv.simulator.workload.watch;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.state.catalog.Check;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// A few keys and services, and the caller that changes them. Their nodes have no agents, so that
/// only this caller decides their health. Most writes have a value of their own.
///
/// Threading: confined to the simulation's thread.
final class WatchedData {
  private final String prefix;
  private int values;

  /// @param prefix starts the names of all keys, nodes and services
  WatchedData(String prefix) {
    this.prefix = prefix;
  }

  /// The ACL rules that grant this access to all of it.
  String rules(String access) {
    return Stream.of("key", "node", "service")
        .map(kind -> "%s_prefix \"%s\" { policy = \"%s\" }".formatted(kind, prefix, access))
        .collect(Collectors.joining(" "));
  }

  List<String> keys() {
    return List.of(prefix + "/a/b1", prefix + "/a/b2", prefix + "/a/c", prefix + "/b");
  }

  List<String> nodes() {
    return List.of(prefix + "-n1", prefix + "-n2");
  }

  Query anyQuery(SimulationRandom random) {
    String folder = prefix + random.pick(List.of("/a/", "/a/", "/a/b"));
    String key = keys().get(random.between(0, 1));
    return switch (random.between(1, 12)) {
      case 1, 2 -> new Query.Keys(key, Query.Keys.Form.ONE);
      case 3, 4 -> new Query.Keys(folder, Query.Keys.Form.PREFIX);
      case 5 -> new Query.Keys(folder, Query.Keys.Form.NAMES);
      case 6 -> new Query.Keys(folder, Query.Keys.Form.PASSING);
      case 7 -> new Query.Keys(key, Query.Keys.Form.ONE_PASSING);
      case 8, 9 -> new Query.NodeChecks(random.pick(nodes()));
      default ->
          new Query.Instances(
              anyService(random), random.pick(List.of(Query.Instances.Endpoint.values())));
    };
  }

  /// Names of services ignore the case.
  private String anyService(SimulationRandom random) {
    return prefix + random.pick(List.of("-web", "-Web", "-db"));
  }

  /// Sends one write. Sometimes it then pauses, because the next change would wake a watcher that
  /// has missed this one.
  void change(Caller writer) {
    SimulationRandom random = writer.random();
    writer.send(random.chance(0.5) ? keyChange(random) : catalogChange(random));
    if (random.chance(0.04)) {
      writer.sleep(random.between(Duration.ofSeconds(3), Duration.ofSeconds(12)));
    }
  }

  private Request keyChange(SimulationRandom random) {
    String path = "/v1/kv/" + random.pick(keys());
    String value = "" + ++values;
    return switch (random.between(1, 12)) {
      case 1, 2 -> Request.delete(path);
      case 3 -> Request.delete("/v1/kv/" + prefix + random.pick(List.of("/", "/a/b")) + "?recurse");
      case 4, 5 ->
          Request.put(
              path + "?check=" + random.pick(nodes()) + "/check-i" + random.between(1, 2), value);
      case 6, 7 -> transaction(random.some(keys()), value);
      default -> Request.put(path, value);
    };
  }

  private static Request transaction(List<String> keys, String value) {
    String encoded = Base64.getEncoder().encodeToString(Bytes.utf8(value).shared());
    return Request.put(
        "/v1/txn",
        keys.stream()
            .map(key ->
                """
                {"KV": {"Verb": "set", "Key": "%s", "Value": "%s"}}\
                """
                    .formatted(key, encoded))
            .toList()
            .toString());
  }

  private Request catalogChange(SimulationRandom random) {
    String id = "i" + random.between(1, 2);
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("Node", random.pick(nodes()));
    int choice = random.between(1, 10);
    if (choice <= 2) {
      body.put(choice == 1 ? "ServiceID" : "CheckID", choice == 1 ? id : "own");
      return Request.put(
          "/v1/catalog/deregister", (random.chance(0.2) ? body.retain("Node") : body).toString());
    }
    body.put("Address", random.chance(0.9) ? "10.1.0.1" : "10.1.0.2");
    ObjectNode check =
        body.putObject("Check")
            .put("Name", choice == 3 ? "own" : "check-" + id)
            .put("Status", random.chance(0.7) ? Check.PASSING : Check.CRITICAL)
            .put("Output", "" + ++values);
    if (choice != 3) {
      check.put("ServiceID", id);
      body.putObject("Service")
          .put("ID", id)
          .put("Service", anyService(random))
          .put("Port", random.chance(0.5) ? 80 : 1000 + values);
    }
    return Request.put("/v1/catalog/register", body.toString());
  }
}
