package org.consulkv.interop.rpc.subscribe;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.subscribe.SubscribeRequest.Query;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.server.engine.view.Position;
import org.jspecify.annotations.Nullable;

/// Applies the results of reads to views. There is one view for each position, so agents with
/// different tokens and the same permissions cost one conversion, and its memory once.
///
/// Threading: thread-safe; the table is guarded by this object's monitor.
final class Views {
  private final Executor converter = WorkerThreads.of("subscription-views", 2);
  private final Map<Key, WeakReference<Shared>> known = new WeakHashMap<>();

  /// A key has the same view for as long as somebody refers to this.
  record Shared(Key key, CompletableFuture<View> view) {}

  record Key(String service, boolean connect, String datacenter, Position position) {}

  /// @param base the view that the read has named; null if none
  Shared of(Query query, @Nullable View base, Bytes body) {
    var key = new Key(query.service(), query.connect(), query.datacenter(), View.positionOf(body));
    Shared added = new Shared(key, new CompletableFuture<>());
    synchronized (this) {
      WeakReference<Shared> reference = known.get(key);
      Shared shared = reference == null ? null : reference.get();
      if (shared != null) {
        return shared;
      }
      known.remove(key); // `put` would keep the previous key
      known.put(key, new WeakReference<>(added));
    }
    // Long answers are refused while this budget is exceeded, which bounds the queue.
    OutputBudget.Charge queued =
        OutputBudget.PROCESS.charge(body.length(), OutputBudget.Shared.NONE);
    var _ =
        added
            .view
            .completeAsync(() -> new View(base, body), converter)
            .whenComplete((_, _) -> queued.end());
    return added;
  }
}
