package org.consulkv.mesh.routes;

import org.consulkv.base.text.Quoting;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequiredPath;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.mesh.intention.Topology;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.catalog.Service;

/// The endpoints of `/v1/internal/ui` that show intentions.
record TopologyRoutes(ReadHandler reading) {
  private static final ResponseFormat<Topology> TOPOLOGY =
      ResponseFormat.json(Topology.JSON::write);

  void addTo(Routes routes) {
    // A denial takes precedence over the errors about `?kind`.
    routes
        .at("/v1/internal/ui/service-topology/{service}")
        .onBlockingGet(RouteGuard.on(Resource.SERVICE, Access.READ), this::topology)
        .describe("uiReadTopology", "List upstreams and downstreams", ApiType.OBJECT)
        .takes(Parameter.KIND);
    routes
        .at("/v1/internal/ui/gateway-intentions/{gateway}")
        .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::gatewayIntentions)
        .describe(
            "uiListGatewayIntentions", "List a gateway's intentions", ApiType.INTENTION.list())
        .documentsPermission("service:read");
  }

  private void topology(ApiRequest request) {
    String service = RequiredPath.rest(request, "Missing service name");
    if (!request.query().has(Parameter.KIND)) {
      throw ApiRequest.badRequest("Missing service kind");
    }
    String kind = request.query().first(Parameter.KIND);
    if (!kind.isEmpty() && !kind.equals(Service.INGRESS_GATEWAY)) {
      throw ApiRequest.badRequest(
          "Unsupported service kind " + Quoting.go(kind) + ": must be empty or ingress-gateway");
    }
    String datacenter = request.api().config().datacenter();
    var read = new Topology.Of(service, datacenter, AuthorizeRoutes.allowsByDefault(request));
    reading.answer(request, read, TOPOLOGY);
  }

  private void gatewayIntentions(ApiRequest request) {
    var read = new Topology.GatewayIntentions(RequiredPath.rest(request, "Missing gateway name"));
    reading.answer(request, read, IntentionRoutes.LIST);
  }
}
