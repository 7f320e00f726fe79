package org.consulkv.http.ui;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.http.connect.AuthorizeRoutes;
import org.consulkv.http.connect.IntentionReads;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.intention.Intention;
import org.consulkv.server.intention.IntentionQueries;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.configentry.GatewayService;
import org.consulkv.state.radix.WatchSet;

/// The summaries of `/v1/internal/ui` about connections between services, and about gateways.
public final class TopologyRoutes {
  private final ReadHandler reading;
  private final String datacenter;

  public TopologyRoutes(ReadHandler reading, String datacenter) {
    this.reading = reading;
    this.datacenter = datacenter;
  }

  public void addTo(Routes routes) {
    Guard read = Guard.on(Resource.SERVICE, Access.READ);
    routes.at("/v1/internal/ui/service-topology/").onBlockingGet(read, this::topology);
    routes.at("/v1/internal/ui/gateway-services-nodes/").onBlockingGet(read, this::gatewayServices);
    routes.at("/v1/internal/ui/gateway-intentions/").onBlockingGet(read, this::gatewayIntentions);
    routes
        .at("/v1/internal/ui/metrics-proxy/")
        .on(
            "GET",
            Guard.NONE,
            call ->
                call.fail(new ApiException(ErrorKind.NOT_FOUND, "Metrics proxy is not enabled")));
  }

  private void topology(ApiCall call) {
    String service = name(call, "service");
    if (!call.query().has("kind")) {
      throw ApiCall.badRequest("Missing service kind");
    }
    String kind = call.query().first("kind");
    if (!kind.isEmpty() && !kind.equals(Service.INGRESS_GATEWAY)) {
      throw ApiCall.badRequest(
          "Unsupported service kind " + Quoting.go(kind) + ": must be empty or ingress-gateway");
    }
    answer(
        call,
        new Topology.Query(
            service, datacenter, AuthorizeRoutes.allowsByDefault(call), call.pretty()),
        Topology.READABLE);
  }

  private void gatewayServices(ApiCall call) {
    answer(
        call,
        new GatewayServices(name(call, "gateway"), datacenter, call.pretty()),
        ServiceInstances.READABLE);
  }

  private void gatewayIntentions(ApiCall call) {
    answer(
        call, new GatewayIntentions(name(call, "gateway"), call.pretty()), IntentionReads.READABLE);
  }

  private <T> void answer(
      ApiCall call, BlockingQuery<ReadResult<T>> query, ResultFilter<T> filter) {
    reading.answer(call, reading.options(call), query, filter);
  }

  private static String name(ApiCall call, String what) {
    if (call.restText().isEmpty()) {
      throw ApiCall.badRequest("Missing " + what + " name");
    }
    return call.restText();
  }

  /// The names of the services behind a gateway.
  static Indexed<List<String>> servicesOf(Snapshot snapshot, WatchSet watches, String gateway) {
    var found = GatewayQueries.services(snapshot, watches, gateway);
    return new Indexed<>(
        Math.max(found.index(), snapshot.lastIndex(ConfigTable.TABLE)),
        found.value().orElse(List.of()).stream().map(GatewayService::service).distinct().toList());
  }

  private record GatewayServices(String gateway, String datacenter, boolean pretty)
      implements BlockingQuery<ReadResult<List<ServiceInstances>>> {
    @Override
    public Indexed<ReadResult<List<ServiceInstances>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      Indexed<List<String>> names = servicesOf(snapshot, watches, gateway);
      List<ServiceInstances> services =
          names.value().stream().map(name -> ServiceInstances.of(snapshot, name)).toList();
      long index =
          services.isEmpty()
              ? names.index()
              : Math.max(names.index(), UiReads.index(snapshot, watches));
      ResponseFormat<List<ServiceInstances>> format =
          ResponseFormat.list(
              (json, service) -> UiJson.service(json, service.summary(), datacenter));
      return new Indexed<>(index, new ReadResult<>(services, format, pretty));
    }
  }

  private record GatewayIntentions(String gateway, boolean pretty)
      implements BlockingQuery<ReadResult<List<Intention>>> {
    @Override
    public Indexed<ReadResult<List<Intention>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<String>> names = servicesOf(snapshot, watches, gateway);
      List<Intention> intentions =
          names.value().stream()
              .flatMap(name -> IntentionQueries.to(snapshot, watches, name).stream())
              .distinct()
              .toList();
      return new Indexed<>(
          names.index(), new ReadResult<>(intentions, IntentionReads.LIST, pretty));
    }
  }
}
