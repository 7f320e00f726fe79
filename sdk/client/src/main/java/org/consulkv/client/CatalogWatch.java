package org.consulkv.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/// Notices changes of the instances of all services with three blocking queries, whatever their
/// number.
///
/// The index of the list of services grows when an instance is registered, changed or removed. It
/// does not reflect health, so two more queries follow the checks that are critical and those that
/// warn. Of these only the identities are compared, because their output changes all the time.
///
/// Threading: thread-safe; each query calls the listener on its own thread.
record CatalogWatch(List<Watch> queries) implements Watch {
  private record CheckId(String node, String id) implements Comparable<CheckId> {
    @Override
    public int compareTo(CheckId other) {
      return Comparator.comparing(CheckId::node).thenComparing(CheckId::id).compare(this, other);
    }
  }

  /// @param target completes a path with the datacenter
  static Watch start(Reads reads, UnaryOperator<String> target, Runnable listener) {
    Reads unsaved = reads.withoutState();
    List<Watch> queries = new ArrayList<>();
    try {
      queries.add(watchRegistrations(unsaved, target.apply("/v1/catalog/services"), listener));
      for (String status : List.of("critical", "warning")) {
        queries.add(
            unsaved.watch(
                target.apply("/v1/health/state/" + status),
                CatalogWatch::checks,
                _ -> listener.run()));
      }
    } catch (RuntimeException e) {
      queries.forEach(Watch::close);
      throw e;
    }
    return new CatalogWatch(List.copyOf(queries));
  }

  private static Watch watchRegistrations(Reads reads, String target, Runnable listener) {
    // No two values are equal, so every response is delivered, also one with the same names.
    QueryWatch<Object> query = new QueryWatch<>(reads, target, _ -> new Object());
    AtomicLong reported = new AtomicLong(-1);
    return query.start(_ -> {
      long index = query.state().result().index();
      if (reported.getAndSet(index) != index) {
        listener.run();
      }
    });
  }

  private static Set<CheckId> checks(Json list) {
    return HashCopies.of(
        list.list(check -> new CheckId(check.get("Node").text(), check.get("CheckID").text())));
  }

  @Override
  public boolean isStale() {
    return queries.stream().anyMatch(Watch::isStale);
  }

  @Override
  public void close() {
    queries.forEach(Watch::close);
  }
}
