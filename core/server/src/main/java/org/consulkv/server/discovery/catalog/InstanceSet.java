package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.engine.settings.HealthThresholds.Share;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// Instances of a service, with the verdict of its health threshold.
///
/// @param instances all of them, or any selection
/// @param belowThreshold whether too few of all instances pass, whichever are selected
public record InstanceSet(List<Health> instances, boolean belowThreshold) {
  public static final InstanceSet EMPTY = new InstanceSet(List.of(), false);

  /// Decides whether a service is below its threshold.
  ///
  /// @param all its instances, before any tag, filter or permission is applied
  public static InstanceSet of(HealthThresholds thresholds, String service, List<Health> all) {
    int percent = thresholds.ofService(service);
    return new InstanceSet(all, percent > 0 && share(all, percent).isBelowThreshold());
  }

  /// The instances of a view, with the verdict of the server.
  public static InstanceSet of(View<Health> view) {
    return new InstanceSet(view.rows(), view.head().belowThreshold());
  }

  /// Counts all instances of a service.
  public static Share share(List<Health> all, int thresholdPercent) {
    int passing = 0;
    int total = 0;
    for (Health instance : all) {
      if (HealthFilter.PASSING.admits(instance, false)) {
        passing++;
        total++;
      } else if (HealthFilter.PASSING.admits(instance, true)) {
        total++;
      }
    }
    return new Share(passing, total, thresholdPercent);
  }

  /// A selection of these instances, with the same verdict.
  public InstanceSet with(List<Health> selected) {
    return new InstanceSet(selected, belowThreshold);
  }

  /// The instances that a lookup returns, in the same order.
  public InstanceSet admittedBy(HealthFilter filter) {
    return with(instances.stream().filter(one -> filter.admits(one, belowThreshold)).toList());
  }
}
