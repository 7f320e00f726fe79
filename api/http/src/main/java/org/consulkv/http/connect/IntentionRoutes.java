package org.consulkv.http.connect;

import static org.consulkv.http.connect.ConnectRequests.guarded;
import static org.consulkv.http.connect.ConnectRequests.require;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.consulkv.base.text.FoldedName;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.Denial;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.filter.Filter;
import org.consulkv.server.intention.Intention;
import org.consulkv.server.intention.IntentionQueries;
import org.consulkv.server.intention.IntentionWrites;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;

/// `/v1/connect/intentions`, except `check`.
public final class IntentionRoutes {
  private static final int MAX_MATCH_NAMES = 128;
  private static final ResultFilter<Optional<Intention>> REQUIRE_READABLE =
      ResultFilter.of(
          (caller, found) -> {
            found.ifPresent(intention -> requirePermission(intention.isReadableBy(caller)));
            return found;
          },
          Resource.INTENTION);

  private final ReadHandler reading;
  private final RequestRouting routing;
  private final IntentionWrites writes;

  public IntentionRoutes(ReadHandler reading, RequestRouting routing, IntentionWrites writes) {
    this.reading = reading;
    this.routing = routing;
    this.writes = writes;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/intentions")
        .onBlockingGet(Guard.FILTERED, guarded(routing, this::list))
        .on("POST", Guard.DECIDED_BY_ENDPOINT, routing.inPrimary(guarded(routing, this::create)))
        .with(Route.Trait.ERRORS_CARRY_META);
    routes
        .at("/v1/connect/intentions/")
        .onBlockingGet(Guard.DECIDED_BY_ENDPOINT, guarded(routing, this::getById))
        .on("PUT", Guard.DECIDED_BY_ENDPOINT, routing.inPrimary(byId("modify", this::update)))
        .on(
            "DELETE",
            Guard.DECIDED_BY_ENDPOINT,
            routing.inPrimary(byId("delete", this::deleteById)));
    routes
        .at("/v1/connect/intentions/exact")
        .onBlockingGet(Guard.DECIDED_BY_ENDPOINT, guarded(routing, this::get))
        .on("PUT", Guard.DECIDED_BY_ENDPOINT, routing.inPrimary(guarded(routing, this::put)))
        .on("DELETE", Guard.DECIDED_BY_ENDPOINT, routing.inPrimary(guarded(routing, this::delete)));
    routes
        .at("/v1/connect/intentions/match")
        .onBlockingGet(
            Guard.rule("intention:read", IntentionRoutes::requireMatch),
            guarded(routing, this::match))
        .with(
            Route.Trait.ERRORS_CARRY_META,
            Route.Trait.REPORTS_CONSISTENCY,
            Route.Trait.CACHED_AND_REFRESHED);
  }

  private void list(ApiCall call) {
    Filter<Intention> filter = Filter.parse(call.query().first("filter"), IntentionReads.SELECTORS);
    reading.answer(
        call,
        reading.options(call),
        new IntentionReads.All(filter, call.pretty()),
        IntentionReads.READABLE);
  }

  private void match(ApiCall call) {
    String by = ConnectRequests.parameter(call, "by");
    require(
        by.equals("source") || by.equals("destination"),
        "'by' parameter must be one of 'source' or 'destination'");
    require(call.query().has("name"), "required query parameter 'name' not set");
    var query =
        new IntentionReads.Matching(by.equals("source"), matchedServices(call), call.pretty());
    reading.answer(
        call, reading.cached(call, reading.options(call), query), query, ResultFilter.none());
  }

  private static Map<String, String> matchedServices(ApiCall call) {
    Map<String, String> services = new LinkedHashMap<>();
    for (String name : call.query().all("name")) {
      services.put(name, ConnectRequests.service("name", "", name));
    }
    require(
        services.size() <= MAX_MATCH_NAMES,
        "query parameter 'name' has more than " + MAX_MATCH_NAMES + " values");
    return services;
  }

  private static void requireMatch(ApiCall call) {
    for (String service : matchedServices(call).values()) {
      requirePermission(Intention.mayRead(call.authorizer(), service));
    }
  }

  private void get(ApiCall call) {
    String source = ConnectRequests.source(call);
    String destination = ConnectRequests.destination(call);
    var query = new IntentionReads.Exact(source, destination, call.pretty());
    reading.answer(call, reading.options(call), query, REQUIRE_READABLE);
  }

  private void getById(ApiCall call) {
    var query = new IntentionReads.ById(call.restText(), call.pretty());
    reading.answer(call, reading.options(call), query, REQUIRE_READABLE);
  }

  private void put(ApiCall call) {
    String source = ConnectRequests.source(call);
    String destination = ConnectRequests.destination(call);
    requireWrite(call, destination);
    confirm(
        call,
        writes.put(destination, IntentionBody.exact(call).source().with("Name", new Text(source))));
  }

  private void delete(ApiCall call) {
    String source = ConnectRequests.source(call);
    String destination = ConnectRequests.destination(call);
    requireWrite(call, destination);
    confirm(call, writes.delete(destination, source));
  }

  private void create(ApiCall call) {
    IntentionBody body = IntentionBody.legacy(call);
    requireWrite(call, body.destination());
    require(body.id().isEmpty(), "ID must be empty when creating a new intention");
    String id = UUID.randomUUID().toString();
    call.follow(writes.create(body.destination(), id, body.source()), _ -> sendId(call, id));
  }

  private static void sendId(ApiCall call, String id) {
    call.json(json -> {
      json.writeStartObject();
      json.writeStringField("ID", id);
      json.writeEndObject();
    });
  }

  private void update(ApiCall call, Intention before) {
    requireWrite(call, before.destination());
    IntentionBody body = IntentionBody.legacy(call);
    require(
        FoldedName.same(body.destination(), before.destination()),
        "DestinationName of an existing intention cannot be changed");
    call.follow(writes.update(before, body.source()), _ -> sendId(call, before.id()));
  }

  private void deleteById(ApiCall call, Intention intention) {
    requireWrite(call, intention.destination());
    confirm(call, writes.deleteById(intention.destination(), intention.id()));
  }

  private Route.Endpoint byId(String verb, BiConsumer<ApiCall, Intention> endpoint) {
    return guarded(
        routing,
        call -> {
          Runnable step = () -> endpoint.accept(call, existing(verb, call.restText()));
          reading.afterBarrier(call, ReadOptions.PLAIN, step);
        });
  }

  private Intention existing(String verb, String id) {
    return IntentionQueries.byId(reading.snapshot(), WatchSet.NONE, id)
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.REFUSED, "Cannot " + verb + " non-existent intention: '" + id + "'"));
  }

  private static void confirm(ApiCall call, CompletableFuture<Void> write) {
    call.follow(write, _ -> call.json(json -> json.writeBoolean(true)));
  }

  private static void requireWrite(ApiCall call, String destination) {
    call.auditResources(() -> List.of(ConfigEntry.SERVICE_INTENTIONS + ":" + destination));
    requirePermission(Intention.mayWrite(call.authorizer(), destination));
  }

  private static void requirePermission(boolean permitted) {
    if (!permitted) {
      throw new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE);
    }
  }
}
