package org.consulkv.http.agent.diagnostics;

import static org.consulkv.server.format.json.JsonTypes.TEXTS;

import java.util.List;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.runtime.diagnostics.Diagnostics;
import org.consulkv.runtime.diagnostics.Diagnostics.ServerDiagnostics;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AgentDiagnostics;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AlertDelivery;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AlertWatch;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Backups;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Certificate;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Condition;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Disk;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Link;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Protection;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Replica;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;

/// `GET /v1/agent/vitals`, `/v1/operator/vitals` and `/v1/internal/faults`, the facts that the
/// doctor judges. The agent that receives a request answers it, so they work without a leader.
/// Consul has none of them.
public record DoctorRoutes(Diagnostics diagnostics) {
  private static final JsonMapping<Protection> PROTECTION =
      JsonMapping.of(Protection.class)
          .field("ACLPolicy")
          .field("GossipEncrypted")
          .field("CallsVerified")
          .field("RemoteScripts")
          .field("OpenWithoutToken");
  private static final JsonMapping<Disk> DISK =
      JsonMapping.of(Disk.class)
          .field("Path")
          .field("TotalBytes")
          .field("FreeBytes")
          .field("SyncMicros")
          .field("RepairedMillis")
          .field("Error")
          .field("Fault");
  private static final JsonMapping<Replica> REPLICA =
      JsonMapping.of(Replica.class)
          .field("Leader")
          .field("Voter")
          .field("Voters")
          .field("BootstrapExpect")
          .field("StoreBytes")
          .field("CapacityBytes")
          .field("Differing")
          .field("ConsulClients")
          .field("Conflicts")
          .field("Unsupported")
          .field("StrandedAgents");
  private static final JsonMapping<Backups> BACKUPS =
      JsonMapping.of(Backups.class)
          .field("IntervalMillis")
          .field("LatestMillis")
          .field("Error")
          .field("ErrorMillis");
  private static final JsonMapping<Certificate> CERTIFICATE =
      JsonMapping.of(Certificate.class)
          .field("Purpose")
          .field("ExpiresMillis")
          .field("Renewed")
          .field("Error");
  private static final JsonMapping<Link> LINK =
      JsonMapping.of(Link.class)
          .field("Node")
          .field("Failed")
          .field("ServerAddress")
          .field("ServerError")
          .field("ServerFault")
          .field("GossipAddress")
          .field("GossipError")
          .field("Attempts")
          .field("LostAttempts")
          .field("RoundTripMicros");
  private static final JsonMapping<Condition> CONDITION =
      JsonMapping.of(Condition.class).field("Node").field("Cause").field("Detail").field("Awaited");

  private static final JsonMapping<AlertWatch> WATCH =
      JsonMapping.of(AlertWatch.class)
          .field("Name")
          .field("TokenStatus")
          .field("HandlerProblem")
          .computed(
              "Delivery",
              JsonMapping.of(AlertDelivery.class)
                  .field("Sender")
                  .field("LagMillis")
                  .field("LastError")
                  .field("ErrorTime")
                  .field("Failing")
                  .field("HeartbeatError"),
              watch -> watch.delivery().orElse(null),
              FieldOption.NULLABLE);

  private static final JsonMapping<AgentDiagnostics> AGENT =
      JsonMapping.of(AgentDiagnostics.class)
          .field("Node")
          .field("Server")
          .field("TimeMillis")
          .field("UptimeMillis")
          .field("Members")
          .field("Protection", PROTECTION)
          .field("Disk", DISK)
          .field("Replica", REPLICA)
          .field("Backups", BACKUPS)
          .field("Certificates", CERTIFICATE.list())
          .field("Links", LINK.list())
          .field("AgentToken")
          .field("DNSToken")
          .field("Conditions", CONDITION.list())
          .field("JoinError")
          .field("Faults")
          .field("RefusedRegistrations")
          .field("Agentless")
          .field("OverloadStartMillis")
          .field("OverloadEndMillis")
          .field("OverloadRefusals")
          .field("Watches", WATCH.list());
  private static final JsonMapping<ServerDiagnostics> SERVER =
      JsonMapping.of(ServerDiagnostics.class)
          .field("Node")
          .field("Vitals", "diagnostics", AGENT, FieldOption.NULLABLE)
          .field("ClockOffsetMillis")
          .field("Error");

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/vitals")
        .with(Route.Trait.LONG_RUNNING)
        .on("GET", RouteGuard.AGENT_READ, this::agent)
        .describe("examineAgent", "Examine the agent, for consul doctor", ApiType.OBJECT);
    routes
        .at("/v1/operator/vitals")
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.OPERATOR_READ, this::servers)
        .describe("examineServers", "Examine each server, for consul doctor", ApiType.OBJECT.list())
        .answeredBy(Placement.AGENT);
    routes
        .at("/v1/internal/faults")
        .on("GET", RouteGuard.NONE, this::faults)
        .describe(
            "listFaults",
            "List the faults that prevent the agent from verifying tokens",
            ApiType.OBJECT)
        .answeredBy(Placement.AGENT);
  }

  private void faults(ApiRequest request) {
    request.follow(diagnostics.faults(), faults -> respond(request, faults));
  }

  private void respond(ApiRequest request, List<String> faults) {
    request.json(json -> {
      json.writeStartObject();
      json.writeBooleanProperty("StoresTokens", diagnostics.storesTokens());
      json.writeStringProperty("Loading", diagnostics.loading());
      json.writeName("Faults");
      TEXTS.write(json, faults);
      json.writeEndObject();
    });
  }

  private void agent(ApiRequest request) {
    request.follow(diagnostics.ofAgent(), own -> request.json(json -> AGENT.write(json, own)));
  }

  private void servers(ApiRequest request) {
    request.follow(
        diagnostics.ofServers(request.effectiveToken()),
        servers -> request.json(json -> SERVER.list().write(json, servers)));
  }
}
