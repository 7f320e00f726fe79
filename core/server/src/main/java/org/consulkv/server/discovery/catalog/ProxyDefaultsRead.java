package org.consulkv.server.discovery.catalog;

import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.radix.WatchSet;

/// Reads the configuration entries that contain defaults for proxies. `service-defaults` need read
/// permission for the service. Everybody may read `proxy-defaults`.
public record ProxyDefaultsRead() implements ConfigRead<List<ConfigEntry>> {
  private static final ResultFilter<List<ConfigEntry>> READABLE =
      ResultFilter.each(
          (caller, entry) ->
              !entry.kind().equals(SERVICE_DEFAULTS)
                  || caller.allows(Resource.SERVICE, Access.READ, entry.name()),
          Resource.SERVICE);

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public ResultFilter<List<ConfigEntry>> filter() {
    return READABLE;
  }

  @Override
  public Indexed<List<ConfigEntry>> evaluate(ReadContext context) {
    Snapshot snapshot = context.snapshot();
    WatchSet watches = context.watches();
    Indexed<List<ConfigEntry>> services = ConfigQueries.list(snapshot, watches, SERVICE_DEFAULTS);
    List<ConfigEntry> entries = new ArrayList<>(services.value());
    entries.addAll(ConfigQueries.list(snapshot, watches, PROXY_DEFAULTS).value());
    return new Indexed<>(services.index(), List.copyOf(entries));
  }

  /// The defaults of one service and of all proxies, and the protocols of its upstreams. These are
  /// the given ones, and those for which its defaults have overrides. A proxy must know the
  /// protocol of an upstream, so that needs no permission for the upstream.
  public record OfService(String service, List<String> upstreams)
      implements ConfigRead<List<ConfigEntry>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, service);
    }

    @Override
    public ResultFilter<List<ConfigEntry>> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<List<ConfigEntry>> evaluate(ReadContext context) {
      Optional<ConfigEntry> own = find(context, SERVICE_DEFAULTS, service);
      Stream<ConfigEntry> protocols =
          Stream.concat(
                  upstreams.stream(),
                  own.stream()
                      .flatMap(
                          it -> it.data().object("UpstreamConfig").objects("Overrides").stream())
                      .map(override -> override.text("Name")))
              .filter(name -> !FoldedName.same(name, service))
              .flatMap(name -> find(context, SERVICE_DEFAULTS, name).stream())
              .map(OfService::onlyProtocol);
      List<ConfigEntry> entries = new ArrayList<>(protocols.toList());
      own.ifPresent(entries::add);
      find(context, PROXY_DEFAULTS, ConfigEntry.GLOBAL).ifPresent(entries::add);
      Snapshot state = context.snapshot();
      return state.indexed(state.lastIndex(ConfigTable.TABLE), List.copyOf(entries));
    }

    private static Optional<ConfigEntry> find(ReadContext context, String kind, String name) {
      return ConfigQueries.get(context.snapshot(), context.watches(), kind, name).value();
    }

    private static ConfigEntry onlyProtocol(ConfigEntry entry) {
      var protocol = new ConfigValue.Text(entry.data().text("Protocol"));
      return ConfigEntry.of(
          entry.kind(), entry.name(), ConfigValue.Fields.NONE.with("Protocol", protocol));
    }
  }
}
