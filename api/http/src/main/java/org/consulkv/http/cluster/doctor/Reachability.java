package org.consulkv.http.cluster.doctor;

import static org.consulkv.http.cluster.doctor.Report.Severity.CRITICAL;
import static org.consulkv.http.cluster.doctor.Report.Severity.WARNING;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Compares what the examined agents see of each server, to distinguish a failed server from a
/// fault of the network or of a certificate.
///
/// Threading: confined to one thread.
final class Reachability {

  private static final String EXPIRED = "certificate-expired";
  private static final String TLS = "tls";
  private static final int SLOW_MILLIS = 50;

  /// A pause of the measuring process can explain one.
  private static final int LOST_ATTEMPTS = 2;

  private final Report report;
  private final Consumer<String> failed;
  private final Map<String, List<Link>> byServer = new TreeMap<>();
  private final Set<String> answered = new HashSet<>();
  private final Set<String> expired = new HashSet<>();

  /// The attempts of one agent to reach a server.
  private record Link(String from, Fact probe) {
    String callError() {
      return probe.text("ServerError");
    }

    /// The kind of [#callError].
    String callFault() {
      return probe.text("ServerFault");
    }

    boolean connects() {
      return probe.text("GossipError").isEmpty();
    }

    boolean isCut() {
      return !callError().isEmpty() && !connects();
    }

    String target() {
      return probe.text("Node") + " at " + probe.text("ServerAddress");
    }

    String route() {
      return "from " + from + " to " + probe.text("Node");
    }
  }

  /// @param failed receives the evidence for each server that no agent reaches
  Reachability(List<Fact> agents, Report report, Consumer<String> failed) {
    this.failed = failed;
    this.report = report;
    for (Fact agent : agents) {
      String node = agent.text("Node");
      answered.add(node);
      if (agent.texts("Faults").contains(EXPIRED)) {
        expired.add(node);
      }
      for (Fact probe : agent.objects("Links")) {
        byServer
            .computeIfAbsent(probe.text("Node"), _ -> new ArrayList<>())
            .add(new Link(node, probe));
      }
    }
  }

  /// Returns the names and the addresses of the servers whose failure is explained.
  Set<String> run() {
    Set<String> explained = new HashSet<>();
    byServer.forEach((server, links) -> {
      links.forEach(this::quality);
      if (explain(server, links)) {
        explained.add(server);
        explained.add(links.getFirst().probe().text("ServerAddress"));
      }
    });
    return explained;
  }

  private boolean explain(String server, List<Link> links) {
    Link first = links.getFirst();
    if (expired.contains(server)) {
      return true; // reported with its certificates
    }
    if (links.stream().anyMatch(link -> link.callFault().equals(EXPIRED))) {
      report.cause(
          Problem.CERTIFICATE_EXPIRES,
          first.target() + ": its certificate has expired, or is not valid yet");
      return true;
    }
    List<Link> cut = links.stream().filter(Link::isCut).toList();
    boolean runs =
        answered.contains(server) || links.stream().anyMatch(link -> link.callError().isEmpty());
    if (runs && !cut.isEmpty()) {
      cut.forEach(link ->
          report.cause(
              Problem.NETWORK_PARTITIONED, link.route() + ", which runs: " + link.callError()));
      return true;
    }
    if (cut.size() == links.size()
        || (first.probe().isTrue("Failed") && !first.callFault().equals(TLS))) {
      failed.accept(first.target() + ": " + failure(first));
      return true;
    }
    links.stream().filter(link -> !expired.contains(link.from())).forEach(this::ports);
    return links.stream().anyMatch(link -> !link.callError().isEmpty());
  }

  private static String failure(Link link) {
    if (link.callError().isEmpty()) {
      return "it responds to RPC, but not to gossip at " + link.probe().text("GossipAddress");
    }
    return link.callError()
        + (link.connects() ? "; it accepts connections, so its process may be paused" : "");
  }

  private void ports(Link link) {
    for (String port : List.of("Server", "Gossip")) {
      String error = link.probe().text(port + "Error");
      if (!error.isEmpty()) {
        report.add(
            CRITICAL,
            Problem.PORT_UNREACHABLE,
            link.route() + " at " + link.probe().text(port + "Address") + ": " + error);
      }
    }
  }

  private void quality(Link link) {
    long lost = link.probe().number("LostAttempts");
    long millis = link.probe().number("RoundTripMicros") / 1000;
    if (lost >= LOST_ATTEMPTS) {
      report.cause(
          Problem.NETWORK_LOSSY,
          link.route()
              + ": "
              + lost
              + " of "
              + link.probe().number("Attempts")
              + " connection attempts timed out");
    } else if (millis >= SLOW_MILLIS) {
      report.add(
          WARNING,
          Problem.NETWORK_SLOW,
          link.route() + ": a round trip takes at least " + millis + " ms");
    }
  }
}
