package org.consulkv.registry.local;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.consulkv.registry.local.SyncPlan.SyncStep;
import org.jspecify.annotations.Nullable;

/// The items that differ from the catalog: the node, changed services and checks, and removed ones.
/// Each change of an item has a new version, so that the answer to an earlier change does not mark
/// it as synced.
///
/// Threading: guarded by its owner's lock.
final class UnsyncedItems {
  private final Map<CatalogItem, Long> versions = new LinkedHashMap<>();
  private final Map<CatalogItem, String> owners = new HashMap<>();
  private long version;

  /// The new items that the catalog cannot have, because no step has been sent for them. Their
  /// removal is not written. It would use the agent's token, so a caller could evade the rate limit
  /// of its own by registering and deregistering.
  private final Set<CatalogItem> unsent = new HashSet<>();

  /// Adds an item that was changed locally.
  ///
  /// @param isNew whether it did not exist before
  void addChanged(CatalogItem item, boolean isNew) {
    if (isNew && !versions.containsKey(item)) {
      unsent.add(item);
    }
    add(item);
  }

  /// Records that the catalog may have an item.
  void markSent(CatalogItem item) {
    unsent.remove(item);
  }

  /// Records that the catalog may have all present items.
  void markAllSent() {
    unsent.clear();
  }

  /// Adds an item that was removed locally.
  ///
  /// @param owner the name of the service that it belonged to; empty for the node
  void addRemoved(CatalogItem item, String owner) {
    if (unsent.contains(item)) {
      remove(item);
    } else {
      add(item);
      owners.put(item, owner);
    }
  }

  /// The owner of a removed item; empty for the node, and for an item that only the catalog had.
  String owner(CatalogItem item) {
    return owners.getOrDefault(item, "");
  }

  void add(CatalogItem item) {
    owners.remove(item);
    versions.put(item, ++version);
  }

  void remove(CatalogItem item) {
    unsent.remove(item);
    owners.remove(item);
    versions.remove(item);
  }

  boolean isEmpty() {
    return versions.isEmpty();
  }

  /// Removes the items that have not changed since the step was created.
  void markSynced(SyncStep step) {
    step.covers()
        .forEach((item, synced) -> {
          if (versions.remove(item, synced)) {
            unsent.remove(item);
            owners.remove(item);
          }
        });
  }

  @Nullable Long version(CatalogItem item) {
    return versions.get(item);
  }

  long required(CatalogItem item) {
    return Objects.requireNonNull(versions.get(item));
  }

  /// The items in the order of their first change.
  List<CatalogItem> items() {
    return new ArrayList<>(versions.keySet());
  }
}
