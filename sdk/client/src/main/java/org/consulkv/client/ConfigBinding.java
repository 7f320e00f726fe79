package org.consulkv.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A configuration record that follows the keys of one or more folders. [Kv#configuration(String,
/// Class)] creates it.
///
/// [Registration.Options#withConfig] publishes what it loads and refuses. With a state directory,
/// it starts with its last valid record if the current keys are invalid.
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
  private final Reads reads;
  private final List<String> folders;
  private final ConfigTracker tracker;
  private final Object updating = new Object();

  /// For each folder, the result in which its entries last changed. Later results may have a higher
  /// index for no reason of their own, as those of an empty folder do.
  private final List<QueryWatch.State<List<KvEntry>>> changes = new ArrayList<>();

  private volatile @Nullable T value;
  private volatile @Nullable String problem;

  ConfigBinding(Reads reads, ConfigSource source, Class<T> type, Consumer<? super T> listener) {
    this.binder = new RecordBinder<>(source, type);
    this.listener = listener;
    this.reads = reads;
    this.folders = source.folders();
    this.tracker = new ConfigTracker(folders);
    this.watches =
        folders.stream()
            .map(folder -> new QueryWatch<>(reads, reads.tree(folder), Kv::entries))
            .toList();
    watches.forEach(watch -> changes.add(watch.state()));
    try {
      start();
      watches.forEach(watch -> watch.follow(_ -> update()));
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

  ConfigTracker tracker() {
    return tracker;
  }

  private void start() {
    try {
      update();
    } catch (IllegalArgumentException e) {
      List<List<KvEntry>> saved = watches.stream().flatMap(it -> it.saved().stream()).toList();
      if (problem == null || saved.size() < watches.size()) {
        throw e; // the listener has failed, or there is nothing to start with
      }
      T last;
      try {
        last = binder.bind(saved);
      } catch (IllegalArgumentException outdated) {
        e.addSuppressed(outdated);
        throw e;
      }
      value = last;
      tracker.loaded(all(saved), 0, false);
      reads
          .background()
          .report(
              new IllegalArgumentException("starting with the last valid record: " + problem, e));
      listener.accept(last);
    }
  }

  private void update() {
    synchronized (updating) {
      var states = watches.stream().map(QueryWatch::state).toList();
      List<List<KvEntry>> entries = states.stream().map(QueryWatch.State::value).toList();
      long index = noteChanges(states);
      T next;
      try {
        next = binder.bind(entries);
      } catch (IllegalArgumentException e) {
        Optional<String> note =
            watches.stream()
                .map(QueryWatch::hiddenNote)
                .filter(text -> !text.isEmpty())
                .findFirst();
        problem = e.getMessage() + note.orElse("");
        refuse(entries, index, e);
        throw note.isEmpty() ? e : new IllegalArgumentException(problem, e);
      } catch (Throwable e) {
        problem = describe(e);
        refuse(entries, index, e);
        throw e;
      }
      problem = null;
      boolean isNew = !next.equals(value);
      if (isNew) {
        value = next;
      }
      tracker.loaded(all(entries), index, isNew);
      if (isNew) {
        listener.accept(next);
      }
      // A change of another folder may have been invalid until now.
      for (int i = 0; i < states.size(); i++) {
        watches.get(i).save(states.get(i));
      }
    }
  }

  /// Returns the index of the last change of any folder.
  private long noteChanges(List<QueryWatch.State<List<KvEntry>>> states) {
    for (int i = 0; i < states.size(); i++) {
      var state = states.get(i);
      if (!state.value().equals(changes.get(i).value())
          || state.result().index() < changes.get(i).result().index()) { // a new cluster
        changes.set(i, state);
      }
    }
    return changes.stream().mapToLong(it -> it.result().index()).max().orElseThrow();
  }

  private void refuse(List<List<KvEntry>> entries, long index, Throwable failure) {
    if (value != null && folders.size() > 1 && isOutdated(entries)) {
      return;
    }
    List<KvEntry> all = all(entries);
    if (failure instanceof InvalidSetting setting) {
      String key = all.stream().filter(setting::isIn).map(KvEntry::key).findFirst().orElse("");
      tracker.refused(all, index, key, setting.publicReason(key));
    } else {
      tracker.refused(all, index, "", describe(failure));
    }
  }

  /// Reads the folders again. Their watches report a transaction one after the other, and a guard
  /// must not undo a valid one because half of it is invalid.
  private boolean isOutdated(List<List<KvEntry>> entries) {
    try {
      return !entries.equals(
          folders.stream().map(it -> reads.getSoon(reads.tree(it)).list(KvEntry::new)).toList());
    } catch (ConsulException e) {
      reads.background().report(e);
      return false;
    }
  }

  private static String describe(Throwable failure) {
    return "creating the record failed with " + failure.getClass().getName();
  }

  private static List<KvEntry> all(List<List<KvEntry>> entries) {
    return entries.stream().flatMap(List::stream).toList();
  }
}
