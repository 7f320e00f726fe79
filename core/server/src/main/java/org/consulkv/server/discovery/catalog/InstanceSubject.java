package org.consulkv.server.discovery.catalog;

import java.util.List;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// A [Subject] whose views contain instances of services. While the catalog cannot be updated, an
/// agent gives those on its own node their present health.
public interface InstanceSubject<E> {
  List<Health> instances(View<E> view);

  /// Returns the view with corrected instances, as far as it would still contain them.
  ///
  /// @param corrected the [#instances] in their order, with other checks or without some of them
  View<E> withInstances(View<E> view, List<Health> corrected);

  /// A subject whose rows are all instances of a service, whatever their health.
  interface OfRows extends InstanceSubject<Health> {
    @Override
    default List<Health> instances(View<Health> view) {
      return view.rows();
    }

    /// Decides again whether the service is below its threshold, unless that needs hidden rows.
    @Override
    default View<Health> withInstances(View<Health> view, List<Health> corrected) {
      View.Head head = view.head();
      boolean below =
          head.hidesRows()
              ? head.belowThreshold()
              : InstanceSet.share(corrected, head.position().thresholdPercent()).isBelowThreshold();
      return View.of(
          view.subject(),
          new View.Head(head.position(), head.restoreIndex(), head.hidesRows(), below),
          corrected);
    }
  }
}
