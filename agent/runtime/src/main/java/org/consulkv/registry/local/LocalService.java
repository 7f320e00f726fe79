package org.consulkv.registry.local;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.config.definition.ProxyDefaults;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// A service of this agent.
///
/// @param service as it should be in the catalog
/// @param token the ACL token for writing it; empty for the agent's own
/// @param isSidecar whether it was registered as the sidecar of another service, and is removed
///   with that
/// @param registered its settings for the service mesh, without the cluster's defaults
/// @param holder the process that has registered it
public record LocalService(
    Service service,
    String token,
    Origin origin,
    boolean isSidecar,
    MeshSettings registered,
    InstanceHolder holder) {
  LocalService(Service service, String token, Origin origin, boolean isSidecar) {
    this(service, token, origin, isSidecar, service.mesh(), InstanceHolder.NONE);
  }

  /// Returns the names of services with the tags of all their instances.
  public static Map<String, Set<String>> tagsByName(Collection<LocalService> services) {
    Map<String, Set<String>> byName = new TreeMap<>();
    for (LocalService one : services) {
      Set<String> tags = byName.computeIfAbsent(one.service().name(), _ -> new TreeSet<>());
      if (one.service().tags() != null) {
        tags.addAll(one.service().tags());
      }
    }
    return byName;
  }

  public String id() {
    return service.id();
  }

  /// The same service with tags that were changed in the catalog.
  LocalService withTags(@Nullable List<String> tags) {
    return new LocalService(
        service.toBuilder().tags(tags).build(), token, origin, isSidecar, registered, holder);
  }

  LocalService heldBy(InstanceHolder other) {
    return new LocalService(service, token, origin, isSidecar, registered, other);
  }

  /// The same service with new defaults for proxies.
  LocalService withDefaults(ProxyDefaults defaults) {
    return new LocalService(
        defaults.applyTo(service.withMesh(registered)),
        token,
        origin,
        isSidecar,
        registered,
        holder);
  }
}
