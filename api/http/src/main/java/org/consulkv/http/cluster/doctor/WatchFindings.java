package org.consulkv.http.cluster.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.text.GoDuration;

/// Judges the watches that send alerts, from what each examined agent reports about its own.
final class WatchFindings {
  static final String KEYS_PATH = "/v1/kv/_watches/?keys";

  private static final Pattern POSITION = Pattern.compile("_watches/([\\w-]{1,64})/position");

  /// Longer than the lock of a dead sender usually lasts.
  private static final Duration MAX_LAG = Duration.ofMinutes(1);

  /// The `Status` of a member that has left.
  private static final int LEFT = 3;

  private WatchFindings() {}

  static void add(List<Fact> agents, Report report) {
    Map<String, Fact> deliveries = new TreeMap<>();
    Set<String> errors = new TreeSet<>();
    for (Fact agent : agents) {
      for (Fact watch : agent.objects("Watches")) {
        String name = watch.text("Name");
        String subject = name + " on " + agent.text("Node") + ": ";
        switch (watch.text("TokenStatus")) {
          case "denied" ->
              report.add(
                  Report.Severity.WARNING,
                  Problem.WATCH_TOKEN,
                  subject + "its token may not read what it should report");
          case "unknown" ->
              report.add(
                  Report.Severity.WARNING,
                  Problem.WATCH_TOKEN,
                  subject + "its token does not exist");
          case "no-key-status" ->
              report.add(
                  Report.Severity.WARNING,
                  Problem.WATCH_KEY_STATUS,
                  subject + "its token lacks the rule key_status");
          default -> {}
        }
        if (!watch.text("HandlerProblem").isEmpty()) {
          report.add(
              Report.Severity.WARNING,
              Problem.WATCH_HANDLER,
              subject + watch.text("HandlerProblem"));
        }
        Fact delivery = watch.object("Delivery");
        if (delivery.json().isObject()) {
          // An agent that cannot read the keys knows no sender.
          deliveries.merge(
              name, delivery, (one, other) -> one.text("Sender").isEmpty() ? other : one);
          if (!delivery.text("HeartbeatError").isEmpty()) {
            report.add(
                Report.Severity.WARNING,
                Problem.HEARTBEAT_FAILS,
                subject + delivery.text("HeartbeatError"));
          }
          if (delivery.isTrue("Failing")) {
            errors.add(name + ": " + delivery.text("LastError"));
          }
        }
      }
    }
    errors.forEach(it -> report.add(Report.Severity.WARNING, Problem.ALERTS_NOT_DELIVERED, it));
    deliveries.forEach((name, delivery) -> {
      report.watch(name, delivery);
      Duration lag = Duration.ofSeconds(delivery.number("LagMillis") / 1000);
      if (lag.compareTo(MAX_LAG) > 0) {
        report.add(
            Report.Severity.CRITICAL,
            Problem.ALERTS_NOT_DELIVERED,
            name + ": an alert has waited for " + GoDuration.format(lag));
      }
    });
  }

  /// Warns of a shared watch that only one of several servers has. Any agent may share a watch, and
  /// one that is not the sender leaves no trace. So this finds nothing unless all were examined.
  static void addSingleSenders(List<Fact> agents, List<Fact> members, Report report) {
    List<Fact> servers = agents.stream().filter(agent -> agent.isTrue("Server")).toList();
    if (!examinedAll(agents, members) || servers.size() < 2) {
      return;
    }
    for (Fact server : servers) {
      for (Fact watch : server.objects("Watches")) {
        String name = watch.text("Name");
        if (watch.object("Delivery").json().isObject()
            && agents.stream().filter(agent -> hasWatch(agent, name)).count() == 1) {
          report.add(
              Report.Severity.WARNING,
              Problem.WATCH_SINGLE_SENDER,
              name + " is only on " + server.text("Node"));
        }
      }
    }
  }

  /// Warns of a shared watch that has a position but no agent, as after a restore into a new
  /// cluster. A lock shows that an agent which was not examined may run it.
  static void addAbandoned(
      List<String> keys, List<Fact> agents, List<Fact> members, Report report) {
    for (String key : keys) {
      Matcher position = POSITION.matcher(key);
      if (!position.matches()) {
        continue;
      }
      String name = position.group(1);
      if (agents.stream().noneMatch(agent -> hasWatch(agent, name))
          && (!keys.contains("_watches/" + name + "/lock")
              || (!agents.isEmpty() && examinedAll(agents, members)))) {
        report.add(
            Report.Severity.WARNING,
            Problem.WATCH_NOT_RUNNING,
            name + ": no agent has its configuration");
      }
    }
  }

  private static boolean examinedAll(List<Fact> agents, List<Fact> members) {
    List<String> examined = agents.stream().map(agent -> agent.text("Node")).toList();
    // The list omits the members that the token may not read.
    return agents.stream().allMatch(agent -> agent.number("Members") <= members.size())
        && members.stream()
            .allMatch(it -> it.number("Status") == LEFT || examined.contains(it.text("Name")));
  }

  private static boolean hasWatch(Fact agent, String name) {
    return agent.objects("Watches").stream().anyMatch(watch -> watch.text("Name").equals(name));
  }
}
