package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.RowHasher;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// The instances of a service, each with its node and checks.
///
/// @param name in any spelling; it is folded
public record ServiceSubject(String name) implements RowSubject<Health>, InstanceSubject.OfRows {
  public ServiceSubject {
    name = FoldedName.fold(name);
  }

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public Indexed<Boolean> head(ReadContext context) {
    return CatalogQueries.serviceExists(context.snapshot(), context.watches(), name);
  }

  @Override
  public List<Health> rows(ReadContext context) {
    return CheckSecrets.instances(
        context.authorizer(),
        CatalogQueries.health(context.snapshot(), WatchSet.NONE, name).value());
  }

  @Override
  public Bytes id(Health instance) {
    return idOf(instance.service());
  }

  /// The id of an instance's row.
  public static Bytes idOf(Service instance) {
    return Index.nameKey(instance.node(), instance.id());
  }

  @Override
  public long revision(Health instance) {
    return revisionOf(instance);
  }

  static long revisionOf(Health instance) {
    long revision = RowHasher.mix(0, instance.node().modifyIndex());
    revision = RowHasher.mix(revision, instance.service().modifyIndex());
    for (Check check : instance.checks()) {
      revision = RowHasher.mix(RowHasher.mix(revision, check.id().hashCode()), check.modifyIndex());
    }
    return revision;
  }

  @Override
  public boolean mayReadAll(Authorizer caller) {
    return caller.allows(Resource.NODE, Access.READ)
        && caller.allows(Resource.SERVICE, Access.READ, name);
  }

  @Override
  public <T> ResultFilter<T> filter() {
    return CheckSecrets.guarding(ResultFilter.whileReading(this::mayReadAll), name);
  }

  @Override
  public boolean mayRead(Authorizer caller, Health instance) {
    return CatalogPermissions.mayRead(caller, instance);
  }

  @Override
  public int thresholdPercent(HealthThresholds thresholds) {
    return thresholds.ofService(name);
  }

  @Override
  public boolean isBelowThreshold(ReadContext context, List<Health> all) {
    return InstanceSet.of(context.thresholds(), name, all).belowThreshold()
        && context.authorizer().allows(Resource.SERVICE, Access.READ, name);
  }

  @Override
  public String resource() {
    return "service:" + name;
  }
}
