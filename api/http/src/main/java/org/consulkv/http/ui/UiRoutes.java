package org.consulkv.http.ui;

import java.util.List;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.catalog.CatalogSelectors;
import org.consulkv.server.filter.Filter;
import org.consulkv.server.filter.Selectors;

/// `/v1/internal/ui`.
public final class UiRoutes {
  /// A separate class, so that the selectors are built at the first request and not at the start.
  private static final class UiSelectors {
    static final Selectors<NodeSummary> NODE =
        Selectors.<NodeSummary>builder()
            .text("ID", summary -> summary.node().id())
            .text("Node", summary -> summary.node().name())
            .text("Address", summary -> summary.node().address())
            .textMap("TaggedAddresses", summary -> summary.node().taggedAddresses())
            .textMap("Meta", summary -> summary.node().meta())
            .list("Services", NodeSummary::services, CatalogSelectors.SERVICE)
            .list("Checks", NodeSummary::checks, CatalogSelectors.CHECK)
            .build();
  }

  private final ReadHandler reading;
  private final String datacenter;

  public UiRoutes(ReadHandler reading, String datacenter) {
    this.reading = reading;
    this.datacenter = datacenter;
  }

  public void addTo(Routes routes) {
    List.of(
            routes.at("/v1/internal/ui/nodes").onBlockingGet(Guard.FILTERED, this::nodes),
            routes.at("/v1/internal/ui/node/").onBlockingGet(Guard.FILTERED, this::node),
            routes.at("/v1/internal/ui/services").onBlockingGet(Guard.FILTERED, this::services),
            routes
                .at("/v1/internal/ui/catalog-overview")
                .onBlockingGet(Guard.OPERATOR_READ, this::overview))
        .forEach(route -> route.with(Route.Trait.ERRORS_CARRY_META));
  }

  private void nodes(ApiCall call) {
    ReadOptions options = reading.options(call);
    var filter = Filter.parse(call.query().first("filter"), UiSelectors.NODE);
    reading.answer(
        call,
        options,
        new UiReads.Nodes(filter, call.pretty(), call.authorizer()),
        ResultFilter.none());
  }

  private void node(ApiCall call) {
    ReadOptions options = reading.options(call);
    String name = call.restText();
    if (name.isEmpty()) {
      throw ApiCall.badRequest("Missing node name");
    }
    reading.answer(call, options, new UiReads.OneNode(name, call.pretty()), NodeSummary.READABLE);
  }

  private void services(ApiCall call) {
    ReadOptions options = reading.options(call);
    var filter = Filter.parse(call.query().first("filter"), CatalogSelectors.HEALTH);
    reading.answer(
        call,
        options,
        new UiReads.Services(filter, datacenter, call.pretty()),
        ServiceInstances.READABLE);
  }

  private void overview(ApiCall call) {
    ReadOptions options = reading.options(call);
    reading.answer(call, options, new UiReads.CatalogOverview(call.pretty()), ResultFilter.none());
  }
}
