package org.consulkv.http.agent;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.Sidecar;
import org.consulkv.http.agent.definition.DefinitionBodyReader;
import org.consulkv.http.discovery.catalog.RegisterRoutes;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.registry.local.LocalPermissions;
import org.consulkv.registry.local.LocalService;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instance;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instances;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.catalog.CatalogResources;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;

/// The services of the local agent or [agentless ones][RegistryChoice], and maintenance mode:
/// `/v1/agent/services`, `/v1/agent/service/…` and `/v1/agent/maintenance`.
public final class ServiceRoutes {
  private final LocalState state;
  private final LocalPermissions permissions;
  private final Registrations registrations;
  private final ServiceJson serviceJson;
  private final WaitTimes waits;
  private final LocalChanges changes;
  private final LocalFilters filters;
  private final RegistryChoice registry;
  private final AgentlessRequests agentless;

  public ServiceRoutes(
      LocalState state,
      Registrations registrations,
      String datacenter,
      WaitTimes waits,
      LocalChanges changes,
      LocalFilters filters,
      RegistryChoice registry,
      AgentlessRequests agentless) {
    this.registry = registry;
    this.agentless = agentless;
    this.state = state;
    permissions = new LocalPermissions(state);
    this.registrations = registrations;
    this.waits = waits;
    this.changes = changes;
    this.filters = filters;
    serviceJson = new ServiceJson(datacenter);
  }

  public void addTo(Routes routes) {
    List.of(
            routes
                .at("/v1/agent/services")
                .on("GET", RouteGuard.FILTERED, this::services)
                .describe("listLocalServices", "List the agent's services", ApiType.SERVICE.map())
                .takes(Parameter.FILTER)
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION)
                .documentsHeader("X-Consul-Warning"),
            routes
                .at("/v1/agent/service/{id}")
                .onBlockingGet(RouteGuard.DECIDED_BY_ENDPOINT, this::service)
                .describe("readLocalService", "Read a service of the agent", ApiType.SERVICE)
                .with(Route.Trait.BLOCKS_ON_HASH),
            routes
                .at("/v1/agent/service/register")
                .orderedBy(RegistrySubjects.REGISTER_SERVICE)
                .on(
                    "PUT",
                    RouteGuard.DECIDED_BY_ENDPOINT,
                    DefinitionBodyReader.service(this::register))
                .describe("registerService", "Register a service")
                .takes(Parameter.REPLACE_EXISTING_CHECKS)
                .documentsHeader("X-Consul-Warning")
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION)
                .documentsBody(ApiType.SERVICE_DEFINITION),
            routes
                .at("/v1/agent/service/deregister/{id}")
                .orderedBy(RegistrySubjects.DEREGISTER_SERVICE)
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::deregister)
                .describe("deregisterService", "Remove a service from the agent")
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION),
            routes
                .at("/v1/agent/service/maintenance/{id}")
                .orderedBy(RegistrySubjects.MAINTAIN_SERVICE)
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::maintainService)
                .describe(
                    "setServiceMaintenance", "Enable or disable maintenance mode for a service")
                .takes(Parameter.ENABLE, Parameter.REASON)
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION))
        .forEach(route -> RegistryChoice.declare(route.with(Route.Trait.REFUSES_NAMESPACES)));
    routes
        .at("/v1/agent/maintenance")
        .on("PUT", RouteGuard.NODE_WRITE, this::maintainNode)
        .describe("setNodeMaintenance", "Enable or disable maintenance mode for the node")
        .takes(Parameter.ENABLE, Parameter.REASON);
  }

  private void services(ApiRequest request) {
    registry.chooseForList(
        request,
        !state.isEmpty(),
        () -> list(request, Listing.ofLocal(localServices(request))),
        options ->
            agentless.list(
                request,
                Instances.ALL,
                options,
                found ->
                    list(
                        request,
                        RegistryChoice.merged(
                            request,
                            localServices(request),
                            found.map(all -> all.map(Instance::service)),
                            Service::id))));
  }

  private List<Service> localServices(ApiRequest request) {
    return request
        .caller()
        .readable(
            AgentPermissions.SERVICES,
            state.services().stream().map(LocalService::service).toList());
  }

  private void list(ApiRequest request, Listing<Service> readable) {
    String filter = request.query().first(Parameter.FILTER);
    request.follow(
        filters.select(
            request.caller().id(),
            filter,
            text -> Filter.parse(text, CatalogSelectors.SERVICE),
            readable),
        services ->
            services.send(request, request.reply(200), json -> serviceJson.map(json, services)));
  }

  private void service(ApiRequest request) {
    String id = request.restText();
    long waitNanos = waits.nanos(wait(request));
    Runnable local =
        () -> new BlockingServiceRead(request, state, serviceJson, id).answer(waitNanos);
    if (id.isEmpty()) {
      local.run();
    } else {
      choose(
          request,
          id,
          local,
          () -> new AgentlessServiceRead(request, agentless, serviceJson, id, waitNanos).answer());
    }
  }

  private void choose(ApiRequest request, String id, Runnable local, Runnable replicated) {
    registry.choose(request, () -> state.service(id).isPresent(), local, replicated);
  }

  private static Duration wait(ApiRequest request) {
    String wait = request.query().first(Parameter.WAIT);
    try {
      return wait.isEmpty() ? Duration.ZERO : GoDuration.parse(wait);
    } catch (IllegalArgumentException e) {
      throw ApiRequest.badRequest("Invalid wait time");
    }
  }

  private void register(ApiRequest request, ServiceDefinition definition) {
    request
        .caller()
        .audit()
        .concerns(() ->
            Stream.of(
                    CatalogResources.of(definition.service()).stream(),
                    definition.checks().stream().map(check -> "check:" + check.id()),
                    definition
                        .sidecar()
                        .map(_ -> "service:" + Sidecar.idFor(definition.service().id()))
                        .stream())
                .flatMap(names -> names)
                .toList());

    boolean replaces = request.query().isOn(Parameter.REPLACE_EXISTING_CHECKS);
    registry.choose(
        request,
        () -> false,
        () -> registerLocally(request, definition, replaces),
        () -> agentless.register(request, definition, replaces));
  }

  private void registerLocally(ApiRequest request, ServiceDefinition definition, boolean replaces) {
    Registrant registrant = RegistrantHeader.of(request);
    List<ServiceDefinition> all =
        Stream.concat(
                Stream.of(definition),
                definition.sidecar().map(it -> it.toDefinition(definition, 0)).stream())
            .toList();
    registry.registerLocally(
        request,
        permissions.toRegister(definition),
        all.stream().map(it -> it.service().id()).toList(),
        all.stream().flatMap(it -> it.checks().stream()).toList(),
        () ->
            changes.apply(
                request,
                () -> permissions.toRegister(definition),
                () -> registrations.register(definition, Origin.REMOTE, replaces, registrant)));
  }

  private void deregister(ApiRequest request) {
    String id = request.restText();
    if (id.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "ServiceID missing");
    }
    long registrant = RegistrantHeader.of(request).id();
    choose(
        request,
        id,
        () ->
            changes.apply(
                request,
                () -> toDeregister(id),
                () -> {
                  registrations.requireHolder(id, registrant);
                  registrations.deregisterService(id, request.head().token());
                }),
        () -> agentless.deregister(request, id, ""));
  }

  private Permission toDeregister(String id) {
    if (state.service(id).isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND,
          "Unknown service ID "
              + Quoting.go(id)
              + ": this agent has no service with that ID"
              + RegistryChoice.HINT);
    }
    return permissions.toDeregisterService(id);
  }

  private void maintainService(ApiRequest request) {
    String id = RequiredPath.rest(request, "Missing service ID");
    boolean enable = RegisterRoutes.enable(request);
    String reason = request.query().first(Parameter.REASON);
    choose(
        request,
        id,
        () ->
            changes.apply(
                request,
                () -> permissions.toChangeService(id),
                () -> registrations.maintainService(id, enable, reason, request.head().token())),
        () -> {
          changes.refuseIfOvertaken(request); // its operation does not carry its delay
          agentless.maintain(request, id, enable, reason);
        });
  }

  private void maintainNode(ApiRequest request) {
    boolean enable = RegisterRoutes.enable(request);
    String reason = request.query().first(Parameter.REASON);
    changes.apply(
        request, () -> registrations.maintainNode(enable, reason, request.head().token()));
  }
}
