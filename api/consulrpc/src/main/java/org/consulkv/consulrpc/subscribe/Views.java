package org.consulkv.consulrpc.subscribe;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.limits.turns.WorkerThreads;

/// Converts the results of reads to views. Equal answers share one, so agents with different tokens
/// and the same permissions cost one conversion, and its memory once.
///
/// Threading: thread-safe; the table is guarded by this object's monitor.
final class Views {
  private final Executor converter = WorkerThreads.of("subscription-views", 2);
  private final Map<Answer, WeakReference<Shared>> known = new WeakHashMap<>();

  /// Equal answers get the same view for as long as somebody refers to this.
  record Shared(Answer answer, CompletableFuture<View> view) {}

  /// @param hash of the body; computed once, and without the lock
  record Answer(long index, int hash, Bytes body) {
    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Answer that && index == that.index && body.equals(that.body);
    }
  }

  Shared of(long index, Bytes body) {
    var answer = new Answer(index, 31 * Long.hashCode(index) + body.hashCode(), body);
    Shared added = new Shared(answer, new CompletableFuture<>());
    synchronized (this) {
      WeakReference<Shared> reference = known.get(answer);
      Shared shared = reference == null ? null : reference.get();
      if (shared != null) {
        return shared;
      }
      known.remove(answer); // `put` would keep the previous key
      known.put(answer, new WeakReference<>(added));
    }
    // Long answers are refused while this budget is exceeded, which bounds the queue.
    OutputBudget.Charge queued =
        OutputBudget.PROCESS.charge(body.length(), OutputBudget.Shared.NONE);
    var _ =
        added
            .view
            .completeAsync(() -> new View(index, body), converter)
            .whenComplete((_, _) -> queued.end());
    return added;
  }
}
