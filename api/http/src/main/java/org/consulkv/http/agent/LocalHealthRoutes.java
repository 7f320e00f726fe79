package org.consulkv.http.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.registry.local.LocalHealth;
import org.consulkv.registry.local.LocalState;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instance;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instances;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.jspecify.annotations.Nullable;

/// The health of local services or [agentless ones][RegistryChoice], which also determines the HTTP
/// status: `/v1/agent/health/service/…`.
public final class LocalHealthRoutes {
  private final LocalState state;
  private final ServiceJson serviceJson;
  private final LocalFilters filters;
  private final RegistryChoice registry;
  private final AgentlessRequests agentless;

  public LocalHealthRoutes(
      LocalState state,
      String datacenter,
      LocalFilters filters,
      RegistryChoice registry,
      AgentlessRequests agentless) {
    this.filters = filters;
    this.registry = registry;
    this.agentless = agentless;
    this.state = state;
    serviceJson = new ServiceJson(datacenter);
  }

  public void addTo(Routes routes) {
    RegistryChoice.declare(
        routes
            .at("/v1/agent/health/service/id/{id}")
            .on("GET", RouteGuard.DECIDED_BY_ENDPOINT, this::byId)
            .describe(
                "readLocalHealth",
                "Read the health of a service of the agent; the status is 429 for a warning and 503"
                    + " if it is critical",
                ApiType.LOCAL_HEALTH.or(ApiType.STRING),
                ApiType.TEXT)
            .takes(Parameter.FORMAT_HEALTH)
            .documentsStatus(404, 429, 503));
    RegistryChoice.declare(
        routes
            .at("/v1/agent/health/service/name/{service}")
            .on("GET", RouteGuard.on(Resource.SERVICE, Access.READ), this::byName)
            .describe(
                "listLocalHealth",
                "Read the health of the agent's services of one name",
                ApiType.LOCAL_HEALTH.list(),
                ApiType.TEXT)
            .takes(Parameter.FORMAT_HEALTH)
            .documentsHeader("X-Consul-Warning")
            .documentsRequestHeader(RegistrantHeader.DESCRIPTION)
            .documentsStatus(404, 429, 503));
  }

  private void byId(ApiRequest request) {
    String id = request.restText();
    if (id.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "Bad request: Missing serviceID");
    }
    registry.choose(
        request,
        () -> state.service(id).isPresent(),
        () ->
            respond(request, id, state.service(id).map(it -> LocalHealth.of(state, it.service()))),
        () ->
            agentless.read(
                request,
                new Instances(id, ""),
                QueryOptions.DEFAULT,
                found -> respond(request, id, healthOf(found).stream().findFirst())));
  }

  private static Listing<LocalHealth> healthOf(Listing<Instance> instances) {
    return instances.map(all -> all.map(it -> new LocalHealth(it.service(), it.checks())));
  }

  private void respond(ApiRequest request, String id, Optional<LocalHealth> found) {
    if (found.isEmpty()) {
      unknownId(request, "ServiceId " + id + " not found");
      return;
    }
    LocalHealth health = found.get();
    request
        .caller()
        .require(AgentPermissions.toReadService(health.service().name()).concealingName());
    if (wantsText(request)) {
      text(request, httpStatus(health.status()), health.status().text());
    } else {
      request
          .responder()
          .json(
              reply(request, httpStatus(health.status()), health.status().text()),
              json -> LocalHealthJson.write(json, health, serviceJson));
    }
  }

  private static void unknownId(ApiRequest request, String reason) {
    request
        .responder()
        .json(
            reply(request, 404, reason),
            json -> {
              if (wantsText(request)) {
                json.writeString(reason);
                return;
              }
              json.writeStartObject();
              json.writeStringProperty("AggregatedStatus", LocalHealth.Status.CRITICAL.text());
              json.writeNullProperty("Service");
              json.writeNullProperty("Checks");
              json.writeEndObject();
            });
  }

  private void byName(ApiRequest request) {
    String name = request.restText();
    if (name.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "Bad request: Missing service Name");
    }
    List<LocalHealth> local = LocalHealth.named(state, name);
    registry.chooseForList(
        request,
        !local.isEmpty(),
        () -> respond(request, name, Listing.ofLocal(local)),
        options ->
            agentless.list(
                request,
                new Instances("", name),
                options,
                found ->
                    respond(
                        request,
                        name,
                        RegistryChoice.merged(
                            request, local, healthOf(found), it -> it.service().id()))));
  }

  private void respond(ApiRequest request, String name, Listing<LocalHealth> all) {
    request.follow(
        filters.summarize(
            request.caller().id(),
            all,
            it -> it.stream().map(LocalHealth::status).max(Comparator.naturalOrder())),
        worst -> respond(request, name, all, worst.orElse(null)));
  }

  /// @param worst null if there are no instances
  private void respond(
      ApiRequest request,
      String name,
      Listing<LocalHealth> all,
      LocalHealth.@Nullable Status worst) {
    int status = worst == null ? 404 : httpStatus(worst);
    String reason = worst == null ? "ServiceName " + name + " Not Found" : worst.text();
    if (wantsText(request)) {
      text(request, status, reason);
      return;
    }
    all.send(
        request,
        reply(request, status, reason),
        json -> {
          json.writeStartArray();
          for (LocalHealth health : all) {
            LocalHealthJson.write(json, health, serviceJson);
          }
          json.writeEndArray();
        });
  }

  private static int httpStatus(LocalHealth.Status status) {
    return switch (status) {
      case PASSING -> 200;
      case WARNING -> 429;
      case CRITICAL, MAINTENANCE -> 503;
    };
  }

  private static boolean wantsText(ApiRequest request) {
    Optional<String> format = request.query().value(Parameter.FORMAT_HEALTH);
    return format.isPresent()
        ? format.get().equals("text")
        : request.header("Accept").equals("text/plain");
  }

  private static Response reply(ApiRequest request, int status, String reason) {
    // Headers are written with one byte for each character, and the reason may contain any name.
    return request
        .reply(status)
        .errorKind(status == 404 ? ErrorKind.NOT_FOUND : ErrorKind.UNHEALTHY)
        .header(Headers.REASON, new String(reason.getBytes(UTF_8), ISO_8859_1));
  }

  private static void text(ApiRequest request, int status, String text) {
    request.send(
        reply(request, status, text)
            .header(Response.CONTENT_TYPE, "text/plain")
            .body(text.getBytes(UTF_8)));
  }
}
