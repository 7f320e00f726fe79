package org.consulkv.http.discovery.catalog;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.BodyDecoder;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.WriteSubjects;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.catalog.RegisterBody;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.text.GoNumberParser;
import org.consulkv.state.catalog.CatalogCommand;

/// The writes of `/v1/catalog`.
public record RegisterRoutes(String datacenter) {

  public void addTo(Routes routes) {
    routes
        .at("/v1/catalog/register")
        .mayHavePriority(RegisterRoutes::mayFailCheck)
        .orderedBy(WriteSubjects.ofCommand(RegisterRoutes::mayFailCheck, this::registration))
        .with(Route.Trait.RETRYABLE)
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::register)
        .describe(
            "registerInCatalog", "Write a node, a service and checks to the catalog", ApiType.BOOL)
        .documentsBody(ApiType.REGISTRATION)
        .with(Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/catalog/deregister")
        .mayHavePriority(_ -> true)
        .orderedBy(WriteSubjects.ofCommand(_ -> true, RegisterRoutes::deregistration))
        .with(Route.Trait.RETRYABLE)
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::deregister)
        .describe("deregisterFromCatalog", "Remove a node, a service or a check", ApiType.BOOL)
        .documentsBody(ApiType.DEREGISTRATION)
        .with(Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/catalog/maintenance/{node}")
        .with(Route.Trait.NOT_IN_CONSUL)
        .with(Route.Trait.LONG_RUNNING)
        .orderedBy(WriteSubjects.ofTarget(_ -> true, request -> change(request).subjects()))
        .on("PUT", RouteGuard.DECIDED_BY_ENDPOINT, this::maintain)
        .describe(
            "setCatalogMaintenance",
            "Enable or disable maintenance mode for any node or instance",
            ApiType.BOOL)
        .takes(Parameter.ENABLE, Parameter.REASON, Parameter.SERVICE_MAINTENANCE)
        .with(Route.Trait.REFUSES_NAMESPACES);
  }

  /// The parameter `enable` of the endpoints for maintenance mode.
  public static boolean enable(ApiRequest request) {
    Optional<String> enable = request.query().value(Parameter.ENABLE);
    if (enable.isEmpty()) {
      throw ApiRequest.badRequest("Missing value for enable");
    }
    try {
      return GoNumberParser.bool("enable", enable.get());
    } catch (ApiException e) {
      throw ApiRequest.badRequest("Invalid value for enable: " + Quoting.go(enable.get()));
    }
  }

  private static boolean mayFailCheck(ApiRequest request) {
    return RequestBudget.mentions(request, 16 << 10, List.of("critical\""));
  }

  private void maintain(ApiRequest request) {
    request.run(change(request), _ -> request.json(json -> json.writeBoolean(true)));
  }

  private static Maintenance.Switch change(ApiRequest request) {
    Optional<String> service = request.query().value(Parameter.SERVICE_MAINTENANCE);
    if (service.filter(String::isEmpty).isPresent()) {
      throw ApiRequest.badRequest("Missing service ID"); // must not take the whole node out
    }
    return new Maintenance.Switch(
        request.restText(),
        service.orElse(""),
        enable(request),
        request.query().first(Parameter.REASON));
  }

  private void register(ApiRequest request) {
    write(request, this::registration);
  }

  private RegisterBody<CatalogCommand.Register> registration(byte[] body)
      throws JsonDecodeException {
    return RegisterBody.registerOverHttp(JsonObject.of(JsonReader.read(body)), datacenter);
  }

  private void deregister(ApiRequest request) {
    write(request, RegisterRoutes::deregistration);
  }

  private static RegisterBody<CatalogCommand.Deregister> deregistration(byte[] body)
      throws JsonDecodeException {
    return RegisterBody.deregister(JsonObject.of(JsonReader.read(body)));
  }

  private <C extends CatalogCommand> void write(
      ApiRequest request, BodyDecoder.BodyReader<RegisterBody<C>> reader) {
    request.decode(
        reader,
        body -> {
          var change = new CatalogWrites.Change(body.command(), false);
          request.caller().audit().concerns(change::resources); // also if it is forwarded
          request.passes().addressTo(body.datacenter());
          request.run(change, _ -> request.json(json -> json.writeBoolean(true)));
        });
  }
}
