package org.consulkv.http.cluster.doctor;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;

/// Collects facts with at most eleven requests, whatever the size of the cluster, and lets
/// [Diagnosis] judge them. A request that fails leaves a gap in the report.
///
/// Threading: confined to one thread, which blocks.
final class Examination {
  private static final String OPERATOR_READ = "operator = \"read\"";
  static final String SERVICE_READ = "service_prefix \"\" { policy = \"read\" }";
  static final String NODE_READ = "node_prefix \"\" { policy = \"read\" }";
  private static final String AGENT_READ = "agent_prefix \"\" { policy = \"read\" }";
  private static final String SERVERS =
      "the ports, disks, memory, certificates, settings and snapshots of the servers";
  private static final String HEALTH = "the health of the servers and their failure tolerance";
  private static final String MEMBERS = "failed members and releases";
  private static final String UNKNOWN_TOKEN =
      """
      The servers do not know this token. A restored cluster has the tokens of its snapshot.\
      """;

  private static final int UNHEALTHY = 429;

  private final Function<String, CompletableFuture<Reply>> api;
  private final Report report;

  private boolean leaderless;

  /// Whether a refusal says nothing about the token, because the agent cannot look it up.
  private boolean unverifiable;

  private boolean reportedUnverifiable;

  /// The collected facts. A part that could not be read is empty.
  ///
  /// @param agent the vitals of the agent that was asked
  /// @param leader its address, or an empty text if the servers know none
  /// @param servers the elements of `/v1/operator/vitals`
  /// @param health autopilot's view
  /// @param upgrade the response of `/v1/operator/upgrade`, which has the state version.
  /// @param conflicts those of the agent and of the catalog
  /// @param peers the Raft group as a server sees it, if there is no leader and none was examined
  /// @param watchKeys the names of the keys of shared watches
  /// @param leaderError why the agent could not ask a server for the leader
  /// @param faults of an agent whose vitals could not be read
  /// @param loading the progress of the agent, if it is a server that is still starting
  record Facts(
      Optional<Fact> agent,
      Optional<String> leader,
      List<Fact> servers,
      Optional<Fact> health,
      Optional<Fact> upgrade,
      List<Fact> conflicts,
      List<Fact> members,
      List<Fact> peers,
      List<String> watchKeys,
      String leaderError,
      List<String> faults,
      String loading) {}

  /// @param status 0 if there is no usable response
  /// @param kind empty for a success, and without a usable response
  record Reply(int status, String body, Optional<ErrorKind> kind) {
    /// No usable response.
    static Reply missing(String reason) {
      return new Reply(0, reason, Optional.empty());
    }

    boolean is(ErrorKind expected) {
      return kind.equals(Optional.of(expected));
    }

    /// Whether a rate limit has refused the request. Autopilot reports bad health with the same
    /// status, but in JSON.
    boolean isRefusal() {
      return status == UNHEALTHY && !body.startsWith("{");
    }
  }

  /// @param api sends a GET request for a path, as the caller
  Examination(Function<String, CompletableFuture<Reply>> api, Report report) {
    this.api = api;
    this.report = report;
  }

  Report.Result run() {
    // In an outage, each of these can take seconds, so they run at the same time.
    CompletableFuture<Reply> own = api.apply("/v1/agent/vitals");
    CompletableFuture<Reply> ofServers = api.apply("/v1/operator/vitals");
    CompletableFuture<Reply> pool = api.apply("/v1/internal/ui/agents");
    Reply status = get("/v1/status/leader?stale");
    Optional<String> leader = read("the leader", "", status).map(it -> it.json().asString(""));
    leaderless = leader.orElse("").isEmpty();
    Optional<CompletableFuture<Reply>> upgrade =
        leaderless ? Optional.empty() : Optional.of(api.apply("/v1/operator/upgrade"));
    Fact open =
        leaderless || own.join().status() != 200
            ? read("the faults of this agent", "", get("/v1/internal/faults")).orElse(Fact.NONE)
            : Fact.NONE;
    unverifiable = leaderless && !open.isTrue("StoresTokens");
    Optional<Fact> agent = read("this agent", AGENT_READ, own.join());
    List<Fact> servers =
        read(SERVERS, OPERATOR_READ, ofServers.join()).orElse(Fact.NONE).elements();
    Optional<Fact> health =
        leaderless
            ? Optional.empty()
            : read(HEALTH, OPERATOR_READ, get("/v1/operator/autopilot/health"));
    var facts =
        new Facts(
            agent,
            leader,
            servers,
            health,
            upgrade.map(CompletableFuture::join).flatMap(this::upgrade),
            conflicts(agent.isPresent(), health.isPresent()),
            members(agent, pool.join()),
            leader.equals(Optional.of("")) && servers.isEmpty() ? peers() : List.of(),
            leaderless ? List.of() : watchKeys(),
            status.status() >= 500
                ? "asking a server for the leader fails with status " + status.status()
                : "",
            open.texts("Faults"),
            open.text("Loading"));
    new Diagnosis(facts, report).run();
    if (!leaderless) {
      examineOutageTracking();
      examineRefusals();
    }
    return report.result();
  }

  /// The request needs no permission, and selects a service so that the response stays small. A
  /// failure is not reported: other requests fail too.
  private void examineOutageTracking() {
    Reply reply = get("/v1/health/outages?service=consul");
    if (reply.status() == 200
        && read("the activity log", "", reply).filter(it -> !it.isTrue("Enabled")).isPresent()) {
      report.add(Report.Severity.WARNING, Problem.ACTIVITY_LOG_OFF, "outages are not tracked");
    }
  }

  /// The list has what the token may read. A failure is not reported: other requests fail too.
  private void examineRefusals() {
    Reply reply = get(RefusalFindings.PATH);
    if (reply.status() == 200) {
      read("refused configurations", "", reply)
          .ifPresent(checks -> RefusalFindings.add(checks.elements(), report));
    }
  }

  /// The list has what the token may read. A failure is not reported: other requests fail too.
  private List<String> watchKeys() {
    Reply reply = get(WatchFindings.KEYS_PATH);
    Fact keys =
        reply.status() == 200 ? read("shared watches", "", reply).orElse(Fact.NONE) : Fact.NONE;
    return keys.elements().stream().map(key -> key.json().asString("")).toList();
  }

  /// A server checks the token for this request, so it also works on a client agent that cannot. A
  /// refusal is not reported, because the servers are a gap in the report already.
  private List<Fact> peers() {
    Reply reply = get("/v1/operator/raft/configuration?stale");
    return reply.status() == 200
        ? read(SERVERS, "", reply).orElse(Fact.NONE).objects("Servers")
        : List.of();
  }

  /// A refusal is not reported, because the report has its cause already: a missing permission.
  private Optional<Fact> upgrade(Reply reply) {
    return reply.status() == 403 ? Optional.empty() : read("the state version", "", reply);
  }

  /// Asks only where a request with the same permission has succeeded, so no gap is reported twice.
  private List<Fact> conflicts(boolean ofAgent, boolean ofLeader) {
    List<Reply> replies = new ArrayList<>();
    if (ofAgent) {
      replies.add(get("/v1/internal/agent-conflicts"));
    }
    if (ofLeader) {
      replies.add(get("/v1/internal/conflicts"));
    }
    return replies.stream()
        .flatMap(reply -> read(RegistrationFindings.CONFLICTS, "", reply).stream())
        .toList();
  }

  private Reply get(String path) {
    return api.apply(path).join();
  }

  private void skipUnverifiable() {
    if (!reportedUnverifiable) {
      reportedUnverifiable = true;
      report.skip(
          "everything that ACLs protect",
          "the agent cannot look up permissions while it reaches no leader",
          "Repair the problems above. For details, run the command on a server that was running"
              + " before the outage, or read the logs.");
    }
  }

  /// The list silently omits the members that the token may not read.
  private List<Fact> members(Optional<Fact> agent, Reply reply) {
    Optional<List<Fact>> members = read(MEMBERS, NODE_READ, reply).map(Fact::elements);
    long expected =
        agent
            .filter(own -> !own.object("Protection").text("ACLPolicy").isEmpty())
            .map(own -> own.number("Members"))
            .orElse(1L);
    if (members.isPresent() && members.get().size() < expected) {
      String reason = "the token may read only " + members.get().size() + " of the members";
      if (unverifiable) {
        skipUnverifiable();
      } else {
        report.skip(MEMBERS, reason, adviceForToken(NODE_READ));
      }
    }
    return members.orElse(List.of());
  }

  private Optional<Fact> read(String subject, String rule, Reply reply) {
    String advice = "Repair the problems above, or read the agent's log.";
    String reason = reply.body();
    if (reply.status() == 200 || (reply.status() == UNHEALTHY && !reply.isRefusal())) {
      try {
        return Optional.of(
            new Fact(JsonReader.read(reason.getBytes(StandardCharsets.UTF_8), Integer.MAX_VALUE)));
      } catch (JsonDecodeException e) {
        reason = "malformed response: " + e.getMessage();
      }
    } else if (reply.status() == 403 && !rule.isEmpty() && !reply.is(ErrorKind.BLOCKED)) {
      boolean unknown = reply.is(ErrorKind.UNKNOWN_TOKEN);
      if (unverifiable || (leaderless && unknown)) {
        skipUnverifiable();
        return Optional.empty();
      }
      advice = unknown ? UNKNOWN_TOKEN : adviceForToken(rule);
    }
    report.skip(subject, reason.isEmpty() ? "status " + reply.status() : reason, advice);
    return Optional.empty();
  }

  static String adviceForToken(String rule) {
    return "Pass a token with the rule "
        + rule
        + ": log in, or use -token-file or CONSUL_HTTP_TOKEN.";
  }
}
