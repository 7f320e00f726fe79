package org.consulkv.http.cluster.doctor;

import static org.consulkv.http.cluster.doctor.Report.Severity.CRITICAL;
import static org.consulkv.http.cluster.doctor.Report.Severity.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.base.text.GoDuration;
import org.consulkv.http.cluster.doctor.Examination.Facts;

/// Judges facts. A fact that is missing causes no finding. The guide states the thresholds.
///
/// Threading: confined to one thread.
final class Diagnosis {
  private static final int MEMORY_WARNING_PERCENT = 80;
  private static final int MEMORY_CRITICAL_PERCENT = 95;
  private static final long DISK_AMPLE_BYTES = 10L << 30;
  private static final long DISK_CRITICAL_BYTES = 100L << 20;
  private static final Duration SLOW_SYNC = Duration.ofMillis(50);
  private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);
  private static final Duration CERTIFICATE_CRITICAL = Duration.ofDays(7);

  /// The age of the last contact that a server reports until it has had a leader.
  private static final Duration NO_CONTACT = Duration.ofDays(365);

  /// An agent renews its certificate while more than 21 of its 72 hours are left.
  private static final Duration RENEWAL_OVERDUE = Duration.ofHours(12);

  private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);
  private static final Duration RECENT_REPAIR = Duration.ofDays(1);

  /// Leaves a daily job an hour to be late.
  private static final Duration RECENT_SNAPSHOT = Duration.ofHours(25);

  private static final int ALIVE = 1;
  private static final int FAILED = 4;
  private static final int NAMED_NODES = 3;

  private final Facts facts;
  private final Report report;

  /// The vitals of the agent that was asked, and of all servers that answered.
  private final List<Fact> agents;

  private final List<Fact> servers;

  /// Names and addresses of the servers that were reported as failed or degraded. Their other
  /// symptoms are left out.
  private final Set<String> down = new HashSet<>();

  Diagnosis(Facts facts, Report report) {
    this.facts = facts;
    this.report = report;
    Map<String, Fact> byNode = new LinkedHashMap<>();
    facts.agent().ifPresent(own -> byNode.put(own.text("Node"), own));
    for (Fact server : facts.servers()) {
      Fact vitals = server.object("Vitals");
      if (vitals.json().isObject()) {
        byNode.putIfAbsent(vitals.text("Node"), vitals);
      }
    }
    agents = List.copyOf(byNode.values());
    servers = agents.stream().filter(agent -> agent.isTrue("Server")).toList();
  }

  void run() {
    Map<String, Problem> degraded = ServerFaults.ofServers(agents, report);
    down.addAll(degraded.keySet());
    leader();
    down.addAll(new Reachability(agents, report, this::serverDown).run());
    facts.agent().ifPresentOrElse(this::pool, this::publicFaults);

    failedMembers();
    releases();
    facts.upgrade().ifPresent(this::upgrade);
    consulAgents();
    facts.health().ifPresent(this::health);
    clocks();
    snapshots();
    WatchFindings.add(agents, report);
    WatchFindings.addAbandoned(facts.watchKeys(), agents, facts.members(), report);
    WatchFindings.addSingleSenders(agents, facts.members(), report);
    var registrations = new RegistrationFindings(report);
    registrations.conflicts(facts.conflicts());
    registrations.setting(agents);
    for (Fact agent : agents) {
      String node = agent.text("Node");
      report.examined(node);

      ServerFaults.overload(agent, report);
      replica(node, agent.object("Replica"));
      // A repair says nothing about the disk, and never ends on one that fails.
      if (!degraded.containsKey(node) || degraded.get(node) == Problem.SERVER_REPAIRING) {
        disk(node, agent.object("Disk"), agent.isTrue("Server"));
      }
      if (!degraded.containsKey(node)) {
        repair(agent);
      }
      protection(node, agent.object("Protection"));
      token(Problem.AGENT_TOKEN, agent, "AgentToken", "node:write for its node");
      long refused = agent.number("RefusedRegistrations");
      if (refused > 0) {
        report.add(
            WARNING,
            Problem.REGISTRATION_REFUSED,
            node + ": refused services and checks: " + refused);
      }
      for (Fact certificate : agent.objects("Certificates")) {
        certificate(node, certificate, agent.number("TimeMillis"));
      }
    }
    // Programs ask their own agent, so other servers need no token for DNS.
    facts
        .agent()
        .ifPresent(own -> token(Problem.DNS_TOKEN, own, "DNSToken", "node:read and service:read"));
    unexaminedServers();
  }

  /// A server that a finding names is not named again. If that finding is ignored and there is no
  /// other, the gap remains, so that the examination does not count as a success.
  private void unexaminedServers() {
    for (Fact server : facts.servers()) {
      String node = server.text("Node");
      if (!server.text("Error").isEmpty() && !(down.contains(node) && report.hasFindings())) {
        report.skip(
            "the server " + node,
            server.text("Error"),
            "Run \"consul doctor\" on that server, or read its log.");
      }
    }
  }

  /// Without a leader, a failed server is evidence for that, and no finding of its own.
  private void serverDown(String evidence) {
    if (lacksLeader()) {
      report.add(CRITICAL, Problem.NO_LEADER, "no answer from " + evidence);
    } else {
      report.add(WARNING, Problem.SERVER_DOWN, evidence);
    }
  }

  /// A server that is still loading its files has not heard from the others yet.
  private boolean lacksLeader() {
    return facts.leader().equals(Optional.of("")) && facts.loading().isEmpty();
  }

  private void pool(Fact own) {
    String joinError = own.text("JoinError");
    if (own.texts("Faults").contains("gossip-key")) {
      report.cause(Problem.GOSSIP_KEY, own.text("Node") + ": " + joinError);
    } else if (!own.isTrue("Server") && own.objects("Links").isEmpty()) {
      report.cause(
          Problem.NO_SERVERS,
          own.text("Node")
              + " knows "
              + (own.number("Members") - 1)
              + " other client agents"
              + (joinError.isEmpty() ? "" : "; " + joinError));
    } else {
      unanswered();
    }
  }

  private void publicFaults() {
    for (String fault : facts.faults()) {
      Problem problem = ServerFaults.problem(fault);
      report.cause(
          problem,
          problem == Problem.SERVER_LOADING
              ? "this server is " + facts.loading()
              : "this agent reports " + fault + "; its log has details");
    }
    if (facts.faults().isEmpty()) {
      unanswered();
    }
  }

  private void unanswered() {
    if (!facts.leaderError().isEmpty()) {
      report.add(CRITICAL, Problem.NO_SERVER_ANSWERS, facts.leaderError());
    }
  }

  private void leader() {
    if (!lacksLeader()) {
      return;
    }
    List<Fact> peers = facts.peers().stream().filter(peer -> peer.isTrue("Voter")).toList();
    long voters = peers.isEmpty() ? largest("Voters") : peers.size();
    long expected = largest("BootstrapExpect");
    long answering =
        peers.isEmpty()
            ? servers.stream().filter(it -> it.object("Replica").isTrue("Voter")).count()
            : peers.stream().filter(it -> !it.isTrue("Unreachable")).count();
    String evidence;
    if (peers.isEmpty() && (facts.servers().isEmpty() || servers.isEmpty())) {
      evidence = "no majority of the servers has elected a leader";
    } else if (voters > 0) {
      evidence =
          answering
              + " of "
              + voters
              + " voters answered; an election needs "
              + (voters / 2 + 1)
              + (answering > voters / 2 ? "" : ", so the majority is lost or cut off");
    } else if (expected > 0) {
      evidence =
          "the cluster has not formed: "
              + servers.size()
              + " of "
              + expected
              + " expected servers answered";
    } else {
      evidence = "the cluster has not formed, and no server has bootstrap_expect";
    }
    report.add(CRITICAL, Problem.NO_LEADER, evidence);
  }

  private long largest(String field) {
    return servers.stream().mapToLong(it -> it.object("Replica").number(field)).max().orElse(0);
  }

  private void failedMembers() {
    for (Fact peer : facts.peers()) {
      if (peer.isTrue("Unreachable") && !down.contains(peer.text("Address"))) {
        down.add(peer.text("Node"));
        serverDown(peer.text("Node") + " at " + peer.text("Address"));
      }
    }

    for (Fact member : facts.members()) {
      if (member.number("Status") == FAILED && !down.contains(member.text("Name"))) {
        String evidence = member.text("Name") + " at " + member.text("Address");
        if (member.isTrue("Server")) {
          down.add(member.text("Name"));
          serverDown(evidence);
        } else if (!member.isTrue("Restarting")) {
          report.add(WARNING, Problem.MEMBERS_FAILED, evidence);
        }
      }
    }
  }

  private void releases() {
    Map<String, List<String>> byRelease = new TreeMap<>();
    boolean servesConsul =
        servers.stream().anyMatch(server -> server.object("Replica").isTrue("ConsulClients"));
    for (Fact member : facts.members()) {
      if (member.number("Status") == ALIVE && !(servesConsul && member.isTrue("OfConsul"))) {
        String release =
            member.text("Release").isEmpty()
                ? "Consul " + member.text("Version").replaceFirst(":.*", "")
                : member.text("Release") + " (" + member.text("Commit") + ")";
        byRelease.computeIfAbsent(release, _ -> new ArrayList<>()).add(member.text("Name"));
      }
    }
    if (byRelease.size() > 1) {
      byRelease.forEach((release, nodes) ->
          report.add(WARNING, Problem.MIXED_RELEASES, release + ": " + some(nodes)));
    }
  }

  private void upgrade(Fact status) {
    if (status.isTrue("CanFinalize")) {
      report.add(
          WARNING,
          Problem.UPGRADE_NOT_FINALIZED,
          "the state has version "
              + status.number("StateVersion")
              + ", and all servers support "
              + status.number("LatestVersion"));
    }
  }

  /// All servers see the same agents, so each is reported once.
  private void consulAgents() {
    List<Fact> replicas = servers.stream().map(server -> server.object("Replica")).toList();
    replicas.stream()
        .flatMap(replica -> replica.texts("Unsupported").stream())
        .distinct()
        .forEach(agent -> report.add(WARNING, Problem.CONSUL_AGENT, agent));
    long stranded = replicas.stream().mapToLong(it -> it.number("StrandedAgents")).max().orElse(0);
    if (stranded > 0) {
      report.add(CRITICAL, Problem.CONSUL_STANDBY, "agents without a server: " + stranded);
    }
  }

  private void health(Fact health) {
    int voters = 0;
    int healthyVoters = 0;
    for (Fact server : health.objects("Servers")) {
      voters += server.isTrue("Voter") ? 1 : 0;
      healthyVoters += server.isTrue("Voter") && server.isTrue("Healthy") ? 1 : 0;
      if (server.isTrue("Healthy")
          || down.contains(server.text("Name"))
          || down.contains(server.text("Address"))) {
        continue;
      }
      String named = server.text("Name") + " at " + server.text("Address");
      if (server.text("SerfStatus").equals("alive")) {
        report.add(
            WARNING,
            Problem.SERVER_UNHEALTHY,
            named
                + ": "
                + describeContact(server.text("LastContact"))
                + ", log index "
                + server.text("LastIndex"));
      } else {
        down.add(server.text("Name"));
        serverDown(named + ": it does not respond to the leader");
      }
    }
    if (voters > 0 && health.number("FailureTolerance") == 0) {
      report.add(
          WARNING,
          Problem.NO_FAILURE_TOLERANCE,
          "healthy voters: "
              + healthyVoters
              + " of "
              + voters
              + "; writes need "
              + (voters / 2 + 1));
    } else if (voters > 0 && voters % 2 == 0) {
      report.add(WARNING, Problem.EVEN_VOTERS, voters + " voters");
    }
  }

  private void repair(Fact agent) {
    long repaired = agent.object("Disk").number("RepairedMillis");
    if (repaired > 0 && agent.number("TimeMillis") - repaired < RECENT_REPAIR.toMillis()) {
      report.add(
          WARNING,
          Problem.DAMAGE_REPAIRED,
          agent.text("Node") + " set its files aside at " + time(repaired));
    }
  }

  private void replica(String node, Fact replica) {
    long used = replica.number("StoreBytes");
    long capacity = replica.number("CapacityBytes");
    long percent = used * 100 / Math.max(1, capacity);
    if (percent >= MEMORY_WARNING_PERCENT) {
      report.add(
          percent >= MEMORY_CRITICAL_PERCENT ? CRITICAL : WARNING,
          Problem.MEMORY_FULL,
          node
              + ": the data takes "
              + size(used)
              + " of "
              + size(capacity)
              + " ("
              + percent
              + " %)");
    }
    for (String name : replica.texts("Conflicts")) {
      report.add(CRITICAL, Problem.CONSUL_SERVER, node + " sees " + name);
    }
    if (replica.isTrue("Leader") && replica.number("Differing") > 0) {
      report.add(
          CRITICAL,
          Problem.DATA_DIFFERS,
          "servers whose checksum differs from that of "
              + node
              + ": "
              + replica.number("Differing"));
    }
  }

  private void disk(String node, Fact disk, boolean server) {
    if (disk.text("Path").isEmpty()) {
      if (server) {
        report.add(WARNING, Problem.NOT_PERSISTENT, node + " has no data directory");
      }
      return;
    }
    String place = node + ", " + disk.text("Path") + ": ";
    if (!disk.text("Error").isEmpty()) {
      String error = disk.text("Error");
      if (disk.text("Fault").equals("hung")) {
        report.cause(Problem.DISK_HUNG, place + error);
      } else {
        boolean full = error.contains("No space left") || error.contains("quota exceeded");
        report.cause(full ? Problem.DISK_FULL : Problem.DISK_FAILING, place + error);
      }
      return;
    }
    long free = disk.number("FreeBytes");
    long total = disk.number("TotalBytes");
    if (free < Math.min(total / 10, DISK_AMPLE_BYTES)) {
      report.add(
          free < DISK_CRITICAL_BYTES ? CRITICAL : WARNING,
          Problem.DISK_FULL,
          place + size(free) + " of " + size(total) + " are free");
    }
    long syncMillis = disk.number("SyncMicros") / 1000;
    if (syncMillis >= SLOW_SYNC.toMillis()) {
      report.add(WARNING, Problem.DISK_SLOW, place + "a sync takes " + syncMillis + " ms");
    }
  }

  private void protection(String node, Fact protection) {
    String policy = protection.text("ACLPolicy");
    if (!policy.equals("deny") || protection.isTrue("OpenWithoutToken")) {
      String setting =
          switch (policy) {
            case "" -> "acl.enabled is false";
            case "deny" -> "the default or the anonymous token may write all keys or create tokens";
            default -> "acl.default_policy is " + policy;
          };
      report.add(WARNING, Problem.NO_ACCESS_CONTROL, node + ": " + setting);
      if (protection.isTrue("RemoteScripts")) {
        report.add(
            CRITICAL,
            Problem.REMOTE_SCRIPTS,
            node + ": enable_script_checks is true, and " + setting);
      }
    }
    if (!protection.isTrue("GossipEncrypted")) {
      report.add(WARNING, Problem.NO_ENCRYPTION, node + ": gossip does not require encryption");
    }
    if (!protection.isTrue("CallsVerified")) {
      report.add(WARNING, Problem.NO_ENCRYPTION, node + ": RPC does not require verified TLS");
    }
  }

  private void token(Problem problem, Fact agent, String field, String needed) {
    String reason =
        switch (agent.text(field)) {
          case "unknown" -> "its token does not exist";
          case "denied" -> "it has no token with " + needed;
          default -> "";
        };
    if (facts.leader().orElse("").isEmpty()) {
      return; // a server may not have the tokens yet
    }
    if (!reason.isEmpty()) {
      report.add(WARNING, problem, agent.text("Node") + ": " + reason);
    } else if (agent.text(field).equals("unconfirmed")) {
      report.skip(
          problem.id() + " of " + agent.text("Node"),
          "no server confirmed the token in time",
          "Run the command again.");
    }
  }

  private void certificate(String node, Fact certificate, long nowMillis) {
    String named = node + ": the " + certificate.text("Purpose");
    if (!certificate.text("Error").isEmpty()) {
      report.add(
          WARNING,
          Problem.CERTIFICATE_EXPIRES,
          named + " cannot be read: " + certificate.text("Error"));
      return;
    }
    long end = certificate.number("ExpiresMillis");
    long left = end - nowMillis;
    Duration limit = certificate.isTrue("Renewed") ? RENEWAL_OVERDUE : CERTIFICATE_WARNING;
    if (left < 0) {
      report.cause(Problem.CERTIFICATE_EXPIRES, named + " expired at " + time(end));
    } else if (left < limit.toMillis()) {
      report.add(
          left < CERTIFICATE_CRITICAL.toMillis() ? CRITICAL : WARNING,
          Problem.CERTIFICATE_EXPIRES,
          named + " expires at " + time(end));
    }
  }

  private void clocks() {
    for (Fact server : facts.servers()) {
      long offset = server.number("ClockOffsetMillis");
      if (Math.abs(offset) >= CLOCK_SKEW.toMillis()) {
        report.add(
            WARNING,
            Problem.CLOCK_SKEW,
            server.text("Node")
                + " is "
                + Math.abs(offset) / 1000
                + " s "
                + (offset > 0 ? "ahead of" : "behind")
                + " this agent");
      }
    }
  }

  /// Each server has the snapshots of its own time as the leader.
  private void snapshots() {
    long latest =
        servers.stream()
            .mapToLong(it -> it.object("Backups").number("LatestMillis"))
            .max()
            .orElse(0);
    for (Fact server : servers) {
      Fact backups = server.object("Backups");
      if (backups.number("ErrorMillis") > latest) {
        report.add(
            WARNING, Problem.SNAPSHOT_FAILED, server.text("Node") + ": " + backups.text("Error"));
      }
    }
    if (facts.servers().isEmpty()) {
      return;
    }
    servers.stream()
        .filter(server -> server.object("Replica").isTrue("Leader"))
        .filter(leader -> !leader.object("Disk").text("Path").isEmpty())
        .findFirst()
        .ifPresent(leader -> snapshotAge(leader, latest));
  }

  private void snapshotAge(Fact leader, long latest) {
    long interval = leader.object("Backups").number("IntervalMillis");
    // A change of the leader can delay a snapshot by one interval.
    long due = 2 * interval;
    String schedule = interval > 0 ? "" : ", and the leader has no schedule";
    if (latest == 0 && leader.number("UptimeMillis") >= due) {
      report.add(WARNING, Problem.NO_RECENT_SNAPSHOT, "no server knows of a snapshot" + schedule);
    } else if (latest > 0
        && leader.number("TimeMillis") - latest > Math.max(due, RECENT_SNAPSHOT.toMillis())) {
      report.add(
          WARNING, Problem.NO_RECENT_SNAPSHOT, "the latest is from " + time(latest) + schedule);
    }
  }

  private static String some(List<String> nodes) {
    String first = String.join(", ", nodes.stream().sorted().limit(NAMED_NODES).toList());
    return nodes.size() > NAMED_NODES
        ? first + " and " + (nodes.size() - NAMED_NODES) + " more"
        : first;
  }

  private static String size(long bytes) {
    return bytes < 1L << 30
        ? (bytes >> 20) + " MiB"
        : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1L << 30));
  }

  static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String describeContact(String age) {
    return !age.isEmpty() && GoDuration.parse(age).compareTo(NO_CONTACT) >= 0
        ? "no contact with a leader since it started"
        : "last contact " + age;
  }
}
