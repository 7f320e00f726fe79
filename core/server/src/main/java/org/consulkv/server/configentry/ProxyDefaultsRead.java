package org.consulkv.server.configentry;

import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Permission;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.operation.Context;
import org.consulkv.server.operation.Read;
import org.consulkv.server.operation.ReadContext;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;

/// Reads the configuration entries that contain defaults for proxies. `service-defaults` need read
/// permission for the service. Everybody may read `proxy-defaults`.
public record ProxyDefaultsRead() implements Read<List<ConfigEntry>> {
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
}
