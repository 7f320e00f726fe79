package org.consulkv.state.outage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The outages of a snapshot at one time. They are derived from the activity log, the catalog, the
/// keys and the [dismissals][Dismissal], so all servers agree, also after a restart. The work and
/// the number of outages are bounded by the rows of the log and the dismissals.
///
/// @param present in no particular order
/// @param obsolete the dismissals that have no effect any more
public record Outages(List<Outage> present, List<Dismissal> obsolete) {
  public Outages {
    present = List.copyOf(present);
    obsolete = List.copyOf(obsolete);
  }

  /// Whether the state has an activity log, without which there are no outages.
  public static boolean areTracked(Snapshot state) {
    return ActivityStatus.of(state.lastExact(), WatchSet.NONE).retention().isEnabled();
  }

  /// @param nowMillis since 1970
  public static Outages of(Snapshot snapshot, long nowMillis) {
    Snapshot state = snapshot.lastExact();
    List<Dismissal> dismissals = state.rows(Dismissal.TABLE).toList();
    if (!areTracked(state)) {
      return new Outages(List.of(), dismissals);
    }
    var removals = new FailedRemovals(state);
    Activity.after(state, 0, WatchSet.NONE).forEachRemaining(removals::add);
    Map<Bytes, Outage> removed = byName(removals.all(), nowMillis);
    Map<Bytes, Outage> present = byName(stillDown(state, removals, nowMillis), nowMillis);

    // A dismissal stays while another key hides its outage, which would otherwise return when that
    // key leaves.
    List<Dismissal> obsolete = new ArrayList<>();
    for (Dismissal dismissal : dismissals) {
      var dismissed = new Outage(dismissal.removal());
      Outage outage = removed.get(dismissed.name());
      if (outage == null || dismissed.precedes(outage.removal())) {
        obsolete.add(dismissal);
      } else {
        removed.remove(outage.name());
        present.remove(outage.name());
      }
    }
    return new Outages(List.copyOf(present.values()), obsolete);
  }

  /// Leaves out those that have ended with time.
  private static Map<Bytes, Outage> byName(Stream<Outage> outages, long nowMillis) {
    Map<Bytes, Outage> found = new LinkedHashMap<>();
    outages.filter(it -> nowMillis < it.endMillis()).forEach(it -> found.put(it.name(), it));
    return found;
  }

  private static Stream<Outage> stillDown(Snapshot state, FailedRemovals removals, long nowMillis) {
    return Stream.concat(
        removals.ofServices().stream().filter(it -> !hasInstance(state, removals, it, nowMillis)),
        removals.ofKeys().entrySet().stream()
            .filter(folder -> !folder.getValue().isEmpty())
            .filter(folder -> !hasHealthyKey(state, folder.getKey()))
            .flatMap(folder -> folder.getValue().values().stream())
            .filter(outage -> !hasOnlyLostItsCheck(state, outage)));
  }

  /// An instance from before the removal counts in any state, because the service was never missing
  /// from the catalog. A replacement counts once it has been healthy.
  private static boolean hasInstance(
      Snapshot state, FailedRemovals removals, Outage outage, long nowMillis) {
    return state.all(CatalogTables.SERVICE_NAME, outage.subject().service(), WatchSet.NONE).stream()
        .anyMatch(it ->
            it.createIndex() < outage.removal().index()
                || removals.hasRecovered(outage, it, nowMillis));
  }

  /// Keys in subfolders do not count, because they may belong to somebody else.
  private static boolean hasHealthyKey(Snapshot state, Bytes folder) {
    KeyHealthReader reader = KeyHealthReader.of(state, WatchSet.NONE);
    TreeScan<BindingTables.BoundKey> keys = state.prefix(BindingTables.ID, folder, WatchSet.NONE);
    for (var bound = keys.next(); bound != null; bound = keys.next()) {
      Bytes key = bound.key().encoded();
      int slash = folder.length();
      while (slash < key.length() && key.at(slash) != '/') {
        slash++;
      }
      if (slash < key.length()) {
        keys.skipTo(new Key(key.slice(0, slash + 1)).endOfPrefix().orElseThrow().encoded());
      } else if (ReplayedHealth.isHealthy(reader.health(bound).status())) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasOnlyLostItsCheck(Snapshot state, Outage outage) {
    return state
        .first(KvTable.ID, new Key(outage.subject().key()), WatchSet.NONE)
        .filter(entry -> entry.createIndex() <= outage.removal().index())
        .isPresent();
  }
}
