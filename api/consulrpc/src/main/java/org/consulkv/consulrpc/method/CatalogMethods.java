package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.delete;
import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.post;
import static org.consulkv.consulrpc.api.HttpEquivalent.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.consulrpc.route.RegisteredProxies;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.consulrpc.wire.Shape;
import org.consulkv.consulrpc.wire.WireDecoder;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.server.discovery.catalog.ProxyJson;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.state.catalog.Proxy;

/// The catalog, health, coordinates and prepared queries.
final class CatalogMethods {
  private static final String QUERY = "/v1/query/";

  /// A filter, because a leader of release 1.0 would ignore a new parameter.
  private static final String NOT_CRITICAL = "not Checks.Status == critical";

  private CatalogMethods() {}

  static void addTo(Methods methods, RegisteredProxies proxies) {
    addAntiEntropy(methods, proxies);
    addCatalog(methods);
    addHealth(methods);
    addCoordinates(methods);
    addQueries(methods);
  }

  /// An agent compares what it reads here with what it has registered; nil and empty differ. The
  /// HTTP API merges them, which is enough for a client that asks about another datacenter.
  private static void addAntiEntropy(Methods methods, RegisteredProxies proxies) {
    methods.withBodies().silent("Catalog.Register", call -> register(call, proxies));
    methods.silent(
        "Catalog.Deregister",
        call ->
            call.send(put("/v1/catalog/deregister"), call.only("Node", "ServiceID", "CheckID")));
    methods.read(
        "Catalog.NodeServiceList",
        "NodeServices",
        call ->
            ofNode(
                call,
                call.isRemote() ? "/v1/catalog/node-services/" : InternalRoutes.NODE_SERVICES));
    methods.read(
        "Health.NodeChecks",
        "HealthChecks",
        call -> ofNode(call, call.isRemote() ? "/v1/health/node/" : InternalRoutes.NODE_CHECKS));
  }

  private static CompletableFuture<Answer> register(Call call, RegisteredProxies proxies) {
    ObjectNode body =
        call.only(
            "ID",
            "Node",
            "Address",
            "TaggedAddresses",
            "NodeMeta",
            "Locality",
            "SkipNodeUpdate",
            "Service",
            "Check",
            "Checks");
    JsonNode service = call.field("Service");
    if (!(service.path("Proxy") instanceof ObjectNode proxy)) {
      return call.send(put("/v1/catalog/register"), body);
    }
    JsonNode sent = WireDecoder.decode(Shape.Scalar.ANY, call.encoded()).at("/Service/Proxy");
    // An upstream that only a configuration entry has is not valid in the catalog.
    for (int i = proxy.path("Upstreams").size() - 1; i >= 0; i--) {
      if (sent.path("Upstreams").path(i).path("CentrallyConfigured").asBoolean()) {
        proxy.withArrayProperty("Upstreams").remove(i);
      }
    }
    return call.send(put("/v1/catalog/register"), body)
        .thenApplyAsync(
            answer -> {
              if (!call.isRemote()) {
                proxies.remember(
                    call.text("Node"),
                    service.path("ID").asText(),
                    stored(proxy),
                    JsonBody.print(sent).toUtf8());
              }
              return answer;
            },
            CallWorkers::execute);
  }

  private static Proxy stored(ObjectNode accepted) {
    try {
      return ProxyJson.PROXY.read(JsonBody.print(accepted).shared());
    } catch (JsonDecodeException e) {
      throw new IllegalStateException("the catalog has accepted invalid settings of a proxy", e);
    }
  }

  private static void addCatalog(Methods methods) {
    methods.plain("Catalog.ListDatacenters", call -> call.send(get("/v1/catalog/datacenters")));
    methods.read("Catalog.ListNodes", "Nodes", call -> list(call, get("/v1/catalog/nodes")));
    methods.read(
        "Catalog.ListServices",
        "Services",
        call -> withNodeMeta(call, get("/v1/catalog/services")));
    methods.read("Catalog.ServiceList", "Services", _ -> get(InternalRoutes.SERVICE_NAMES));
    methods.read(
        "Catalog.ServiceNodes",
        "ServiceNodes",
        call ->
            call.text("ServiceAddress").isEmpty()
                ? instances(
                    call, call.flag("Connect") ? "/v1/catalog/connect/" : "/v1/catalog/service/")
                : get(InternalRoutes.AT_ADDRESS).named(call.text("ServiceAddress")));
    methods.read("Catalog.NodeServices", "NodeServices", call -> ofNode(call, "/v1/catalog/node/"));
    methods.read(
        "Catalog.GatewayServices",
        "Services",
        call -> get("/v1/catalog/gateway-services/").named(call.text("ServiceName")));
  }

  private static void addHealth(Methods methods) {
    methods.on("Health.ServiceNodes", call -> health(call).thenApply(answer -> answer.as("Nodes")));
    methods.read(
        "Health.ServiceChecks",
        "HealthChecks",
        call -> list(call, get("/v1/health/checks/").named(call.text("ServiceName"))));
    methods.read(
        "Health.ChecksInState",
        "HealthChecks",
        call -> list(call, get("/v1/health/state/").named(call.text("State"))));
  }

  /// Filters by health for agents of Consul 1.19 and later, which do not do that themselves.
  private static CompletableFuture<Answer> health(Call call) {
    String target =
        call.flag("Connect") ? "connect/" : call.flag("Ingress") ? "ingress/" : "service/";
    HttpEquivalent request = instances(call, "/v1/health/" + target);
    String filter = call.text("Filter");
    return switch (call.text("HealthFilterType")) {
      case "" -> call.read(request);
      case "1" ->
          call.read(request, NOT_CRITICAL + (filter.isEmpty() ? "" : " and (" + filter + ")"));
      case "2" -> call.read(request.with("passing", true));
      default -> throw call.unknown("HealthFilterType");
    };
  }

  private static void addCoordinates(Methods methods) {
    methods.silent(
        "Coordinate.Update",
        call -> call.send(put("/v1/coordinate/update"), call.only("Node", "Segment", "Coord")));
    methods.read("Coordinate.ListNodes", "Coordinates", _ -> get("/v1/coordinate/nodes"));
    methods.read("Coordinate.Node", "Coordinates", call -> ofNode(call, "/v1/coordinate/node/"));
    methods.plain(
        "Coordinate.ListDatacenters", call -> call.send(get("/v1/coordinate/datacenters")));
  }

  private static void addQueries(Methods methods) {
    methods.withBodies().on("PreparedQuery.Apply", CatalogMethods::changeQuery);
    methods.read("PreparedQuery.List", "Queries", _ -> get("/v1/query"));
    methods.read("PreparedQuery.Get", "Queries", call -> get(QUERY).named(call.text("QueryID")));
    methods.on(
        "PreparedQuery.Explain",
        call -> call.read(query(call, "/explain")).thenApply(Answer::inline));
    methods.on(
        "PreparedQuery.Execute",
        call ->
            call.read(
                    query(call, "/execute")
                        .with("limit", call.text("Limit"))
                        .with("connect", call.text("Connect"))
                        .with("near", call.field("Source").path("Node").asText())
                        .from(
                            call.field("Agent").path("Node").asText(),
                            call.field("Source").path("Ip").asText()))
                .thenApply(Answer::inline));
  }

  private static HttpEquivalent query(Call call, String action) {
    if (call.text("QueryIDOrName").isEmpty()) {
      throw Call.refused("Query not found");
    }
    return get(QUERY).named(call.text("QueryIDOrName") + action);
  }

  private static CompletableFuture<JsonNode> changeQuery(Call call) {
    ObjectNode query = call.fields("Query");
    JsonNode id = query.path("ID");
    return switch (call.text("Op")) {
      case "create" -> call.send(post("/v1/query"), query).thenApply(it -> it.tree().path("ID"));
      case "update" -> call.send(put(QUERY).named(id.asText()), query).thenApply(_ -> id);
      case "delete" -> call.send(delete(QUERY).named(id.asText())).thenApply(_ -> id);
      default -> throw call.unknown("Op");
    };
  }

  private static HttpEquivalent ofNode(Call call, String path) {
    return get(path).named(call.text("Node"));
  }

  private static HttpEquivalent instances(Call call, String path) {
    HttpEquivalent request = list(call, get(path).named(call.text("ServiceName")));
    if (call.flag("TagFilter")) {
      call.field("ServiceTags").forEach(tag -> request.always("tag", tag.asText()));
      request.with("tag", call.text("ServiceTag"));
    }
    return request;
  }

  private static HttpEquivalent list(Call call, HttpEquivalent request) {
    return withNodeMeta(call, request).with("near", call.field("Source").path("Node").asText());
  }

  private static HttpEquivalent withNodeMeta(Call call, HttpEquivalent request) {
    call.field("NodeMetaFilters")
        .properties()
        .forEach(
            pair -> request.always("node-meta", pair.getKey() + ":" + pair.getValue().asText()));
    return request;
  }
}
