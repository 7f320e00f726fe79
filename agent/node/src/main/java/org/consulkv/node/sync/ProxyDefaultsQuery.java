package org.consulkv.node.sync;

import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;

/// Queries the configuration entries that contain defaults for proxies.
record ProxyDefaultsQuery() implements BlockingQuery<List<ConfigEntry>> {

  @Override
  public Indexed<List<ConfigEntry>> evaluate(Snapshot snapshot, WatchSet watches) {
    Indexed<List<ConfigEntry>> services = ConfigQueries.list(snapshot, watches, SERVICE_DEFAULTS);
    List<ConfigEntry> entries = new ArrayList<>(services.value());
    entries.addAll(ConfigQueries.list(snapshot, watches, PROXY_DEFAULTS).value());
    return new Indexed<>(services.index(), List.copyOf(entries));
  }
}
