package org.consulkv.http.agent;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.http.agent.definition.DefinitionBodyReader;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.stream.Presences;
import org.consulkv.http.stream.ProxyRestarts;
import org.consulkv.registry.local.LocalCheck;
import org.consulkv.registry.local.LocalPermissions;
import org.consulkv.registry.local.LocalState;
import org.consulkv.registry.local.Registrations;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instance;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instances;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;

/// The checks of the local agent or [of agentless instances][RegistryChoice]: `/v1/agent/checks`
/// and `/v1/agent/check/…`.
public final class CheckRoutes {
  private static final Set<String> UPDATE_FIELDS = Set.of("Status", "Output");
  private static final String NOT_WRITTEN =
      "The servers refuse to update this check in the catalog; register it again with a valid"
          + " token";

  private final LocalState state;
  private final LocalPermissions permissions;
  private final Registrations registrations;
  private final LocalChanges changes;
  private final LocalFilters filters;
  private final Presences presences;
  private final RegistryChoice registry;
  private final AgentlessRequests agentless;

  public CheckRoutes(
      LocalState state,
      Registrations registrations,
      LocalChanges changes,
      LocalFilters filters,
      RegistryChoice registry,
      AgentlessRequests agentless,
      ProxyRestarts restarts) {
    presences = new Presences(restarts);
    this.state = state;
    permissions = new LocalPermissions(state);
    this.registrations = registrations;
    this.changes = changes;
    this.filters = filters;
    this.registry = registry;
    this.agentless = agentless;
    registrations.onCheckRemoved(id -> presences.checkRemoved(FoldedName.of(id)));
  }

  public void addTo(Routes routes) {
    List.of(
            routes
                .at("/v1/agent/checks")
                .on("GET", RouteGuard.FILTERED, this::checks)
                .describe("listLocalChecks", "List the agent's health checks", ApiType.CHECK.map())
                .takes(Parameter.FILTER)
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION)
                .documentsHeader("X-Consul-Warning"),
            routes
                .at("/v1/agent/check/register")
                .orderedBy(RegistrySubjects.REGISTER_CHECK)
                .on(
                    "PUT",
                    RouteGuard.DECIDED_BY_ENDPOINT,
                    DefinitionBodyReader.check(this::register))
                .describe("registerCheck", "Register a health check")
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION)
                .documentsBody(ApiType.CHECK_DEFINITION),
            routes
                .at("/v1/agent/check/deregister/{id}")
                .orderedBy(RegistrySubjects.DEREGISTER_CHECK)
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::deregister)
                .describe("deregisterCheck", "Remove a health check from the agent")
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION),
            addReport(routes, "pass", CheckStatus.PASSING),
            addReport(routes, "warn", CheckStatus.WARNING),
            addReport(routes, "fail", CheckStatus.CRITICAL),
            routes
                .at("/v1/agent/check/update/{id}")
                .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::update)
                .describe("updateCheck", "Set the status and output of a TTL check")
                .takes(Parameter.PRESENCE, Parameter.WAIT)
                .documentsHeader("X-Consul-Warning")
                .documentsRequestHeader(RegistrantHeader.DESCRIPTION)
                .documentsBody(ApiType.CHECK_UPDATE))
        .forEach(route -> RegistryChoice.declare(route.with(Route.Trait.REFUSES_NAMESPACES)));
  }

  private Route addReport(Routes routes, String verb, CheckStatus status) {
    return routes
        .at("/v1/agent/check/" + verb + "/{id}")
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, request -> report(request, status))
        .describe(verb + "Check", "Set a TTL check to " + status.text())
        .takes(Parameter.NOTE, Parameter.PRESENCE, Parameter.WAIT)
        .documentsHeader("X-Consul-Warning")
        .documentsRequestHeader(RegistrantHeader.DESCRIPTION);
  }

  private void checks(ApiRequest request) {
    registry.chooseForList(
        request,
        !state.isEmpty(),
        () -> list(request, Listing.ofLocal(localChecks(request))),
        options ->
            agentless.list(
                request,
                Instances.ALL,
                options,
                found -> list(request, withLocalChecks(request, found))));
  }

  private Listing<Check> withLocalChecks(ApiRequest request, Listing<Instance> found) {
    return RegistryChoice.merged(
        request,
        localChecks(request),
        found.map(all -> all.flatMap(it -> it.checks().stream())),
        Check::id);
  }

  private List<Check> localChecks(ApiRequest request) {
    return request
        .caller()
        .readable(AgentPermissions.CHECKS, state.checks().stream().map(LocalCheck::check).toList());
  }

  private void list(ApiRequest request, Listing<Check> readable) {
    String filter = request.query().first(Parameter.FILTER);
    request.follow(
        filters.select(
            request.caller().id(),
            filter,
            text -> Filter.parse(text, CatalogSelectors.CHECK, ""),
            readable),
        checks -> respond(request, checks));
  }

  private static void respond(ApiRequest request, Listing<Check> checks) {
    checks.send(
        request,
        request.reply(200),
        json -> {
          json.writeStartObject();
          for (Check check : checks) {
            json.writeName(check.id());
            CatalogJson.CHECK.write(json, check);
          }
          json.writeEndObject();
        });
  }

  private void register(ApiRequest request, CheckDefinition definition) {
    request
        .caller()
        .audit()
        .concerns(() ->
            definition.serviceId().isEmpty()
                ? List.of("check:" + definition.id())
                : List.of("check:" + definition.id(), "service:" + definition.serviceId()));
    registry.choose(
        request,
        () -> state.service(definition.serviceId()).isPresent(),
        () ->
            registry.registerLocally(
                request,
                permissions.toRegister(definition),
                List.of(),
                List.of(definition),
                () ->
                    changes.apply(
                        request,
                        () -> permissions.toRegister(definition),
                        () -> registrations.register(definition, Origin.REMOTE))),
        () -> agentless.register(request, definition));
  }

  private void deregister(ApiRequest request) {
    String id = request.restText();
    if (id.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "CheckID missing");
    }
    registry.choose(
        request,
        () -> state.check(id).isPresent(),
        () ->
            changes.apply(
                request,
                () -> permissions.toChange(existing(id)),
                () -> registrations.deregisterCheck(id, request.head().token())),
        () -> agentless.deregister(request, "", id));
  }

  /// Clients register a check again when they get status 404.
  private Check existing(String id) {
    return state
        .check(id)
        .map(LocalCheck::check)
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND,
                "Unknown check ID "
                    + Quoting.go(id)
                    + ": this agent has no check with that ID"
                    + RegistryChoice.HINT));
  }

  private void report(ApiRequest request, CheckStatus status) {
    heartbeat(request, status, request.query().first(Parameter.NOTE));
  }

  private void update(ApiRequest request) {
    request.decode(Update::read, update -> heartbeat(request, update.status(), update.output()));
  }

  private record Update(CheckStatus status, String output) {
    static Update read(byte[] body) throws JsonDecodeException {
      JsonObject fields = JsonObject.of(JsonReader.read(body)).onlyKnows(UPDATE_FIELDS);
      String status = fields.text("Status");
      String output = fields.text("Output");
      return new Update(
          CheckStatus.of(status)
              .orElseThrow(() -> ApiRequest.badRequest("Invalid check status: '" + status + "'")),
          output);
    }
  }

  private void heartbeat(ApiRequest request, CheckStatus status, String output) {
    String id = request.restText();
    request.follow(
        request.passes().detectAbandonment(),
        _ ->
            registry.choose(
                request,
                () -> state.check(id).isPresent(),
                () -> localHeartbeat(request, id, status, output),
                () -> agentless.heartbeat(request, id, status, output)));
  }

  private void localHeartbeat(ApiRequest request, String id, CheckStatus status, String output) {
    if (Presences.isRequestedBy(request)) {
      authorize(request, id);
      presences.open(
          request,
          FoldedName.of(id),
          () -> {
            CheckDefinition reached = state.check(id).map(LocalCheck::definition).orElse(null);
            return heartbeat(request, id, status, output)
                .thenApply(_ -> new LocalRegistration(request, id, reached));
          });
    } else {
      CompletableFuture<?> written = heartbeat(request, id, status, output);
      presences.renewed(FoldedName.of(id));
      request.follow(written, _ -> acknowledge(request, id));
    }
  }

  /// Keeps status 200, because the agent has the new status and retries to write it.
  private void acknowledge(ApiRequest request, String id) {
    Response reply = request.reply(200);
    if (state.isRefused(id)) {
      reply.header(Headers.WARNING, NOT_WRITTEN);
    }
    request.send(reply);
  }

  /// Completes when a new status is in the catalog, as [LocalChanges#synced].
  private CompletableFuture<?> heartbeat(
      ApiRequest request, String id, CheckStatus status, String output) {
    Check before = authorize(request, id);
    long registrant = RegistrantHeader.of(request).id();
    registrations.requireHolder(before.serviceId(), registrant); // before its token is kept
    if (request.passes().arrival().isAbandoned()) {
      Beat.of(status.text(), output)
          .asAbandoned()
          .requireNoRevival(before.status(), before.output());
    }
    boolean hasNewToken = state.heartbeatAuthorized(before, request.head().token());
    if (!registrations.heartbeat(id, status, output, registrant)) {
      throw new ApiException(
          ErrorKind.REFUSED, "CheckID " + Quoting.go(id) + " does not have associated TTL");
    }
    boolean isRetried = hasNewToken && state.retryIfRefused(id);
    return before.status().equals(status.text()) && !isRetried
        ? CompletableFuture.completedFuture(null)
        : changes.synced();
  }

  @CanIgnoreReturnValue
  private Check authorize(ApiRequest request, String id) {
    Check check = existing(id);
    request.caller().require(permissions.toChange(check));
    return check;
  }

  /// The local check that a presence request has reached.
  private final class LocalRegistration implements Presences.Registration {
    private final ApiRequest request;
    private final String checkId;
    private final @Nullable CheckDefinition reached;

    LocalRegistration(ApiRequest request, String checkId, @Nullable CheckDefinition reached) {
      this.request = request;
      this.checkId = checkId;
      this.reached = reached;
    }

    @Override
    public String address() {
      return state
          .check(checkId)
          .flatMap(check -> state.service(check.serviceId()))
          .map(local -> local.service().address())
          .filter(address -> !address.isEmpty())
          .orElseGet(() -> state.node().address());
    }

    /// The token, or the service of the check, may have changed since the request was opened.
    @Override
    public CompletableFuture<?> reportLoss(String latestRequest, Duration age) {
      var admitted = new CompletableFuture<Boolean>();
      request
          .passes()
          .authorizeAgain(() -> admitted.complete(true), admitted::completeExceptionally);
      return admitted.thenRun(() -> {
        if (reached != null && state.check(checkId).isPresent()) {
          authorize(request, checkId);
          registrations.presenceLost(reached);
        }
      });
    }
  }
}
