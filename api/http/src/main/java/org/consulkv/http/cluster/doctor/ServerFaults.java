package org.consulkv.http.cluster.doctor;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Turns the faults that agents have recognized by themselves into findings.
final class ServerFaults {
  private ServerFaults() {}

  /// Reports each degraded server once, and returns the problems by node name. Every server knows
  /// the conditions of the others, so the degraded one need not answer.
  static Map<String, Problem> ofServers(List<Fact> agents, Report report) {
    Map<String, Fact> degraded = new TreeMap<>();
    for (Fact agent : agents) {
      for (Fact condition : agent.objects("Conditions")) {
        String node = condition.text("Node");
        if (node.equals(agent.text("Node")) || !degraded.containsKey(node)) {
          degraded.put(node, condition);
        }
      }
    }
    Map<String, Problem> problems = new TreeMap<>();
    degraded.forEach((node, condition) -> {
      String cause = condition.text("Cause");
      String detail = condition.text("Detail");
      String evidence = node + ": " + cause + (detail.isEmpty() ? "" : " (" + detail + ")");
      List<String> awaited = condition.texts("Awaited");
      Problem problem = awaited.isEmpty() ? problem(cause) : Problem.AWAITS_VOTERS;
      problems.put(node, problem);
      report.cause(
          problem,
          awaited.isEmpty() ? evidence : evidence + "; it waits for " + String.join(", ", awaited));
    });
    return problems;
  }

  /// @param fault the cause of a server's condition, or a word of `/v1/internal/faults`
  static Problem problem(String fault) {
    return switch (fault) {
      case "gossip-key" -> Problem.GOSSIP_KEY;
      case "no-servers" -> Problem.NO_SERVERS;
      case "certificate-expired", "server-certificate-expired" -> Problem.CERTIFICATE_EXPIRES;
      case "awaits-voters" -> Problem.AWAITS_VOTERS;
      case "slow-disk" -> Problem.DISK_SLOW;
      case "hung-disk" -> Problem.DISK_HUNG;
      case "disk-errors" -> Problem.DISK_FAILING;
      case "full-disk" -> Problem.DISK_FULL;
      case "low-memory" -> Problem.MEMORY_FULL;
      case "loading-data" -> Problem.SERVER_LOADING;
      case "stuck-apply" -> Problem.APPLY_STUCK;
      case "damaged-files" -> Problem.FILES_DAMAGED;
      case "diverged-state" -> Problem.DATA_DIFFERS;
      case "fetching-state", "lost-log-end", "rewriting-files" -> Problem.SERVER_REPAIRING;
      default -> Problem.SERVER_UNHEALTHY;
    };
  }
}
