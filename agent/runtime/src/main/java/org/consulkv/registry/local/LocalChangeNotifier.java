package org.consulkv.registry.local;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.consulkv.base.text.FoldedName;

/// Notifies listeners of changes to this agent's services and checks.
///
/// Threading: thread-safe; listeners run on the thread of the change, without a lock, and must not
/// block.
public final class LocalChangeNotifier {
  private final Map<FoldedName, List<Runnable>> byService = new ConcurrentHashMap<>();
  private final List<Consumer<String>> ofChecks = new CopyOnWriteArrayList<>();
  private final List<Runnable> ofUnsynced = new CopyOnWriteArrayList<>();

  /// Ends a subscription.
  public interface Subscription extends AutoCloseable {
    @Override
    void close();
  }

  /// Notifies of changes to the definition of a service, including its registration and removal.
  public Subscription ofService(String id, Runnable listener) {
    byService.compute(
        FoldedName.of(id),
        (_, old) -> {
          List<Runnable> listeners = old == null ? new CopyOnWriteArrayList<>() : old;
          listeners.add(listener);
          return listeners;
        });
    return () ->
        byService.computeIfPresent(
            FoldedName.of(id),
            (_, listeners) -> {
              listeners.remove(listener);
              return listeners.isEmpty() ? null : listeners;
            });
  }

  /// Passes the id of each service whose checks changed, or an empty id for checks of the node.
  public Subscription ofChecks(Consumer<String> listener) {
    ofChecks.add(listener);
    return () -> ofChecks.remove(listener);
  }

  /// Notifies that there may be changes to write to the catalog.
  public Subscription ofUnsyncedItems(Runnable listener) {
    ofUnsynced.add(listener);
    return () -> ofUnsynced.remove(listener);
  }

  void services(Set<String> ids) {
    for (String id : ids) {
      List<Runnable> listeners = byService.get(FoldedName.of(id));
      if (listeners != null) {
        listeners.forEach(Runnable::run);
      }
    }
  }

  void checksOf(String serviceId) {
    ofChecks.forEach(listener -> listener.accept(serviceId));
  }

  void unsynced() {
    ofUnsynced.forEach(Runnable::run);
  }
}
