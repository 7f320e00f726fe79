package org.consulkv.consulrpc.method;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.limits.memory.MemoryBudget;

/// Gives equal long answers the same [JsonBody]. When a change wakes the blocking queries of
/// thousands of agents, their answer is then in memory once, and is converted once.
///
/// Threading: guarded by its own lock. Comparing a body takes less time than the copy that was made
/// of it.

final class SharedBodies {
  private static final int MAX_BODIES = 16;

  private final Deque<WeakReference<JsonBody>> recent = new ArrayDeque<>();

  /// A body is shared as long as a reply still refers to it, and until the next garbage collection.
  JsonBody of(Bytes json) {
    return json.length() <= MemoryBudget.SMALL_BYTES ? new JsonBody(json) : shared(json);
  }

  private synchronized JsonBody shared(Bytes json) {
    for (WeakReference<JsonBody> reference : recent) {
      JsonBody body = reference.get();
      if (body != null && body.has(json)) {
        return body;
      }
    }
    var body = new JsonBody(json);
    recent.addFirst(new WeakReference<>(body));
    if (recent.size() > MAX_BODIES) {
      recent.removeLast();
    }
    return body;
  }
}
