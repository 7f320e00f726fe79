package org.consulkv.cli.doctor;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.json.JsonObject;

/// Collects facts with at most six requests, whatever the size of the cluster. A request that fails
/// leaves a gap in the report, and the others are still sent.
///
/// Threading: confined to one thread.
final class Examination {
  private static final String OPERATOR_READ = "operator = \"read\"";
  private static final String NODE_READ = "node_prefix \"\" { policy = \"read\" }";
  private static final String AGENT_READ = "agent_prefix \"\" { policy = \"read\" }";
  private static final String MEMBERS = "failed members and releases";
  private static final String UNKNOWN_TOKEN =
      """
      The servers do not know this token. A restored cluster has the tokens of its snapshot.\
      """;
  private static final int UNHEALTHY = 429;

  private final Client client;
  private final Report report;
  private String leaderError = "";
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
  /// @param leaderError why the agent could not ask a server for the leader
  /// @param faults of an agent whose vitals could not be read
  /// @param loading the progress of the agent, if it is a server that is still starting
  record Facts(
      Optional<JsonObject> agent,
      Optional<String> leader,
      List<JsonObject> servers,
      Optional<JsonObject> health,
      List<JsonObject> members,
      String leaderError,
      List<String> faults,
      String loading) {}

  Examination(Client client, Report report) {
    this.client = client;
    this.report = report;
  }

  /// Returns nothing if the agent does not answer.
  Optional<Facts> run() {
    Response first;
    try {
      first = client.get("/v1/agent/vitals").send();
    } catch (ClientError e) {
      if (Reachability.isExpiry(e.text())) {
        report.cause(
            Problem.CERTIFICATE_EXPIRES,
            "the HTTPS certificate of the agent has expired, or is not valid yet");
      }
      report.skip("the agent and its cluster", e.text(), adviceForConnection(e.text()));
      return Optional.empty();
    }
    if (first.status() == 400 || first.status() == 404) {
      String error = first.unexpected().text();
      report.skip("the agent and its cluster", error, adviceForConnection(error));
      return Optional.empty();
    }
    Optional<String> leader =
        read("the leader", "", this::askForLeader, response -> JsonObject.textOf(response.json()));
    leaderless = leader.orElse("").isEmpty();
    JsonObject open = leaderless || first.status() != 200 ? publicFacts() : new JsonObject();
    unverifiable = leaderless && !open.isTrue("StoresTokens");
    Optional<JsonObject> agent = read("this agent", AGENT_READ, () -> first, Examination::object);
    List<JsonObject> servers = servers();
    Optional<JsonObject> health =
        leader
            .filter(address -> !address.isEmpty())
            .flatMap(_ ->
                read(
                    "the health of the servers and their failure tolerance",
                    OPERATOR_READ,
                    client.get("/v1/operator/autopilot/health")::send,
                    Examination::object));
    List<String> faults = open.list("Faults").stream().map(JsonObject::textOf).toList();
    return Optional.of(
        new Facts(
            agent,
            leader,
            servers,
            health,
            members(agent),
            leaderError,
            faults,
            open.text("Loading")));
  }

  private Response askForLeader() {
    Response response = client.get("/v1/status/leader").param("stale", "").send();
    if (response.status() >= 500) {
      leaderError = "asking a server for the leader fails with status " + response.status();
      throw new ClientError(leaderError);
    }
    return response;
  }

  /// Agents of release 1.0.0 lack the route.
  private JsonObject publicFacts() {
    try {
      Response response = client.get("/v1/internal/faults").send();
      return response.status() == 200 ? object(response) : new JsonObject();
    } catch (ClientError e) {
      report.skip("the faults of this agent", e.text(), adviceForConnection(e.text()));
      return new JsonObject();
    }
  }

  private void skipUnverifiable() {
    if (!reportedUnverifiable) {
      reportedUnverifiable = true;
      report.skip(
          "everything that access control protects",
          "the agent cannot look up permissions while it reaches no leader",
          "Repair the problems above. For details, run the command on a server that was running"
              + " before the outage, or read the logs.");
    }
  }

  private List<JsonObject> servers() {
    List<JsonObject> servers =
        list(
                "the ports, disks, memory, certificates, settings and snapshots of the servers",
                OPERATOR_READ,
                "/v1/operator/vitals")
            .orElse(List.of());
    for (JsonObject server : servers) {
      if (!server.text("Error").isEmpty()) {
        report.skip(
            "the server " + server.text("Node"),
            server.text("Error"),
            "Run \"consul doctor\" on that server, or read its log.");
      }
    }
    return servers;
  }

  /// The list silently omits the members that the token may not read.
  private List<JsonObject> members(Optional<JsonObject> agent) {
    Optional<List<JsonObject>> members = list(MEMBERS, NODE_READ, "/v1/internal/ui/agents");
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

  private Optional<List<JsonObject>> list(String subject, String rule, String path) {
    return read(
        subject, rule, client.get(path)::send, response -> JsonObject.objectsOf(response.json()));
  }

  private <T> Optional<T> read(
      String subject, String rule, Supplier<Response> request, Function<Response, T> reader) {
    String advice = "Repair the problems above, or read the agent's log.";
    try {
      Response response = request.get();
      boolean unhealthy =
          response.status() == UNHEALTHY && response.header("Content-Type").contains("json");
      if (response.status() == 200 || unhealthy) {
        return Optional.of(reader.apply(response));
      }
      ClientError error = response.unexpected();

      if (response.status() == 403 && !rule.isEmpty()) {
        boolean unknown = error.text().contains("ACL not found");
        if (unverifiable || (leaderless && unknown)) {
          skipUnverifiable();
          return Optional.empty();
        }
        advice = unknown ? UNKNOWN_TOKEN : adviceForToken(rule);
      }
      throw error;
    } catch (ClientError e) {
      report.skip(subject, e.text(), advice);
      return Optional.empty();
    }
  }

  private static JsonObject object(Response response) {
    if (response.json() instanceof JsonObject object) {
      return object;
    }
    throw new ClientError("the response is not a JSON object");
  }

  private static String adviceForToken(String rule) {
    return "Pass a token with the rule " + rule + " in -token-file or CONSUL_HTTP_TOKEN.";
  }

  private static String adviceForConnection(String error) {
    if (error.contains("404")) {
      return "Check that the address is that of an agent of consul-kv.";
    }
    if (error.matches("(?is).*(tls|x509|certificate|handshake|HTTPS server).*")) {
      return "For HTTPS, start the address with https://, and set CONSUL_CACERT. If the agent"
          + " verifies clients, also set CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY.";
    }
    return "Check that the agent runs (\"systemctl status consul\", \"journalctl -u consul\"), and"
        + " that -http-addr or CONSUL_HTTP_ADDR matches its client_addr and port.";
  }
}
