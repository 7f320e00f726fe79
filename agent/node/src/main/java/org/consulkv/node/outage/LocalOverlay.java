package org.consulkv.node.outage;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.node.view.Views;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// Gives the instances on this node their present health in the last known view of a service, and
/// removes those that were deregistered.
///
/// Threading: thread-safe.
///
/// @param onServed runs for each last known view that a caller gets
record LocalOverlay(LocalInstances local, Runnable onServed) implements Views.Overlay {
  @Override
  public void served() {
    onServed.run();
  }

  @Override
  @SuppressWarnings("unchecked") // the subject determines the type of the rows
  public <E> View<E> apply(View<E> view) {
    if (!(view.subject() instanceof ServiceSubject)) {
      return view;
    }
    var instances = (View<Health>) view;
    return (View<E>)
        instances.shared(this, Corrections.class, () -> new Corrections(instances)).view();
  }

  private boolean isHere(Health instance) {
    return local.isHere("", instance.node().name());
  }

  /// Keeps the corrected view while it is right, so that responses for it stay cached.
  ///
  /// Threading: guarded by its own lock.
  private final class Corrections {
    private final View<Health> original;
    private final List<Health> originalHere;
    private List<Health> here;
    private View<Health> corrected;

    Corrections(View<Health> original) {
      this.original = original;
      originalHere = original.rows().stream().filter(LocalOverlay.this::isHere).toList();
      here = originalHere;
      corrected = original;
    }

    synchronized View<Health> view() {
      List<Health> now = originalHere.stream().flatMap(one -> local.current(one).stream()).toList();
      if (!now.equals(here)) {
        here = now;
        List<Health> rows =
            Stream.concat(original.rows().stream().filter(one -> !isHere(one)), now.stream())
                .sorted(Comparator.comparing(original.subject()::id))
                .toList();
        corrected = View.of(original.subject(), headOf(rows), rows);
      }
      return corrected;
    }

    /// Decides again whether the service is below its threshold, unless that needs hidden rows.
    private View.Head headOf(List<Health> rows) {
      View.Head head = original.head();
      if (head.hidesRows()) {
        return head;
      }
      boolean below =
          InstanceSet.share(rows, head.position().thresholdPercent()).isBelowThreshold();
      return new View.Head(head.position(), head.restoreIndex(), false, below);
    }
  }
}
