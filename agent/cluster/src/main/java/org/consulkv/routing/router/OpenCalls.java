package org.consulkv.routing.router;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.consulkv.ports.AsyncErrors;

/// The calls that have no result yet, so that an event such as a new leader can end some early.
///
/// Threading: thread-safe.
///
/// @param <T> describes a call
public final class OpenCalls<T> {
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Call<T>> calls = new ConcurrentHashMap<>();

  private record Call<T>(CompletableFuture<?> result, T description) {}

  /// Keeps a call until its result is complete.
  public void add(CompletableFuture<?> result, T description) {
    Long number = numbers.incrementAndGet();
    calls.put(number, new Call<>(result, description));
    AsyncErrors.whenDone(result, (_, _) -> calls.remove(number));
  }

  /// Visits the calls from the oldest to the newest, without those that the action adds.
  public void forEach(BiConsumer<CompletableFuture<?>, T> action) {
    new TreeMap<>(calls).values().forEach(call -> action.accept(call.result(), call.description()));
  }

  /// Whether a call was open at some time during this method.
  public boolean hasAny() {
    return calls.values().iterator().hasNext();
  }
}
