package org.consulkv.server.keyvalue.kv;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.state.Snapshot;
import org.consulkv.state.health.KeyHealthReport;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.jspecify.annotations.Nullable;

/// The result of a [KvListPage].
public sealed interface KvPage {
  /// The start of the next page; null if there is none.
  default @Nullable ListCursor next() {
    return null;
  }

  record Count(long count) implements KvPage {}

  record Keys(List<Key> keys, @Nullable ListCursor next) implements KvPage {}

  record Reports(List<KeyHealthJson.KeyReport> reports, @Nullable ListCursor next)
      implements KvPage {}

  /// @param details only of the keys that have some, so that a large export needs little memory
  /// @param health only of the keys that have checks
  record Entries(
      List<KvEntry> entries,
      Map<Key, KvDetails> details,
      Map<Key, KeyHealthReport> health,
      @Nullable ListCursor next)
      implements KvPage {
    static Entries withDetails(
        List<KvEntry> entries, Snapshot snapshot, VisibleHealth checks, @Nullable ListCursor next) {
      Map<Key, KvDetails> details = new HashMap<>();
      Map<Key, KeyHealthReport> health = new HashMap<>();
      for (KvEntry entry : entries) {
        KvDetails found = KvQueries.details(snapshot, entry.key());
        if (!found.equals(KvDetails.NONE)) {
          details.put(entry.key(), found);
        }
        checks.brief(entry.key()).ifPresent(report -> health.put(entry.key(), report));
      }
      return new Entries(entries, details, health, next);
    }
  }
}
