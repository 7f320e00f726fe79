package org.consulkv.http.cluster.doctor;

import static org.consulkv.http.cluster.doctor.Report.Severity.WARNING;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.agentless.AgentlessNode;

/// Judges how services register: their conflicts, and the setting `agentless.enabled`.
///
/// Threading: confined to one thread.
record RegistrationFindings(Report report) {
  static final String CONFLICTS = "conflicting registrations";

  /// @param sources the conflicts of the agent, and then those of the catalog, which may repeat
  ///   them
  void conflicts(List<Fact> sources) {
    Set<OrderedKey> reported = new HashSet<>();
    for (Fact source : sources) {
      for (Fact id : source.objects("Contested")) {
        if (reported.add(OrderedKey.of(id.text("Node"), id.text("ServiceID")))) {
          report.add(
              WARNING,
              Problem.SERVICE_ID_CONTESTED,
              id.text("ServiceID")
                  + (AgentlessNode.hasName(id.text("Node"))
                      ? " (no agent)"
                      : " on " + id.text("Node"))
                  + " was replaced "
                  + id.number("Count")
                  + " times, last from "
                  + id.text("FormerAddress")
                  + " to "
                  + id.text("Address"));
        }
      }
      for (Fact instance : source.objects("Duplicates")) {
        report.add(
            WARNING,
            Problem.INSTANCE_DUPLICATED,
            instance.text("Service")
                + " at "
                + instance.text("Address")
                + " is on "
                + places(instance.texts("Nodes")));
      }
    }
    if (sources.stream().anyMatch(source -> source.isTrue("Hidden"))) {
      report.skip(
          CONFLICTS,
          "the token may not read the services or nodes of some",
          Examination.adviceForToken(Examination.SERVICE_READ + " and " + Examination.NODE_READ));
    }
  }

  private static String places(List<String> nodes) {
    List<String> machines = nodes.stream().filter(it -> !AgentlessNode.hasName(it)).toList();
    return String.join(", ", machines)
        + (machines.equals(nodes) ? "" : ", and is also registered with no agent");
  }

  /// Client agents may differ from the servers and from each other: programs ask only their own.
  ///
  /// @param agents the vitals of all examined agents
  void setting(List<Fact> agents) {
    List<String> with = servers(agents, true);
    List<String> without = servers(agents, false);
    if (!with.isEmpty() && !without.isEmpty()) {
      report.add(
          WARNING,
          Problem.AGENTLESS_DIFFERS,
          "enabled on " + String.join(", ", with) + ", but not on " + String.join(", ", without));
    }
  }

  private static List<String> servers(List<Fact> agents, boolean enabled) {
    return agents.stream()
        .filter(agent -> agent.isTrue("Server") && agent.isTrue("Agentless") == enabled)
        .map(agent -> agent.text("Node"))
        .sorted()
        .toList();
  }
}
