package org.consulkv.http.connect;

import static org.consulkv.http.connect.ConnectRequests.guarded;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.Ascii;
import org.consulkv.base.text.GoDuration;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.configentry.ConfigJson;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.discovery.ChainCompiler;
import org.consulkv.server.discovery.ChainCompiler.Compiled;
import org.consulkv.server.discovery.ChainOverrides;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;

/// `/v1/discovery-chain/:service`.
public final class DiscoveryChainRoutes {
  private static final String UNDECODABLE = "Bad request: Request decoding failed: ";
  private static final ResponseFormat<Compiled> FORMAT =
      ResponseFormat.json(
          (json, compiled) -> ConfigJson.write(json, Fields.NONE.with("Chain", compiled.chain())));
  private static final ResultFilter<Compiled> READABLE =
      ResultFilter.of(
          (caller, compiled) -> {
            ResultFilter.requireServices(caller, compiled.configured());
            return compiled;
          },
          Resource.SERVICE);

  private final ReadHandler reading;
  private final CaAccess ca;

  public DiscoveryChainRoutes(ReadHandler reading, CaAccess ca) {
    this.reading = reading;
    this.ca = ca;
  }

  public void addTo(Routes routes) {
    Guard read = Guard.on(Resource.SERVICE, Access.READ);
    routes
        .at("/v1/discovery-chain/")
        .onBlockingGet(read, guarded(ca.routing(), call -> answer(call, ChainOverrides.NONE)))
        .on("POST", read, guarded(ca.routing(), call -> answer(call, overrides(call))))
        .answeredBy(Route.Scope.SERVER)
        .with(
            Route.Trait.ERRORS_CARRY_META,
            Route.Trait.REPORTS_CONSISTENCY,
            Route.Trait.CACHED_AND_REFRESHED);
  }

  private void answer(ApiCall call, ChainOverrides overrides) {
    if (call.restText().isEmpty()) {
      throw ApiCall.badRequest("Bad request: Missing chain name");
    }
    String own = call.api().config().datacenter();
    String requested = call.query().first("compile-dc");
    var query =
        new Chain(
            new ChainCompiler.Request(
                call.restText(), requested.isEmpty() ? own : requested, own, overrides),
            call.pretty());
    ReadOptions options = reading.cached(call, reading.options(call), query);
    ca.whenCreated(call, () -> reading.answer(call, options, query, READABLE));
  }

  private record Chain(ChainCompiler.Request request, boolean pretty)
      implements BlockingQuery<ReadResult<Compiled>> {
    @Override
    public Indexed<ReadResult<Compiled>> evaluate(Snapshot snapshot, WatchSet watches) {
      String domain = CaAccess.read(snapshot, WatchSet.NONE).value().trustDomain();
      Compiled chain = ChainCompiler.compile(snapshot, watches, request, domain);
      return snapshot.indexed(
          snapshot.lastIndex(ConfigTable.TABLE), new ReadResult<>(chain, FORMAT, pretty));
    }
  }

  private static ChainOverrides overrides(ApiCall call) {
    Fields body;
    try {
      body = ConfigJson.read(call.body());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest(UNDECODABLE + e.getMessage());
    }
    String mode =
        switch (field(body, "OverrideMeshGateway")) {
          case Absent _ -> "";
          case Fields gateway -> text(gateway, "Mode");
          default -> throw undecodable("OverrideMeshGateway", "expected an object");
        };
    if (!List.of("", "none", "local", "remote").contains(mode)) {
      throw ApiCall.badRequest("Invalid OverrideMeshGateway.Mode parameter");
    }
    String protocol = Ascii.lower(text(body, "OverrideProtocol"));
    if (!List.of("", "tcp", "http", "http2", "grpc").contains(protocol)) {
      throw ApiCall.badRequest(
          "Invalid OverrideProtocol parameter: must be tcp, http, http2 or grpc");
    }
    return new ChainOverrides(protocol, mode, duration(body, "OverrideConnectTimeout"));
  }

  private static Duration duration(Fields object, String name) {
    if (field(object, name) instanceof Numeric(double nanos)) {
      return Duration.ofNanos((long) nanos);
    }
    String text = text(object, name);
    try {
      return text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw undecodable(name, String.valueOf(e.getMessage()));
    }
  }

  private static String text(Fields object, String name) {
    return switch (field(object, name)) {
      case Absent _ -> "";
      case Text(String text) -> text;
      default -> throw undecodable(name, "expected a string");
    };
  }

  /// Names are compared without case and underscores.
  private static ConfigValue field(Fields object, String name) {
    return object.fields().entrySet().stream()
        .filter(field -> Ascii.same(field.getKey().replace("_", ""), name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(Absent::new);
  }

  private static ApiException undecodable(String field, String problem) {
    return ApiCall.badRequest(UNDECODABLE + "error decoding '" + field + "': " + problem);
  }
}
