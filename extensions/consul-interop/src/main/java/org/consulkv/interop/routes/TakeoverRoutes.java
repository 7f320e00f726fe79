package org.consulkv.interop.routes;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.interop.takeover.ConsulAgentMonitor.ReleaseGroup;
import org.consulkv.interop.takeover.ConsulAgentMonitor.Unsupported;
import org.consulkv.interop.takeover.ConsulServer;
import org.consulkv.interop.takeover.Mode;
import org.consulkv.interop.takeover.Takeover;
import org.consulkv.interop.takeover.Takeover.Answer;
import org.consulkv.interop.takeover.Takeover.Status;
import org.consulkv.interop.takeover.TakeoverCalls.ServerState;
import org.consulkv.interop.takeover.TakeoverCalls.Settings;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;

/// `/v1/operator/consul-clients`: whether the agents of HashiCorp Consul use these servers. Consul
/// does not have it.
///
/// @param takeover empty without `consul_clients.enabled`
public record TakeoverRoutes(Optional<Takeover> takeover) {
  private static final JsonMapping<Settings> SETTINGS =
      JsonMapping.of(Settings.class)
          .field("Datacenter")
          .field("PrimaryDatacenter")
          .field("ACLPolicy")
          .field("KeyListPolicy")
          .field("GossipEncrypted")
          .field("Certificate")
          .field("VerifyIncoming")
          .field("AutoEncrypt")
          .field("Connect");
  private static final JsonMapping<ServerState> STATE =
      JsonMapping.of(ServerState.class)
          .field("Mode")
          .field("Visible")
          .field("Settings", SETTINGS)
          .computed("Callers", JsonTypes.INT32, state -> state.callers().size());
  private static final JsonMapping<Answer> ANSWER =
      JsonMapping.of(Answer.class)
          .field("Node")
          .field("State", STATE, FieldOption.NULLABLE)
          .field("Error");
  private static final JsonMapping<ConsulServer> CONSUL_SERVER =
      JsonMapping.of(ConsulServer.class)
          .field("Node")
          .field("Address")
          .field("Running")
          .field("Reachable")
          .field("TLSError");
  private static final JsonMapping<ReleaseGroup> RELEASE =
      JsonMapping.of(ReleaseGroup.class)
          .field("Release")
          .computed("Supported", JsonTypes.FLAG, group -> group.support().isServed())
          .computed("Note", JsonTypes.TEXT, group -> group.support().description())
          .field("Count")
          .field("Nodes");
  private static final JsonMapping<Unsupported> UNSUPPORTED =
      JsonMapping.of(Unsupported.class).field("Node").field("Reason");
  private static final JsonMapping<Status> STATUS =
      JsonMapping.of(Status.class)
          .field("Mode")
          .field("Servers", ANSWER.list())
          .field("ConsulServers", CONSUL_SERVER.list())
          .field("Conflicts")
          .field("Arrived")
          .field("Awaited")
          .field("OwnClients")
          .field("Releases", RELEASE.list())
          .field("Unsupported", UNSUPPORTED.list());

  public void addTo(Routes routes) {
    routes
        .at("/v1/operator/consul-clients")
        .with(Route.Trait.NOT_IN_CONSUL)
        .with(Route.Trait.LONG_RUNNING)
        .with(Route.Trait.FOR_OPERATORS)
        .on("GET", RouteGuard.OPERATOR_READ, this::status)
        .describe(
            "readConsulClients", "Read whether the Consul agents use these servers", ApiType.OBJECT)
        .takes(Parameter.TRY_TLS)
        .on("PUT", RouteGuard.OPERATOR_WRITE, this::choose)
        .describe("setConsulClientsMode", "Show the servers to the Consul agents, or hide them")
        .takes(Parameter.MODE)
        .on("DELETE", RouteGuard.OPERATOR_WRITE, this::retire)
        .describe("retireServers", "Make all paused servers leave the pool and stop");
    routes
        .at("/v1/operator/consul-clients/stopped")
        .with(Route.Trait.NOT_IN_CONSUL)
        .with(Route.Trait.FOR_OPERATORS)
        .on("PUT", RouteGuard.OPERATOR_WRITE, this::announceStopped)
        .describe("announceStoppedServers", "Declare the stopped Consul servers failed");
  }

  private void status(ApiRequest request) {
    boolean withTls = request.query().has(Parameter.TRY_TLS);
    request.follow(
        takeover
            .map(it -> it.status(request.effectiveToken(), withTls))
            .orElseGet(() -> CompletableFuture.completedFuture(Status.OFF)),
        status -> request.json(json -> STATUS.write(json, status)));
  }

  private void choose(ApiRequest request) {
    Mode mode =
        Mode.parse(request.query().first(Parameter.MODE))
            .orElseThrow(() -> ApiRequest.badRequest("mode must be standby, serving or paused"));
    request.follow(enabled().choose(mode), _ -> request.ok());
  }

  private void announceStopped(ApiRequest request) {
    request.follow(enabled().announceStopped(), _ -> request.ok());
  }

  private void retire(ApiRequest request) {
    request.follow(enabled().retire(request.effectiveToken()), _ -> request.ok());
  }

  private Takeover enabled() {
    return takeover.orElseThrow(
        () -> new ApiException(ErrorKind.CONFLICT, "consul_clients.enabled is not set"));
  }
}
