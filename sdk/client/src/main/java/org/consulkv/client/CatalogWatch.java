package org.consulkv.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.http.Request;
import org.jspecify.annotations.Nullable;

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

  /// @param scoped adds the datacenter to a read
  static Watch start(Reads reads, UnaryOperator<Request> scoped, Runnable listener) {
    Reads unsaved = reads.withoutState();
    List<Watch> queries = new ArrayList<>();
    try {
      queries.add(
          watchRegistrations(
              unsaved, scoped.apply(reads.transport().get(Services.NAMES)), listener));
      for (String status : List.of("critical", "warning")) {
        queries.add(
            unsaved.watch(
                scoped.apply(HealthCalls.state(reads.transport(), status)),
                CatalogWatch::checks,
                _ -> listener.run()));
      }
    } catch (RuntimeException e) {
      queries.forEach(Watch::close);
      throw e;
    }
    return new CatalogWatch(List.copyOf(queries));
  }

  private static Watch watchRegistrations(Reads reads, Request read, Runnable listener) {
    // No two values are equal, so every response is delivered, also one with the same names.
    QueryWatch<Object> query = new QueryWatch<>(reads, read, _ -> new Object());
    AtomicLong reported = new AtomicLong(-1);
    return query.start(_ -> {
      long index = query.state().result().index();
      if (reported.getAndSet(index) != index) {
        listener.run();
      }
    });
  }

  private static Set<CheckId> checks(@Nullable Object list) {
    return HashCopies.of(
        Answer.each(list, check -> new CheckId(check.text("Node"), check.text("CheckID"))));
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
