package org.consulkv.mesh.routes;

import static org.consulkv.mesh.routes.ConnectRequests.destination;
import static org.consulkv.mesh.routes.ConnectRequests.guarded;
import static org.consulkv.mesh.routes.ConnectRequests.source;
import static org.consulkv.server.engine.error.ApiException.refuseUnless;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.http.read.NotFoundFormat;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.mesh.intention.Intention;
import org.consulkv.mesh.intention.IntentionBody;
import org.consulkv.mesh.intention.IntentionJson;
import org.consulkv.mesh.intention.IntentionReads;
import org.consulkv.mesh.intention.IntentionWrites;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.format.filter.Filter;

/// `/v1/connect/intentions`, except `check`.
public record IntentionRoutes(ReadHandler reading) {

  public static final ResponseFormat<List<Intention>> LIST =
      ResponseFormat.list(IntentionJson.INTENTION::write);
  private static final ResponseFormat<Map<String, List<Intention>>> MATCHES =
      ResponseFormat.json(IntentionJson.INTENTION.list().map()::write);
  private static final ResponseFormat<Optional<Intention>> ONE =
      new NotFoundFormat<>(IntentionJson.INTENTION::write, IntentionWrites.NOT_FOUND);

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/intentions")
        .onBlockingGet(RouteGuard.FILTERED, guarded(this::list))
        .describe("listIntentions", "List the intentions", ApiType.INTENTION.list())
        .takes(Parameter.FILTER)
        .on("POST", RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::create))
        .describe("createIntention", "Create an intention with an id", ApiType.CREATED)
        .documentsBody(ApiType.INTENTION)
        .with(Route.Trait.ERRORS_CARRY_META);
    routes
        .at("/v1/connect/intentions/{id}")
        .onBlockingGet(RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::getById))
        .describe("readIntentionById", "Read an intention by its id", ApiType.INTENTION)
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::update))
        .describe("updateIntentionById", "Replace an intention by its id", ApiType.CREATED)
        .documentsBody(ApiType.INTENTION)
        .on("DELETE", RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::deleteById))
        .describe("deleteIntentionById", "Delete an intention by its id", ApiType.BOOL);
    routes
        .at("/v1/connect/intentions/exact")
        .onBlockingGet(RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::get))
        .describe("readIntention", "Read an intention", ApiType.INTENTION)
        .takes(Parameter.SOURCE, Parameter.DESTINATION)
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::put))
        .describe("writeIntention", "Write an intention", ApiType.BOOL)
        .takes(Parameter.SOURCE, Parameter.DESTINATION)
        .documentsBody(ApiType.INTENTION)
        .on("DELETE", RouteGuard.DECIDED_BY_ENDPOINT, guarded(this::delete))
        .describe("deleteIntention", "Delete an intention", ApiType.BOOL)
        .takes(Parameter.SOURCE, Parameter.DESTINATION);
    routes
        .at("/v1/connect/intentions/match")
        .onBlockingGet(
            RouteGuard.of(
                "intention:read",
                request -> IntentionReads.Matching.permission(matchedServices(request))),
            guarded(this::match))
        .describe(
            "matchIntentions", "List the intentions of services", ApiType.INTENTION.list().map())
        .takes(Parameter.BY, Parameter.NAME_SERVICES)
        .with(
            Route.Trait.ERRORS_CARRY_META,
            Route.Trait.REPORTS_CONSISTENCY,
            Route.Trait.CACHED_AND_REFRESHED);
  }

  private void list(ApiRequest request) {
    Filter<Intention> filter =
        Filter.parse(request.query().first(Parameter.FILTER), IntentionJson.SELECTORS);
    reading.answer(request, new IntentionReads.All(filter), LIST);
  }

  private void match(ApiRequest request) {
    String by = ConnectRequests.parameter(request, Parameter.BY);
    refuseUnless(
        by.equals("source") || by.equals("destination"),
        "'by' parameter must be one of 'source' or 'destination'");
    refuseUnless(
        request.query().has(Parameter.NAME_SERVICES), "required query parameter 'name' not set");
    var query = new IntentionReads.Matching(by.equals("source"), matchedServices(request));
    reading.answer(
        request, reading.cached(request, reading.options(request), query), query, MATCHES);
  }

  private static Map<String, String> matchedServices(ApiRequest request) {
    Map<String, String> services = new LinkedHashMap<>();
    for (String name : request.query().all(Parameter.NAME_SERVICES)) {
      services.put(name, IntentionBody.service("name", "", name));
    }
    refuseUnless(
        services.size() <= IntentionReads.MAX_MATCH_NAMES,
        "query parameter 'name' has more than " + IntentionReads.MAX_MATCH_NAMES + " values");
    return services;
  }

  private void get(ApiRequest request) {
    reading.answer(request, new IntentionReads.Exact(source(request), destination(request)), ONE);
  }

  private void getById(ApiRequest request) {
    reading.answer(request, new IntentionReads.ById(request.restText()), ONE);
  }

  private void put(ApiRequest request) {
    var source = source(request);
    var destination = destination(request);
    request.decode(
        IntentionBody::exact,
        body -> confirm(request, new IntentionWrites.Put(source, destination, body)));
  }

  private void delete(ApiRequest request) {
    confirm(request, new IntentionWrites.Delete(source(request), destination(request)));
  }

  private void create(ApiRequest request) {
    request.decode(
        IntentionBody::toCreate,
        body -> request.run(new IntentionWrites.Create(body), id -> sendId(request, id)));
  }

  private void update(ApiRequest request) {
    String id = request.restText();
    request.decode(
        IntentionBody::toUpdate,
        body -> request.run(new IntentionWrites.Update(id, body), _ -> sendId(request, id)));
  }

  private void deleteById(ApiRequest request) {
    confirm(request, new IntentionWrites.DeleteById(request.restText()));
  }

  private static void sendId(ApiRequest request, String id) {
    request.json(json -> TEXT.inside("ID").write(json, id));
  }

  private static void confirm(ApiRequest request, Action<Void> write) {
    request.run(write, _ -> request.json(json -> json.writeBoolean(true)));
  }
}
