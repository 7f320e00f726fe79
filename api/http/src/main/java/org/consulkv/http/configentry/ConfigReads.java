package org.consulkv.http.configentry;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.read.NotFoundFormat;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.radix.WatchSet;

/// The queries of `GET /v1/config`.
final class ConfigReads {
  private static final ResponseFormat<Optional<ConfigEntry>> ENTRY =
      ResponseFormat.json((json, found) -> ConfigJson.entry(json, found.orElseThrow()));
  private static final ResponseFormat<List<ConfigEntry>> LIST =
      ResponseFormat.list(ConfigJson::entry);

  private ConfigReads() {}

  record One(String kind, String name, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<ConfigEntry>>> {
    @Override
    public Indexed<ReadResult<Optional<ConfigEntry>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<ConfigEntry>> found = ConfigQueries.get(snapshot, watches, kind, name);
      ResponseFormat<Optional<ConfigEntry>> format =
          found.value().isPresent()
              ? ENTRY
              : new NotFoundFormat<>(
                  "Config entry not found for \"" + kind + "\" / \"" + name + "\"");
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), format, pretty));
    }
  }

  /// @param kind if empty, the result is an empty list, as in Consul
  record OfKind(String kind, boolean pretty)
      implements BlockingQuery<ReadResult<List<ConfigEntry>>> {
    @Override
    public Indexed<ReadResult<List<ConfigEntry>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<ConfigEntry>> found = ConfigQueries.list(snapshot, watches, kind);
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), LIST, pretty));
    }
  }
}
