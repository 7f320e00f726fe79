package org.consulkv.mesh.routes;

import static org.consulkv.server.engine.error.ApiException.refuseUnless;

import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.ViewedRequests;
import org.consulkv.http.schema.Parameter;
import org.consulkv.mesh.identity.ServiceIdentities;
import org.consulkv.mesh.intention.IntentionBody;
import org.consulkv.server.engine.error.ApiException;

/// Checks and parameters that the endpoints of this package share.
final class ConnectRequests {

  static final String UNDECODABLE = "Bad request: Request decode failed: ";

  private ConnectRequests() {}

  /// @throws ApiException if `connect.enabled` is false
  static void requireEnabled(ApiRequest request) {
    ServiceIdentities.requireEnabled(request.api().config().connect());
  }

  /// Checks the datacenter and `connect.enabled` before the endpoint runs.
  static Route.Endpoint guarded(Route.Endpoint endpoint) {
    return request -> {
      if (!ViewedRequests.includes(request.head())) {
        request.passes().requireDatacenter();
      }
      requireEnabled(request);
      endpoint.answer(request);
    };
  }

  static String source(ApiRequest request) {
    return IntentionBody.service("source", "Source", parameter(request, Parameter.SOURCE));
  }

  static String destination(ApiRequest request) {
    return IntentionBody.service(
        "destination", "Destination", parameter(request, Parameter.DESTINATION));
  }

  static String parameter(ApiRequest request, Parameter name) {
    refuseUnless(request.query().has(name), "required query parameter '" + name + "' not set");
    return request.query().first(name);
  }
}
