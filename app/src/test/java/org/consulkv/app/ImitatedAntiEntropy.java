package org.consulkv.app;

import static org.consulkv.app.ConsulCaller.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The local state of an [ImitatedAgent], which it compares with the catalog as Consul does: nil
/// and empty differ.
///
/// Threading: confined to the thread of the test.
final class ImitatedAntiEntropy {
  private static final List<String> NODE = List.of("ID", "TaggedAddresses", "Meta", "Locality");
  private static final List<String> SERVICE =
      List.of(
          ("ID Service Kind Tags Address Port SocketPath TaggedAddresses Weights Meta"
                  + " EnableTagOverride Proxy Connect PeerName Locality")
              .split(" ", -1));
  private static final List<String> CHECK =
      List.of(
          "Node CheckID Name Status Notes Output ServiceID ServiceName ServiceTags Definition PeerName"
              .split(" ", -1));

  private final ImitatedAgent agent;
  private final JsonNode node;
  private final Map<String, JsonNode> services = new TreeMap<>();
  private final Map<String, JsonNode> checks = new TreeMap<>();

  /// @param node as the type `Node`
  ImitatedAntiEntropy(ImitatedAgent agent, String node) {
    this.agent = agent;
    this.node = local("Node", node);
  }

  /// Omits the fields that the release does not have, so one definition serves all releases.
  private ObjectNode local(String type, String definition) {
    return (ObjectNode) agent.types.read(type, json(definition));
  }

  void putService(String definition) {
    ObjectNode service = local("Service", definition);
    if (service.get("Weights").isNull()) {
      service.putObject("Weights").put("Passing", 1L).put("Warning", 1L);
    }
    services.put(service.get("ID").asString(), service);
  }

  void removeService(String id) {
    services.remove(id);
    checks.values().removeIf(check -> check.get("ServiceID").asString().equals(id));
  }

  void putCheck(String definition) {
    ObjectNode check = local("Check", definition).set("Node", node.get("Node"));
    JsonNode service = services.get(check.get("ServiceID").asString());
    if (service != null) {
      check.set("ServiceName", service.get("Service"));
      check.set("ServiceTags", service.get("Tags"));
    }
    checks.put(check.get("CheckID").asString(), check);
  }

  /// Runs a full synchronization, and returns the differences that it has found and corrected.
  List<String> synchronize() {
    String read =
        "{'Node':" + node.get("Node") + ",'AllowStale':true,'MaxStaleDuration':2000000000}";
    JsonNode remote = agent.call("Catalog.NodeServiceList", read).get("NodeServices");
    var remoteServices = byId(remote.get("Services"), "ID");
    var remoteChecks = byId(agent.call("Health.NodeChecks", read).get("HealthChecks"), "CheckID");
    remoteServices.remove("consul");
    remoteChecks.remove("serfHealth");

    List<String> found = new ArrayList<>();
    if (differs("node", node, remote.get("Node"), NODE, found)) {
      agent.call("Catalog.Register", registration().put("SkipNodeUpdate", false));
    }
    for (var local : services.entrySet()) {
      JsonNode known = remoteServices.getOrDefault(local.getKey(), json("null"));
      if (differs("service " + local.getKey(), local.getValue(), known, SERVICE, found)) {
        agent.call("Catalog.Register", registration().set("Service", local.getValue()));
      }
    }
    for (var local : checks.entrySet()) {
      JsonNode known = remoteChecks.getOrDefault(local.getKey(), json("null"));
      if (differs("check " + local.getKey(), local.getValue(), known, CHECK, found)) {
        ObjectNode request = registration().set("Check", local.getValue());
        request.set("Service", services.get(local.getValue().get("ServiceID").asString()));
        agent.call("Catalog.Register", request);
      }
    }
    deregisterOthers("ServiceID", remoteServices, services, found);
    deregisterOthers("CheckID", remoteChecks, checks, found);
    return found;
  }

  private void deregisterOthers(
      String field, Map<String, JsonNode> remote, Map<String, JsonNode> local, List<String> found) {
    for (String id : remote.keySet()) {
      if (!local.containsKey(id)) {
        found.add("surplus " + field + " " + id);
        agent.call(
            "Catalog.Deregister", "{'Node':%s,'%s':'%s'}".formatted(node.get("Node"), field, id));
      }
    }
  }

  private ObjectNode registration() {
    var request = (ObjectNode) node.deepCopy();
    request.retain("ID", "Node", "Address", "TaggedAddresses", "Locality");
    return request.put("SkipNodeUpdate", true).set("NodeMeta", node.get("Meta"));
  }

  private static boolean differs(
      String name, JsonNode local, JsonNode remote, List<String> fields, List<String> found) {
    if (remote.isNull()) {
      return found.add("missing " + name);
    }
    return found.addAll(
        fields.stream()
            .filter(field -> !local.path(field).equals(remote.path(field)))
            .map(it -> name + " has " + it + " " + remote.get(it) + " instead of " + local.get(it))
            .toList());
  }

  private static Map<String, JsonNode> byId(JsonNode list, String field) {
    Map<String, JsonNode> all = new TreeMap<>();
    list.forEach(each -> all.put(each.get(field).asString(), each));
    return all;
  }
}
