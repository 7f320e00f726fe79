package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.engine.settings.HealthThresholds.Share;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// Instances of a service, with the verdict of its health threshold.
///
/// A lookup ignores failing checks only if both of these are below the threshold:
///
/// - the share of all instances that pass. So a few failures in a healthy service change nothing,
///   even if they are all that a tag selects.
/// - the share of the lookup's own instances that it accepts. So it returns no dead instance while
///   it has enough that only warn, fail a check that it ignores, or have the tag that it asks for.
///
/// Servers decide the first, because it counts instances that a caller may not read. The second
/// counts only readable ones, so a client agent gets the same result from its view, and a filter
/// reveals nothing about the others.
///
/// @param instances all of them, or any selection
/// @param belowThreshold whether too few of all instances pass; after [#admittedBy], whether the
///   lookup has ignored failing checks
public record InstanceSet(List<Health> instances, boolean belowThreshold, int thresholdPercent) {
  public static final InstanceSet EMPTY = new InstanceSet(List.of(), false);

  /// Decides whether a lookup accepts the health of an instance.
  public interface Admission {
    /// @param belowThreshold whether to ignore failing checks
    boolean admits(Health instance, boolean belowThreshold);
  }

  /// The finished result of a lookup.
  public InstanceSet(List<Health> instances, boolean belowThreshold) {
    this(instances, belowThreshold, 0);
  }

  /// Decides whether a service is below its threshold.
  ///
  /// @param all its instances, before any tag, filter or permission is applied
  public static InstanceSet of(HealthThresholds thresholds, String service, List<Health> all) {
    int percent = thresholds.ofService(service);
    return new InstanceSet(all, percent > 0 && share(all, percent).isBelowThreshold(), percent);
  }

  /// The instances of a view, with the verdict of the server.
  public static InstanceSet of(View<Health> view) {
    return new InstanceSet(
        view.rows(), view.head().belowThreshold(), view.position().thresholdPercent());
  }

  /// Counts all instances of a service.
  public static Share share(List<Health> all, int thresholdPercent) {
    return share(all, thresholdPercent, HealthFilter.PASSING);
  }

  private static Share share(List<Health> all, int thresholdPercent, Admission lookup) {
    int passing = 0;
    int total = 0;
    for (Health instance : all) {
      if (lookup.admits(instance, false)) {
        passing++;
        total++;
      } else if (lookup.admits(instance, true)) {
        total++;
      }
    }
    return new Share(passing, total, thresholdPercent);
  }

  /// A selection of these instances, with the same verdict.
  public InstanceSet with(List<Health> selected) {
    return new InstanceSet(selected, belowThreshold, thresholdPercent);
  }

  /// Whether a lookup that has selected these instances ignores failing checks.
  boolean isBelowThresholdFor(Admission lookup) {
    return belowThreshold && share(instances, thresholdPercent, lookup).isBelowThreshold();
  }

  /// The instances that a lookup returns, in the same order. Apply all its other conditions first.
  public InstanceSet admittedBy(Admission lookup) {
    boolean below = isBelowThresholdFor(lookup);
    return new InstanceSet(
        instances.stream().filter(one -> lookup.admits(one, below)).toList(), below);
  }
}
