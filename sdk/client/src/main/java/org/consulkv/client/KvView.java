package org.consulkv.client;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys of a folder as a record that follows their changes. [Kv#view(String, Class)] creates
/// it.
///
/// Threading: thread-safe; only the watch writes, to volatile fields.
///
/// @param <T> the type of the record
public final class KvView<T extends Record> implements Supplier<T>, Subscription {
  private final RecordBinder<T> binder;
  private final Consumer<? super T> listener;
  private final Subscription watch;
  private volatile @Nullable T value;
  private volatile @Nullable String problem;

  KvView(Kv kv, String prefix, Class<T> type, Consumer<? super T> listener) {
    String folder = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    this.binder = new RecordBinder<>(folder, type);
    this.listener = listener;
    this.watch = kv.watchPrefix(folder, this::update);
  }

  /// Returns the last valid record, without a request. All its components are from one state of the
  /// store, so call this once for values that belong together.
  @Override
  public T get() {
    return Objects.requireNonNull(value);
  }

  /// Says why the keys that were read last are no valid record; empty if they are.
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /// Stops following the keys. [#get] still returns the last record.
  @Override
  public void close() {
    watch.close();
  }

  private void update(List<KvEntry> entries) {
    T next;
    try {
      next = binder.bind(entries);
    } catch (IllegalArgumentException e) {
      problem = e.getMessage();
      throw e;
    }
    problem = null;
    if (!next.equals(value)) {
      value = next;
      listener.accept(next);
    }
  }
}
