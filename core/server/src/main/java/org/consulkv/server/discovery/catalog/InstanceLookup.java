package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.coordinate.Distances;

/// Reads the instances that no [ServiceSubject] has, or has in this order. Agents cache the result,
/// and select from it by tags, filters and health.
///
/// @param near the node from which distances are measured to sort them; empty to keep the order
public record InstanceLookup(String service, HealthReads.Target target, String near)
    implements Read<InstanceSet>, ResultSubject<InstanceSet, Health>, InstanceSubject.OfRows {

  /// The subject that has these instances.
  static Subject<Health> subject(String service, HealthReads.Target target, String near) {
    return target == HealthReads.Target.DIRECT && near.isEmpty()
        ? new ServiceSubject(service)
        : new InstanceLookup(FoldedName.fold(service), target, near);
  }

  @Override
  public Permission permission(Context context) {
    return target.permission(service);
  }

  @Override
  public List<String> resources() {
    return List.of(new ServiceSubject(service).resource());
  }

  @Override
  public ResultFilter<InstanceSet> filter() {
    return target.guarding(ReadableResults.whileReading(), service);
  }

  @Override
  public Indexed<InstanceSet> evaluate(ReadContext context) {
    Indexed<List<Health>> found = target.find(context, service);
    List<Health> all = CheckSecrets.instances(context.authorizer(), found.value());
    List<Health> readable =
        ResultFilter.readable(context.authorizer(), all, CatalogPermissions::mayRead);
    if (readable.size() < all.size()) {
      context.reportHidden();
    }
    return new Indexed<>(
        found.index(),
        new InstanceSet(
            near.isEmpty()
                ? readable
                : Distances.nearestFirst(
                    context.snapshot(), near, readable, one -> one.node().name()),
            new ServiceSubject(service).isBelowThreshold(context, all),
            context.thresholds().ofService(service)));
  }

  @Override
  public View<Health> toView(View.Head head, InstanceSet all) {
    Position at = head.position();
    var position =
        new Position(at.timeline(), at.permissions(), at.index(), all.thresholdPercent());
    return View.of(
        this,
        new View.Head(position, head.restoreIndex(), head.hidesRows(), all.belowThreshold()),
        all.instances());
  }

  @Override
  public InstanceSet toResult(View<Health> view) {
    return InstanceSet.of(view);
  }
}
