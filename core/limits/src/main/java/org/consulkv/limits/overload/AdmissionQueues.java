package org.consulkv.limits.overload;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// All queues of an agent, which is overloaded while one of them is.
///
/// Threading: thread-safe.
///
/// @param byName the names that operators see
public record AdmissionQueues(SortedMap<String, AdmissionQueue> byName) {
  public AdmissionQueues {
    byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
  }

  public boolean isOverloaded() {
    return byName.values().stream().anyMatch(AdmissionQueue::isOverloaded);
  }

  /// As [AdmissionQueue#duringOverload]; the listener gets [#isOverloaded], and must not block.
  public void duringOverload(Consumer<Boolean> listener) {
    byName.values().forEach(queue -> queue.duringOverload(() -> listener.accept(isOverloaded())));
  }
}
