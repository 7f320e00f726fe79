package org.consulkv.registry.local;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.consulkv.base.text.FoldedName;
import org.consulkv.registry.local.CatalogItem.OfCheck;
import org.consulkv.state.catalog.Check;

/// The failed checks of services that the catalog lacks, and that no token may add. The usual case
/// is a check that was added just after the token of the registration was deleted. The instance
/// must leave discovery nevertheless, so its other checks are published as critical meanwhile. They
/// keep their own status on this agent.
///
/// Threading: guarded by the lock of the local state.
final class UnlistedFailures {
  private final Function<String, List<LocalCheck>> checksOf;
  private final UnsyncedItems unsynced;

  /// The id of the service, by the id of the check.
  private final Map<String, String> services = new TreeMap<>(FoldedName.ORDER);

  /// @param checksOf returns the checks of a service
  UnlistedFailures(Function<String, List<LocalCheck>> checksOf, UnsyncedItems unsynced) {
    this.checksOf = checksOf;
    this.unsynced = unsynced;
  }

  /// Returns the other checks of its service, as they are published from now on.
  List<Check> add(LocalCheck failed) {
    if (services.put(failed.id(), failed.serviceId()) == null) {
      others(failed.id(), failed.serviceId()).forEach(this::markChanged);
    }
    return others(failed.id(), failed.serviceId()).stream().map(this::published).toList();
  }

  /// Ends the effect of a check that was written or removed, or has recovered.
  ///
  /// @return whether it had one
  boolean remove(String checkId) {
    String serviceId = services.remove(checkId);
    if (serviceId != null) {
      others(checkId, serviceId).forEach(this::markChanged);
    }
    return serviceId != null;
  }

  /// Removes the checks that the catalog was found to have.
  void removeSynced() {
    for (String id : List.copyOf(services.keySet())) {
      if (unsynced.version(new OfCheck(id)) == null) {
        boolean _ = remove(id);
      }
    }
  }

  /// Returns a check as it should be in the catalog.
  Check published(LocalCheck local) {
    Check check = local.check();
    if (services.isEmpty() || services.containsKey(local.id())) {
      return check;
    }
    for (LocalCheck other : checksOf.apply(local.serviceId())) {
      if (services.containsKey(other.id())) {
        return check.withResult(
            Check.CRITICAL,
            "The check " + other.id() + " is critical, and the servers refuse to register it");
      }
    }
    return check;
  }

  private List<LocalCheck> others(String checkId, String serviceId) {
    return checksOf.apply(serviceId).stream()
        .filter(check -> !FoldedName.same(check.id(), checkId))
        .toList();
  }

  private void markChanged(LocalCheck check) {
    unsynced.add(new OfCheck(check.id()));
  }
}
