package org.consulkv.mesh.routes;

import static org.consulkv.mesh.routes.ConnectRequests.guarded;

import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.ViewedRequests;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.mesh.chain.ChainCompiler;
import org.consulkv.mesh.chain.ChainCompiler.Compiled;
import org.consulkv.mesh.chain.ChainOverrides;
import org.consulkv.mesh.chain.ChainRead;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// `/v1/discovery-chain/:service`.
public record DiscoveryChainRoutes(ReadHandler reading, CaRoutes ca) {

  private static final ResponseFormat<Compiled> FORMAT =
      ResponseFormat.json(
          (json, compiled) -> ConfigJson.write(json, Fields.NONE.with("Chain", compiled.chain())));

  public void addTo(Routes routes) {
    RouteGuard read = RouteGuard.on(Resource.SERVICE, Access.READ);
    routes
        .at("/v1/discovery-chain/{service}")
        .onBlockingGet(read, guarded(request -> answer(request, ChainOverrides.NONE)))
        .describe("readDiscoveryChain", "Compile the routes to a service", ApiType.DISCOVERY_CHAIN)
        .takes(Parameter.COMPILE_DC)
        .on(
            "POST",
            read,
            guarded(request -> request.decode(ChainOverrides::parse, it -> answer(request, it))))
        .describe(
            "compileDiscoveryChain",
            "Compile the routes to a service with other settings",
            ApiType.DISCOVERY_CHAIN)
        .takes(Parameter.STALE, Parameter.CONSISTENT, Parameter.COMPILE_DC)
        .documentsBody(ApiType.CHAIN_OVERRIDES)
        .answeredBy(Placement.HEALTHY_SERVER)
        .with(
            Route.Trait.ERRORS_CARRY_META,
            Route.Trait.REPORTS_CONSISTENCY,
            Route.Trait.CACHED_AND_REFRESHED);
  }

  private void answer(ApiRequest request, ChainOverrides overrides) {
    if (request.restText().isEmpty()) {
      throw ApiRequest.badRequest("Bad request: Missing chain name");
    }
    String own = ViewedRequests.datacenter(request.head());
    String requested = request.query().first(Parameter.COMPILE_DC);
    var query =
        new ChainRead(
            new ChainCompiler.Request(
                request.restText(),
                requested.isEmpty() ? own : requested,
                own,
                overrides,
                ChainCompiler.Form.CLASSIC));
    ReadOptions options = reading.cached(request, reading.options(request), query);
    Runnable answer = () -> reading.answer(request, options, query, FORMAT);
    if (ViewedRequests.includes(request.head())) {
      answer.run(); // without an authority it is forwarded, and the server creates one
    } else {
      ca.whenCreated(request, answer);
    }
  }
}
