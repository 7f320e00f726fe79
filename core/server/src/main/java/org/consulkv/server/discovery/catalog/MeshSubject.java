package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.radix.WatchSet;

/// The instances through which the service mesh reaches a service. They belong to several services,
/// so that [#head] has to visit them.
public record MeshSubject(String name) implements RowSubject<Health> {
  /// Without it, a missing permission would look to a proxy like a service without instances.
  @Override
  public Permission permission(Context context) {
    return Permission.of(Resource.SERVICE, Access.READ, name);
  }

  @Override
  public Indexed<Boolean> head(ReadContext context) {
    return GatewayQueries.meshHealth(context.snapshot(), context.watches(), name)
        .map(all -> !all.isEmpty());
  }

  @Override
  public List<Health> rows(ReadContext context) {
    Map<Bytes, Health> sorted = new TreeMap<>();
    GatewayQueries.meshHealth(context.snapshot(), WatchSet.NONE, name)
        .value()
        .forEach(instance -> sorted.put(id(instance), instance));
    return CheckSecrets.instances(context.authorizer(), List.copyOf(sorted.values()));
  }

  @Override
  public Bytes id(Health instance) {
    return ServiceSubject.idOf(instance.service());
  }

  @Override
  public long revision(Health instance) {
    return ServiceSubject.revisionOf(instance);
  }

  @Override
  public boolean mayReadAll(Authorizer caller) {
    return ReadableResults.HEALTH.passesAll().test(caller);
  }

  @Override
  public <T> ResultFilter<T> filter() {
    return CheckSecrets.guarding(ResultFilter.whileReading(this::mayReadAll));
  }

  @Override
  public boolean mayRead(Authorizer caller, Health instance) {
    return CatalogPermissions.mayRead(caller, instance);
  }

  @Override
  public String resource() {
    return "service:" + name;
  }
}
