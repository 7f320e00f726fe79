package org.consulkv.server.keyvalue.kv;

import java.util.Optional;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.engine.settings.HealthThresholds.Share;
import org.consulkv.state.Snapshot;
import org.consulkv.state.health.KeyHealth;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;

/// Counts the passing keys of a prefix that has a health threshold.
public final class KeyShares {
  private KeyShares() {}

  /// Counts all keys with checks that belong to the prefix, and watches their health. The index of
  /// the result is [KeyHealthReader#index].
  ///
  /// @param prefix one of [HealthThresholds#keyPrefixes]
  public static Share of(
      Snapshot state, WatchSet watches, HealthThresholds thresholds, Key prefix) {
    int percent = thresholds.keyPrefixes().getOrDefault(prefix, 0);
    if (percent == 0) {
      return new Share(0, 0, 0);
    }
    KeyHealthReader reader = KeyHealthReader.under(state, watches, prefix);
    Optional<Key> own = Optional.of(prefix);
    long passing = 0;
    long total = 0;
    var scan = state.prefix(BindingTables.ID, prefix.encoded(), WatchSet.NONE);
    for (BoundKey bound = scan.next(); bound != null; bound = scan.next()) {
      if (thresholds.prefixOf(bound.key()).equals(own)) {
        KeyHealth health = reader.health(bound);
        passing += health.isPassing() ? 1 : 0;
        total += health.isPassing() || !health.isInMaintenance() ? 1 : 0;
      }
    }
    return new Share(passing, total, percent);
  }
}
