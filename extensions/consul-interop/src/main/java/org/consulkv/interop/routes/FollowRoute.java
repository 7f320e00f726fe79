package org.consulkv.interop.routes;

import static org.consulkv.server.format.json.JsonTypes.INT64;

import java.nio.file.Path;
import org.consulkv.http.cluster.snapshot.SnapshotRoutes;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.interop.snapshot.ConversionReport;
import org.consulkv.interop.snapshot.FollowSnapshot;
import org.consulkv.server.format.json.JsonMapping;

/// `/v1/snapshot/follow`: copies the state of a Consul cluster that continues to run. It is not a
/// parameter of `/v1/snapshot`, because Consul would ignore that and restore the snapshot.
///
/// @param spool directory for archives that are being received
public record FollowRoute(Path spool) {
  private static final JsonMapping<ConversionReport> REPORT =
      JsonMapping.of(ConversionReport.class)
          .computed("Included", INT64.map(), ConversionReport::included)
          .computed("Omitted", INT64.map(), ConversionReport::omitted);

  public void addTo(Routes routes) {
    routes
        .at("/v1/snapshot/follow")
        .with(Route.Trait.NOT_IN_CONSUL)
        .on("PUT", RouteGuard.ACL_WRITE, this::follow)
        .describe(
            "followSnapshot",
            "Update the state from a snapshot of the cluster that it replaces",
            ApiType.OBJECT)
        .takes(Parameter.OVERWRITE)
        .documentsBody(ApiType.BYTES)
        .with(Route.Trait.STREAMS_BODY);
  }

  private void follow(ApiRequest request) {
    boolean overwrite = SnapshotRoutes.flag(request, Parameter.OVERWRITE);
    request.respond(new FollowSnapshot(request.exchange().bodyStream(), spool, overwrite), REPORT);
  }
}
