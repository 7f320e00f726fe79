package org.consulkv.http.agent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.environment.AgentException;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.Parameter;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Membership of the gossip pools: `/v1/agent/join` and `/v1/agent/force-leave`.
///
/// @param mayBlock runs blocking work
public record MembershipRoutes(Agent agent, Executor mayBlock) {

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/join/{address}")
        .with(Route.Trait.LONG_RUNNING)
        .on("PUT", RouteGuard.AGENT_WRITE, this::join)
        .describe("joinCluster", "Join another agent's gossip pool")
        .takes(Parameter.WAN);
    routes
        .at("/v1/agent/force-leave/{node}")
        .with(Route.Trait.LONG_RUNNING)
        .on("PUT", RouteGuard.OPERATOR_WRITE, this::forceLeave)
        .describe("forceLeave", "Mark a failed member as left")
        .takes(Parameter.PRUNE, Parameter.WAN);
  }

  /// Whether the request concerns the WAN pool: `?wan` with any value, as in Consul. Without a
  /// value it has no effect.
  static boolean namesWan(ApiRequest request) {
    return !request.query().first(Parameter.WAN).isEmpty();
  }

  private void join(ApiRequest request) {
    String address = request.restText();
    boolean wan = namesWan(request) && request.query().hasUnlessFalse(Parameter.WAN);
    change(request, () -> agent.join(address, wan));
  }

  private void forceLeave(ApiRequest request) {
    String node = request.restText();
    boolean prune = request.query().hasUnlessFalse(Parameter.PRUNE);
    boolean wan = request.query().hasUnlessFalse(Parameter.WAN);
    String token = request.effectiveToken();
    change(request, () -> agent.forceLeave(node, prune, wan, token));
  }

  private void change(ApiRequest request, Runnable change) {
    request.follow(
        CompletableFuture.runAsync(
            () -> {
              try {
                change.run();
              } catch (AgentException e) {
                throw new ApiException(ErrorKind.REFUSED, String.valueOf(e.getMessage()), e);
              }
            },
            mayBlock),
        _ -> request.ok());
  }
}
