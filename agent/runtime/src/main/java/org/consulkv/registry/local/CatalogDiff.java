package org.consulkv.registry.local;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.registry.local.CatalogItem.OfCheck;
import org.consulkv.registry.local.CatalogItem.OfNode;
import org.consulkv.registry.local.CatalogItem.OfService;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// Compares this agent's node, services and checks with those in the catalog.
///
/// Threading: confined to one call under the lock of the local state.
final class CatalogDiff {
  /// The service of a server itself, which the leader registers.
  private static final String SERVER = "consul";

  private final Node node;
  private final Map<String, LocalService> services;
  private final Map<String, LocalCheck> checks;
  private final UnsyncedItems unsynced;
  private final UnlistedFailures unlisted;
  private final DeferredOutputs deferrals;

  CatalogDiff(
      Node node,
      Map<String, LocalService> services,
      Map<String, LocalCheck> checks,
      UnsyncedItems unsynced,
      UnlistedFailures unlisted,
      DeferredOutputs deferrals) {
    this.unlisted = unlisted;
    this.node = node;
    this.services = services;
    this.checks = checks;
    this.unsynced = unsynced;
    this.deferrals = deferrals;
  }

  /// @return the ids of the services whose tags were taken from the catalog
  Set<String> with(CatalogView catalog) {
    mark(new OfNode(node.name()), catalog.node().filter(this::isSame).isPresent());
    Set<String> takenTags = services(catalog.services());
    checks(catalog.checks(), catalog.services());
    // Every difference is due now. The rest are refused removals of what the catalog lacks.
    // A view without the node proves nothing: the agent's token may be unable to read it.
    if (catalog.node().isPresent()) {
      unsynced.removeSuspended();
    }
    unlisted.removeSynced();
    return takenTags;
  }

  private boolean isSame(Node remote) {
    return node.withIndexes(remote.createIndex(), remote.modifyIndex()).equals(remote);
  }

  private Set<String> services(List<Service> remote) {
    Set<String> takenTags = new TreeSet<>();
    Map<String, Service> byId = new TreeMap<>(FoldedName.ORDER);
    for (Service service : remote) {
      byId.put(service.id(), service);
      if (!services.containsKey(service.id()) && !FoldedName.same(service.id(), SERVER)) {
        unsynced.add(new OfService(service.id()));
      }
    }
    for (LocalService local : List.copyOf(services.values())) {
      Service found = byId.get(local.id());
      LocalService updated = local;
      if (found != null
          && local.service().enableTagOverride()
          && FoldedName.same(local.service().name(), found.name())
          && !Objects.equals(local.service().tags(), found.tags())) {
        updated = local.withTags(found.tags());
        services.put(local.id(), updated);
        takenTags.add(local.id());
      }
      mark(new OfService(local.id()), found != null && same(updated.service(), found));
      compareLocations(updated.service(), found);
    }
    return takenTags;
  }

  /// An entry with another name may be that of another service, which the caller who registered
  /// this one may not remove.
  private void compareLocations(Service local, @Nullable Service remote) {
    CatalogItem item = new OfService(local.id());
    if (remote == null) {
      unsynced.clearOutdated(item);
    } else if (FoldedName.same(local.name(), remote.name())) {
      unsynced.clearOutdated(item);
      if (!local.address().equals(remote.address()) || local.port() != remote.port()) {
        unsynced.markOutdated(item, remote.name());
      }
    }
  }

  private static boolean same(Service local, Service remote) {
    return local.withIndexes(remote.createIndex(), remote.modifyIndex()).equals(remote);
  }

  private void checks(List<Check> remote, List<Service> remoteServices) {
    Map<String, Check> byId = new TreeMap<>(FoldedName.ORDER);
    Set<String> removedServices = new TreeSet<>(FoldedName.ORDER);
    for (Service service : remoteServices) {
      if (!services.containsKey(service.id())) {
        removedServices.add(service.id());
      }
    }
    for (Check check : remote) {
      byId.put(check.id(), check);
      if (!checks.containsKey(check.id())
          && !FoldedName.same(check.id(), Check.SERF_HEALTH)
          && !removedServices.contains(check.serviceId())) {
        unsynced.add(new OfCheck(check.id()));
      }
    }
    for (LocalCheck local : checks.values()) {
      Check found = byId.get(local.id());
      mark(
          new OfCheck(local.id()),
          found != null && same(unlisted.published(local), found, deferrals.isPending(local.id())));
    }
  }

  /// Ignores the service's tags, because the catalog keeps those from the last change of the check.
  private static boolean same(Check local, Check remote, boolean outputDeferred) {
    return local
        .completed(local.serviceName(), remote.serviceTags())
        .withResult(local.status(), outputDeferred ? remote.output() : local.output())
        .withIndexes(remote.createIndex(), remote.modifyIndex())
        .equals(remote);
  }

  private void mark(CatalogItem item, boolean same) {
    if (same) {
      unsynced.remove(item);
    } else {
      unsynced.add(item);
    }
  }
}
