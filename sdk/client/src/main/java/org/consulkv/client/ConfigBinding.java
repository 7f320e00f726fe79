package org.consulkv.client;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A configuration record that follows the keys of one or more folders. [Kv#configuration(String,
/// Class)] creates it.
///
/// In an outage it keeps its record. Only [#close] blocks, and no method throws.
///
/// ```java
/// record Shop(int maxItems, Duration timeout, Optional<String> banner) {}
///
/// try (ConfigBinding<Shop> binding = consul.kv().configuration("shop/", Shop.class)) {
///   Shop shop = binding.get(); // from shop/max-items, shop/timeout and shop/banner
///   System.out.println(shop.maxItems() + " items within " + shop.timeout());
/// }
/// ```
///
/// Threading: thread-safe; a lock serializes the callbacks of the folders' watches, which write to
/// volatile fields.
///
/// @param <T> the type of the record
public final class ConfigBinding<T extends Record> implements Supplier<T>, Watch {
  private final RecordBinder<T> binder;
  private final Consumer<? super T> listener;
  private final List<QueryWatch<List<KvEntry>>> watches;
  private final Object updating = new Object();
  private volatile @Nullable T value;
  private volatile @Nullable String problem;

  ConfigBinding(Reads reads, ConfigSource source, Class<T> type, Consumer<? super T> listener) {
    this.binder = new RecordBinder<>(source, type);
    this.listener = listener;
    this.watches =
        source.folders().stream()
            .map(folder -> new QueryWatch<>(reads, reads.tree(folder), Kv::entries))
            .toList();
    try {
      watches.forEach(watch -> watch.start(_ -> update()));
    } catch (Throwable e) {
      close();
      throw e;
    }
  }

  /// Returns the last valid record, without a request. The keys of each folder are from one state
  /// of the store, so call this once for values that belong together.
  @Override
  public T get() {
    return Objects.requireNonNull(value);
  }

  /// Returns why the keys that were read last do not form a valid record; empty if they are.
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  @Override
  public boolean isStale() {
    return watches.stream().anyMatch(Watch::isStale);
  }

  /// Stops following the keys. [#get] still returns the last record.
  ///
  /// Blocks while the listener is running, as [Subscription#close] describes.
  @Override
  public void close() {
    watches.forEach(Watch::close);
  }

  private void update() {
    synchronized (updating) {
      var states = watches.stream().map(QueryWatch::state).toList();
      T next;
      try {
        next = binder.bind(states.stream().map(QueryWatch.State::value).toList());
      } catch (IllegalArgumentException e) {
        Optional<String> note =
            watches.stream()
                .map(QueryWatch::hiddenNote)
                .filter(text -> !text.isEmpty())
                .findFirst();
        problem = e.getMessage() + note.orElse("");
        throw note.isEmpty() ? e : new IllegalArgumentException(problem, e);
      } catch (Throwable e) {
        problem = "creating the record failed with " + e.getClass().getName();
        throw e;
      }
      problem = null;
      if (!next.equals(value)) {
        value = next;
        listener.accept(next);
      }
      // A change of another folder may have been invalid until now.
      for (int i = 0; i < states.size(); i++) {
        watches.get(i).save(states.get(i));
      }
    }
  }
}
