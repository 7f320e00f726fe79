package org.consulkv.client;

import java.util.Comparator;
import java.util.List;
import org.consulkv.protocol.json.JsonObject;

/// An instance in the list of a balancer, with what is needed to find out why it has left.
///
/// @param node empty for a key
/// @param hasAgent false if the loss of an agent cannot remove it
record ListedInstance(ServiceInstance instance, String node, boolean hasAgent)
    implements Comparable<ListedInstance> {
  private static final String AGENT_CHECK = "serfHealth";

  /// @param health an element of `/v1/health/service`
  static ListedInstance of(JsonObject health) {
    return new ListedInstance(
        Services.instance(health),
        health.object("Node").text("Node"),
        health.objects("Checks").stream().anyMatch(ListedInstance::isOfAgent));
  }

  /// Unique in the datacenter.
  ServiceChanges.Id id() {
    return new ServiceChanges.Id(node, instance.id());
  }

  /// Whether the checks of an instance or a key show no fault of its own. Those of a key are
  /// missing after their agent has left.
  static boolean onlyAgentFails(JsonObject row) {
    List<JsonObject> failing =
        row.objects("Checks").stream().filter(it -> !it.text("Status").equals("passing")).toList();
    return !failing.isEmpty()
        && failing.stream().allMatch(it -> isOfAgent(it) || it.isTrue("Missing"));
  }

  private static boolean isOfAgent(JsonObject check) {
    return check.text("CheckID").equals(AGENT_CHECK);
  }

  @Override
  public int compareTo(ListedInstance other) {
    return Comparator.comparing(ListedInstance::node)
        .thenComparing(it -> it.instance().id())
        .compare(this, other);
  }
}
