package org.consulkv.mesh.routes;

import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.mesh.ca.CaJson;
import org.consulkv.mesh.identity.LeafCache;
import org.consulkv.mesh.intention.ConnectionDecision;
import org.consulkv.mesh.intention.IntentionJson;

/// Lists the routes of this package, and the objects that they add to the OpenAPI document.
public final class MeshRoutes {
  private MeshRoutes() {}

  public static void addTo(Routes routes, ReadHandler reading, LeafCache leaves) {
    new ConfigRoutes(reading).addTo(routes);
    var ca = new CaRoutes(reading);
    ca.addTo(routes);
    new DiscoveryChainRoutes(reading, ca).addTo(routes);
    new LeafRoutes(reading, leaves).addTo(routes);
    new IntentionRoutes(reading).addTo(routes);
    new AuthorizeRoutes(reading).addTo(routes);
    new TopologyRoutes(reading).addTo(routes);

    routes.define(ApiType.INTENTION, IntentionJson.INTENTION);
    routes.define(ApiType.CONNECTION_DECISION, ConnectionDecision.JSON);
    routes.define(ApiType.ROOTS, CaJson.ROOTS);
    routes.define(ApiType.ROOT, CaJson.ROOT);
    routes.define(ApiType.LEAF, LeafRoutes.LEAF);
    routes.define(ApiType.CA_CONFIGURATION, CaJson.CONFIGURATION);
  }
}
