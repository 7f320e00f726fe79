package org.consulkv.http.listener;

import java.util.IdentityHashMap;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.OutputBudget;

/// Counts the bodies that wait for an event loop: to be written, or to be freed with a connection
/// that the [OutputBudget] has closed.
///
/// The budget bounds unsent output by closing connections, which is a task for their event loop.
/// When one change wakes many different queries, that task waits behind all their responses. So
/// does a response that another thread hands over. While too much waits in this way, further bodies
/// are refused.
///
/// Threading: thread-safe; guarded by its own monitor.
final class QueuedOutput {
  /// All agents in this process share one heap.
  static final QueuedOutput PROCESS = new QueuedOutput();

  private final IdentityHashMap<Object, Integer> users = new IdentityHashMap<>();
  private volatile long bytes;

  /// Counts memory, once for all its users, until the returned action has run.
  synchronized Runnable add(OutputBudget.Shared memory) {
    if (users.merge(memory.owner(), 1, Integer::sum) == 1) {
      bytes += memory.bytes();
    }
    return () -> remove(memory);
  }

  private synchronized void remove(OutputBudget.Shared memory) {
    if (users.compute(memory.owner(), (_, count) -> count == 1 ? null : count - 1) == null) {
      bytes -= memory.bytes();
    }
  }

  boolean isFull() {
    return bytes > 2 * HeapShare.OUTPUT.bytes();
  }
}
