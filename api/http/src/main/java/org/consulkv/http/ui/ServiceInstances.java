package org.consulkv.http.ui;

import java.util.List;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// The instances of a service, from which its summary is computed.
///
/// @param proxies proxies that the service mesh uses to reach it
record ServiceInstances(String name, List<Health> instances, List<Instance> proxies) {
  /// The summary contains only what the caller may read.
  static final ResultFilter<List<ServiceInstances>> READABLE =
      ResultFilter.of(ServiceInstances::readable, Resource.NODE, Resource.SERVICE);

  private static List<ServiceInstances> readable(Authorizer caller, List<ServiceInstances> all) {
    List<ServiceInstances> readable =
        all.stream()
            .map(service -> service.readableBy(caller))
            .filter(service -> !service.instances.isEmpty())
            .toList();
    return readable.equals(all) ? all : readable;
  }

  static ServiceInstances of(Snapshot snapshot, String name) {
    return new ServiceInstances(
        name,
        CatalogQueries.health(snapshot, WatchSet.NONE, name).value(),
        proxiesOf(snapshot, name));
  }

  static List<Instance> proxiesOf(Snapshot snapshot, String name) {
    return CatalogQueries.connectNodes(snapshot, WatchSet.NONE, name).value().stream()
        .filter(instance -> instance.service().kind().equals(Service.PROXY))
        .toList();
  }

  ServiceInstances readableBy(Authorizer caller) {
    return new ServiceInstances(
        name,
        ResultFilter.readable(caller, instances, CatalogPermissions::mayRead),
        ResultFilter.readable(caller, proxies, CatalogPermissions::mayRead));
  }

  ServiceSummary summary() {
    ServiceSummary summary = new ServiceSummary(name);
    instances.forEach(summary::add);
    proxies.forEach(proxy -> summary.addProxy(proxy.service()));
    return summary;
  }
}
