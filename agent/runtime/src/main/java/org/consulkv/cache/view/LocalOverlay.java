package org.consulkv.cache.view;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.registry.local.LocalState;
import org.consulkv.server.discovery.catalog.InstanceSubject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;

/// Corrects a view with what this agent knows first-hand: the instances on its node get the present
/// status of their checks, and those that were deregistered are removed. A check that has not run
/// since the agent started does not count.
///
/// Threading: thread-safe.
record LocalOverlay(LocalState local) implements UnaryOperator<View<?>> {
  @Override
  public View<?> apply(View<?> view) {
    return view.subject() instanceof InstanceSubject<?>
        ? view.shared(Corrections.class, Corrections.class, () -> new Corrections<>(view)).view()
        : view;
  }

  private boolean isHere(Health instance) {
    String datacenter = instance.node().datacenter();
    return FoldedName.same(instance.node().name(), local.node().name())
        && (datacenter.isEmpty() || FoldedName.same(datacenter, local.node().datacenter()));
  }

  /// Empty if the instance was deregistered.
  private Stream<Health> current(Health instance) {
    return local
        .results(instance.service().id())
        .map(results ->
            new Health(instance.node(), instance.service(), merged(instance.checks(), results)))
        .stream();
  }

  /// New output alone changes nothing, so that encoded responses stay valid.
  private static List<Check> merged(List<Check> known, List<Check> results) {
    Map<String, Check> unmatched = new TreeMap<>(FoldedName.ORDER);
    results.forEach(result -> unmatched.put(result.id(), result));
    List<Check> checks = new ArrayList<>();
    for (Check check : known) {
      Check result = unmatched.remove(check.id());
      if (result != null && !result.status().equals(check.status())) {
        checks.add(check.withResult(result.status(), result.output()));
      } else if (result != null || !Check.isMaintenance(check.id())) {
        checks.add(check);
      }
    }
    unmatched.values().stream()
        .filter(added -> !added.status().equals(Check.PASSING))
        .forEach(checks::add);
    return checks;
  }

  /// Keeps the corrected view while it is right, so that responses for it stay cached.
  ///
  /// Threading: guarded by its own lock.
  private final class Corrections<E> {
    private final View<E> original;
    private final InstanceSubject<E> subject;
    private final List<Health> originalHere;
    private List<Health> here;
    private View<E> corrected;

    @SuppressWarnings("unchecked") // a subject has one type of rows
    Corrections(View<E> original) {
      this.original = original;
      subject = (InstanceSubject<E>) original.subject();
      originalHere =
          subject.instances(original).stream().filter(LocalOverlay.this::isHere).toList();
      here = originalHere;
      corrected = original;
    }

    synchronized View<E> view() {
      List<Health> now = originalHere.stream().flatMap(LocalOverlay.this::current).toList();
      if (!now.equals(here)) {
        here = now;
        corrected =
            subject.withInstances(
                original,
                subject.instances(original).stream()
                    .flatMap(one -> isHere(one) ? current(one) : Stream.of(one))
                    .toList());
      }
      return corrected;
    }
  }
}
