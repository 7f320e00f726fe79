package org.consulkv.http.agent;

import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.server.discovery.conflict.Conflicts;
import org.consulkv.server.discovery.conflict.Replacements;
import org.consulkv.server.engine.operation.Placement;

/// The conflicting registrations, for the doctor. Consul has neither route.
///
/// The leader sees those of all agents, but an agent may combine several quick changes into one
/// write. So the agent also reports its own.
public record ConflictRoutes(ReadHandler reading, Replacements local) {
  public void addTo(Routes routes) {
    routes
        .at("/v1/internal/conflicts")
        .mayHavePriority(_ -> true)
        .on("GET", RouteGuard.OPERATOR_READ, this::ofCatalog)
        .describe(
            "listConflicts", "List conflicting registrations, for consul doctor", ApiType.OBJECT)
        .answeredBy(Placement.LEADER);
    routes
        .at("/v1/internal/agent-conflicts")
        .on("GET", RouteGuard.AGENT_READ, this::ofAgent)
        .describe(
            "listAgentConflicts",
            "List the agent's conflicting registrations, for consul doctor",
            ApiType.OBJECT)
        .answeredBy(Placement.AGENT);
  }

  private void ofCatalog(ApiRequest request) {
    reading.read(
        request,
        reading.options(request),
        new Conflicts.Find(),
        (found, _) -> send(request, found));
  }

  private void ofAgent(ApiRequest request) {
    send(request, request.caller().readable(Conflicts.READABLE, Conflicts.of(local)));
  }

  private static void send(ApiRequest request, Conflicts conflicts) {
    request.json(json -> Conflicts.JSON.write(json, conflicts));
  }
}
