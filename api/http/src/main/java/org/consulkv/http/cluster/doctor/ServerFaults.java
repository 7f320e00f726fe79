package org.consulkv.http.cluster.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Turns the faults that agents have recognized by themselves into findings.
final class ServerFaults {
  private static final Duration RECENT_OVERLOAD = Duration.ofMinutes(10);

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

  /// Reports an agent that is overloaded, or has been recently.
  static void overload(Fact agent, Report report) {
    long start = agent.number("OverloadStartMillis");
    long end = agent.number("OverloadEndMillis");
    String node = agent.text("Node");
    String refused = "; refused or dropped requests: " + agent.number("OverloadRefusals");
    if (start > 0 && end == 0) {
      report.add(
          Report.Severity.CRITICAL,
          Problem.OVERLOADED,
          node + " has been overloaded since " + Diagnosis.time(start) + refused);
    } else if (end > 0 && agent.number("TimeMillis") - end < RECENT_OVERLOAD.toMillis()) {
      String times = Diagnosis.time(start) + " to " + Diagnosis.time(end);
      report.add(
          Report.Severity.WARNING,
          Problem.OVERLOADED,
          node + " was overloaded from " + times + refused);
    }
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
