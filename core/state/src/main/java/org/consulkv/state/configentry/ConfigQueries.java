package org.consulkv.state.configentry;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.WatchSet;

/// Queries on configuration entries. All report the table's index.
public final class ConfigQueries {
  /// The kind of the entries that record a complete replication from the primary datacenter. They
  /// belong to one datacenter, and no API shows them.
  public static final String MARKER = "replication-marker";

  private ConfigQueries() {}

  /// `GET /v1/config/:kind/:name`.
  public static Indexed<Optional<ConfigEntry>> get(
      StateView view, WatchSet watches, String kind, String name) {
    return view.indexed(
        view.lastIndex(ConfigTable.TABLE),
        view.first(ConfigTable.ID, new ConfigEntry.Key(kind, name), watches));
  }

  /// The protocol of a service according to its defaults and those of all proxies.
  public static String protocol(StateView view, WatchSet watches, String service) {
    return ConfigLookup.of(view, watches).protocol(service);
  }

  /// `GET /v1/config/:kind`, in the order of the names.
  public static Indexed<List<ConfigEntry>> list(StateView view, WatchSet watches, String kind) {
    return view.indexed(
        view.lastIndex(ConfigTable.TABLE),
        view.prefix(ConfigTable.ID, Index.nameKey(kind), watches).toList());
  }

  /// The entries of all kinds except [#MARKER].
  public static Indexed<List<ConfigEntry>> all(StateView view, WatchSet watches) {
    return view.indexed(
        view.lastIndex(ConfigTable.TABLE),
        view.everything(ConfigTable.ID, watches).toList().stream()
            .filter(entry -> !entry.kind().equals(MARKER))
            .toList());
  }
}
