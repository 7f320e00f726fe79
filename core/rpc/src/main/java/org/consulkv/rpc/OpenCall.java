package org.consulkv.rpc;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.Abandonable;
import org.jspecify.annotations.Nullable;

/// A call whose response has not been written yet.
///
/// It drops its answer as soon as that is complete. The event loop may be far behind the threads
/// that answer, and a response that [CallMemory] has refused must not stay in memory until then.
///
/// Threading: thread-safe.
final class OpenCall {
  private volatile @Nullable CompletableFuture<Bytes> answer;
  private volatile boolean cancelled;

  OpenCall(CompletableFuture<Bytes> answer) {
    this.answer = answer;
  }

  /// Runs the action on the thread that answers, unless the call was cancelled. Call it only once.
  void whenAnswered(BiConsumer<@Nullable Bytes, @Nullable Throwable> action) {
    var _ =
        Objects.requireNonNull(answer)
            .whenComplete((bytes, failure) -> {
              answer = null;
              if (!cancelled) {
                action.accept(bytes, failure);
              }
            });
  }

  void abandon() {
    Abandonable.abandon(answer);
  }

  /// Suppresses the action, even if the answer cannot be cancelled.
  void cancel() {
    cancelled = true;
    CompletableFuture<Bytes> pending = answer;
    if (pending != null) {
      pending.cancel(false);
    }
  }
}
