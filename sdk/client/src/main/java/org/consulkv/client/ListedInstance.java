package org.consulkv.client;

import java.util.Comparator;
import java.util.List;

/// An instance in the list of a balancer, with what is needed to find out why it has left.
///
/// @param node empty for a key
/// @param hasAgent false if the loss of an agent cannot remove it
record ListedInstance(ServiceInstance instance, String node, boolean hasAgent)
    implements Comparable<ListedInstance> {
  private static final String AGENT_CHECK = "serfHealth";

  /// @param health an element of `/v1/health/service`
  static ListedInstance of(Json health) {
    return new ListedInstance(
        Services.instance(health),
        health.get("Node").get("Node").text(),
        health.get("Checks").list(ListedInstance::isOfAgent).contains(true));
  }

  /// Unique in the datacenter.
  ServiceChanges.Id id() {
    return new ServiceChanges.Id(node, instance.id());
  }

  /// Whether the checks of an instance or a key show no fault of its own. Those of a key are
  /// missing after their agent has left.
  static boolean onlyAgentFails(Json checks) {
    List<Json> failing =
        checks.list(it -> it).stream()
            .filter(it -> !it.get("Status").text().equals("passing"))
            .toList();
    return !failing.isEmpty()
        && failing.stream().allMatch(it -> isOfAgent(it) || it.get("Missing").isTrue());
  }

  private static boolean isOfAgent(Json check) {
    return check.get("CheckID").text().equals(AGENT_CHECK);
  }

  @Override
  public int compareTo(ListedInstance other) {
    return Comparator.comparing(ListedInstance::node)
        .thenComparing(it -> it.instance().id())
        .compare(this, other);
  }
}
