package org.consulkv.registry.local;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.consulkv.server.discovery.unwritten.FailureIds;
import org.consulkv.state.catalog.Check;
import org.jspecify.annotations.Nullable;

/// The items that differ from the catalog: the node, changed services and checks, and removed ones.
/// Each change of an item has a new version, so that the answer to an earlier change does not mark
/// it as synced.
///
/// An item that the servers have refused stays here, but is _suspended_: rounds leave it out until
/// it changes again, or [#resume] is called.
///
/// Threading: guarded by its owner's lock, except for [#isRefused].
final class UnsyncedItems {
  private final Map<CatalogItem, Long> versions = new LinkedHashMap<>();
  private final Map<CatalogItem, String> owners = new HashMap<>();

  /// The tokens that may permit the removal of an item if the agent's token does not.
  private final Map<CatalogItem, List<String>> removalTokens = new HashMap<>();

  private long version;

  /// The new items that the catalog cannot have, because no step has been sent for them. Their
  /// removal is not written. It would use the agent's token, so a caller could evade the rate limit
  /// of its own by registering and deregistering.
  private final Set<CatalogItem> unsent = new HashSet<>();

  /// The items whose last write was refused.
  private final Set<CatalogItem> refused = ConcurrentHashMap.newKeySet();

  private final Set<CatalogItem> suspended = new HashSet<>();

  /// The services whose entry in the catalog has a former name, address or port, with the name of
  /// that entry.
  private final Map<CatalogItem, String> outdated = new HashMap<>();

  /// The items that the agent's token has taken out of discovery since they last changed.
  private final Set<CatalogItem> withdrawn = new HashSet<>();

  /// The removed checks that the catalog drops with the removal of their service, by that service.
  private final Map<CatalogItem, List<CatalogItem>> impliedRemovals = new HashMap<>();

  /// Adds an item whose definition or token was changed locally.
  ///
  /// @param isNew whether it did not exist before
  void addChanged(CatalogItem item, boolean isNew) {
    if (isNew && !versions.containsKey(item)) {
      unsent.add(item);
    }
    refused.remove(item);
    removalTokens.remove(item);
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
  /// @param tokens that of its registration, and that of the caller who has removed it
  void addRemoved(CatalogItem item, String owner, List<String> tokens) {
    if (unsent.contains(item)) {
      remove(item);
    } else {
      addChanged(item, false);
      owners.put(item, owner);
      removalTokens.put(item, tokens);
    }
  }

  /// Leaves the removal of a check to that of its service, which must have been added.
  void implyRemoval(CatalogItem check, CatalogItem service) {
    if (versions.containsKey(check) && versions.containsKey(service)) {
      impliedRemovals.computeIfAbsent(service, _ -> new ArrayList<>()).add(check);
    }
    remove(check);
  }

  /// Call it before a service is added again. Its removal may then never be written, so its former
  /// checks need their own.
  ///
  /// @param exists tests whether a check has been added again
  void cancelRemoval(CatalogItem service, Predicate<CatalogItem> exists) {
    for (CatalogItem check : impliedRemovals.getOrDefault(service, List.of())) {
      if (!exists.test(check)) {
        addRemoved(check, owner(service), removalTokens(service));
      }
    }
    impliedRemovals.remove(service);
  }

  /// The owner of a removed item; empty for the node, and for an item that only the catalog had.
  String owner(CatalogItem item) {
    return owners.getOrDefault(item, "");
  }

  List<String> removalTokens(CatalogItem item) {
    return removalTokens.getOrDefault(item, List.of());
  }

  void add(CatalogItem item) {
    owners.remove(item);
    suspended.remove(item);
    withdrawn.remove(item);
    versions.put(item, ++version);
  }

  void remove(CatalogItem item) {
    unsent.remove(item);
    owners.remove(item);
    removalTokens.remove(item);
    refused.remove(item);
    suspended.remove(item);
    outdated.remove(item);
    withdrawn.remove(item);
    impliedRemovals.remove(item);
    versions.remove(item);
  }

  boolean isEmpty() {
    return versions.isEmpty();
  }

  /// Removes an item unless it has changed since the version that was written.
  void markSynced(CatalogItem item, long written) {
    refused.remove(item);
    if (Objects.equals(versions.get(item), written)) {
      remove(item);
    }
  }

  /// Suspends an item unless it has changed since the version that was refused.
  ///
  /// @return whether its write before that was not refused
  boolean markRefused(CatalogItem item, long attempted) {
    Long current = versions.get(item);
    if (current == null) {
      return false;
    }
    if (current == attempted) {
      suspended.add(item);
    }
    return refused.add(item);
  }

  boolean isRefused(CatalogItem item) {
    return refused.contains(item);
  }

  /// The number of services and checks whose last write was refused.
  int refusedCount() {
    return (int) refused.stream().filter(item -> !(item instanceof CatalogItem.OfNode)).count();
  }

  /// Lets rounds write the suspended items again.
  void resume() {
    suspended.clear();
  }

  void removeSuspended() {
    List.copyOf(suspended).forEach(this::remove);
  }

  /// @param name of the service's entry in the catalog
  void markOutdated(CatalogItem service, String name) {
    outdated.putIfAbsent(service, name);
  }

  void clearOutdated(CatalogItem service) {
    outdated.remove(service);
  }

  /// The name of a service's outdated entry in the catalog, if it has one.
  Optional<String> outdatedName(CatalogItem service) {
    return Optional.ofNullable(outdated.get(service));
  }

  /// Has no effect on a synced item, because nothing would end it.
  void markWithdrawn(CatalogItem item) {
    if (versions.containsKey(item)) {
      withdrawn.add(item);
    }
  }

  boolean isWithdrawn(CatalogItem item) {
    return withdrawn.contains(item);
  }

  @Nullable Long version(CatalogItem item) {
    return versions.get(item);
  }

  long required(CatalogItem item) {
    return Objects.requireNonNull(versions.get(item));
  }

  /// Whether an item is unsynced and not suspended.
  boolean isDue(CatalogItem item) {
    return versions.containsKey(item) && !suspended.contains(item);
  }

  /// Returns the [FailureIds] of the critical checks and of the services that were removed on this
  /// agent, unless its token has taken them out of discovery.
  ///
  /// @param result returns a check by its id, if its status is a result
  LongStream failures(Function<String, Optional<LocalCheck>> result) {
    LongStream.Builder ids = LongStream.builder();
    for (CatalogItem item : versions.keySet()) {
      if (withdrawn.contains(item)) {
        continue;
      }
      if (item instanceof CatalogItem.OfService && removalTokens.containsKey(item)) {
        ids.add(FailureIds.deregistered(item.id()));
      } else if (item instanceof CatalogItem.OfCheck) {
        result
            .apply(item.id())
            .map(LocalCheck::check)
            .filter(check -> check.status().equals(Check.CRITICAL))
            .ifPresent(check -> ids.add(FailureIds.of(check)));
      }
    }
    return ids.build();
  }

  /// The items that are due, in the order of their first change.
  List<CatalogItem> items() {
    return versions.keySet().stream().filter(item -> !suspended.contains(item)).toList();
  }
}
