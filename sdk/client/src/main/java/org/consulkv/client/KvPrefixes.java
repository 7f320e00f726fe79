package org.consulkv.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// The keys below several prefixes, read as one state of the store. A transaction that writes to
/// two of the prefixes is seen as one change. The token needs no permission for other keys, and
/// this also works with Consul. [Kv#prefixes] creates it.
///
/// ```java
/// KvPrefixes settings = consul.kv().prefixes(List.of("config/all/", "config/shop/"));
/// System.out.println(settings.load());
/// try (Subscription watch = settings.watch(entries -> System.out.println(entries))) {
///   consul.kv().put("config/shop/currency", "EUR");
/// }
/// ```
///
/// Threading: thread-safe.
public final class KvPrefixes {
  /// The label of the state that [#watch] saves, and that [#load] uses in an outage.
  public static final String LATEST = "";

  /// The most folders in which a missing key is read again, to distinguish a deletion from a
  /// denial.
  private static final int MAX_PROBES = 16;

  private final Reads reads;
  private final List<String> prefixes;
  private final List<Request> targets;

  KvPrefixes(Reads reads, List<String> prefixes) {
    if (prefixes.isEmpty()) {
      throw new IllegalArgumentException("the list of prefixes is empty");
    }
    this.reads = reads;
    this.prefixes = prefixes.stream().distinct().toList();
    targets = this.prefixes.stream().map(reads::tree).toList();
  }

  /// Returns the entries, ordered by key. Blocks for one request, and for several in an outage.
  ///
  /// Without a leader, it reads each prefix from any server or from a client agent's cache. If that
  /// fails too, it returns what [#watch] has saved in the client's state directory. So it does if
  /// ACLs hide keys that are saved. The client's error handler is notified of all these.
  /// [Consistency#CONSISTENT] disables them.
  ///
  /// @throws ConsulException if the agent refuses the request, an outage leaves no data, or the
  ///   result is empty and ACLs may be the cause
  public List<KvEntry> load() {
    return snapshot().entries();
  }

  /// Like [#load], with the index and the origin of the entries.
  public KvSnapshot snapshot() {
    KvSnapshot saved = saved(LATEST).orElse(null);
    try {
      KvSnapshot read = reads.first(targets.get(0), limit -> current(limit, 0), _ -> stale(saved));
      List<KvEntry> previous = saved == null ? List.of() : saved.entries();
      Doubt doubt = doubt(previous, read.entries(), Consistency.STALE).orElse(null);
      if (doubt == null) {
        return read;
      }
      if (saved == null) {
        throw denied(doubt.message());
      }
      reads.background().report(denied(doubt.message() + "; using the saved state"));
      return saved;
    } catch (ConsulException e) {
      if (saved == null || !e.isTransient()) {
        throw e;
      }
      reads.background().report(e.explained("using the saved state of " + prefixes));
      return saved;
    }
  }

  /// Reports the entries from another thread: first the current ones, and then each different
  /// state. Changes in quick succession may be merged. Does not block, also in an outage: the next
  /// report then follows once the cluster has a leader. Failures go to the client's error handler.
  ///
  /// A state is saved in the client's state directory only if the listener does not throw. A state
  /// in which ACLs hide all keys, or some that it has reported, is a failure, and is not reported.
  ///
  /// @throws IllegalStateException if the client is closed
  public Subscription watch(Consumer<? super List<KvEntry>> listener) {
    return watch(List.of(), listener);
  }

  /// Like [#watch(Consumer)], for a caller that already uses entries from [#load]. So not even the
  /// first report lacks a prefix of which ACLs have hidden these keys since. Does not block.
  ///
  /// @throws IllegalStateException if the client is closed
  public Subscription watch(List<KvEntry> loaded, Consumer<? super List<KvEntry>> listener) {
    AtomicReference<@Nullable List<KvEntry>> last = new AtomicReference<>();
    return follow(
        loaded,
        snapshot -> {
          if (!snapshot.entries().equals(last.getAndSet(snapshot.entries()))) {
            listener.accept(snapshot.entries());
            save(LATEST, snapshot);
          }
        });
  }

  /// Like [#watch(List, Consumer)], but saves nothing, and also reports a new index.
  ///
  /// @throws IllegalStateException if the client is closed
  public Subscription follow(List<KvEntry> loaded, Consumer<? super KvSnapshot> listener) {
    Follower follower = new Follower(List.copyOf(loaded), listener);
    return reads.background().repeat("prefixes", follower::step, follower::close);
  }

  /// Writes the entries that are below these prefixes to the client's state directory, if it has
  /// one. Blocks for the disk. Failures go to the client's error handler.
  ///
  /// @param label distinguishes several states of the same prefixes, such as [#LATEST]
  public void save(String label, KvSnapshot snapshot) {
    StateDirectory directory = reads.state();
    if (directory != null) {
      List<?> rows =
          snapshot.entries().stream()
              .filter(entry -> prefixes.stream().anyMatch(entry.key()::startsWith))
              .map(entry -> Map.of("KV", entry.json()))
              .toList();
      byte[] body = JsonWriter.compact(Map.of("Results", rows)).getBytes(StandardCharsets.UTF_8);
      directory.save(stateName(label), new QueryWatch.Result(snapshot.index(), body, ""));
    }
  }

  /// Returns what [#save] has written with this label. Blocks for the disk. It is always empty with
  /// [Consistency#CONSISTENT].
  public Optional<KvSnapshot> saved(String label) {
    return Optional.ofNullable(reads.state())
        .filter(_ -> reads.consistency() != Consistency.CONSISTENT)
        .flatMap(directory -> directory.load(stateName(label)))
        .map(result -> parse(result.body(), result.index(), true));
  }

  private String stateName(String label) {
    return label + targets.stream().map(StateDirectory::nameOf).collect(Collectors.joining(" "));
  }

  /// @param index that of a change that the result includes
  private KvSnapshot current(Duration limit, long index) {
    Request read =
        KvCalls.transaction(
            reads.transport().withTimeout(limit),
            prefixes.stream().map(it -> KvOperation.list(it).json()).toList());
    read.paramIf(reads.consistency() == Consistency.CONSISTENT, "consistent", "");
    Answer response = Answer.to(read.repeatable());
    response.requireOk();
    return parse(response.body(), index, false);
  }

  /// The response to a transaction has no index of its own.
  private static KvSnapshot parse(byte[] results, long minIndex, boolean isSaved) {
    List<KvEntry> entries = byKey(Answer.parse(results, Kv::results));
    long index = entries.stream().mapToLong(KvEntry::modifyIndex).reduce(minIndex, Math::max);
    return new KvSnapshot(entries, index, isSaved);
  }

  /// Reads from any server, unless that is behind the saved state.
  private KvSnapshot stale(@Nullable KvSnapshot saved) {
    List<KvEntry> entries = new ArrayList<>();
    long index = 0;
    for (Request target : targets) {
      Answer response = reads.with(Consistency.STALE).get(target);
      entries.addAll(response.list(KvEntry::new));
      index = Math.max(index, response.index());
    }
    reads.reportStale(prefixes.toString());
    return saved != null && saved.index() > index
        ? saved
        : new KvSnapshot(byKey(entries), index, false);
  }

  /// ACLs filter silently, so a missing permission looks like the absence of keys. This reads some
  /// of the missing keys again, which the agent refuses openly.
  ///
  /// @param consistency that of these reads
  /// @return why the next entries must not be used; empty if they may
  private Optional<Doubt> doubt(
      List<KvEntry> previous, List<KvEntry> next, Consistency consistency) {
    if (previous.isEmpty() && next.isEmpty()) {
      List<String> hidden = prefixes.stream().filter(this::hidesKeys).toList();
      String message =
          "the token may not read the keys below " + (hidden.isEmpty() ? prefixes : hidden);
      return hidden.isEmpty() && mayReadAny()
          ? Optional.empty()
          : Optional.of(new Doubt(message, true));
    }
    Set<String> present = next.stream().map(KvEntry::key).collect(Collectors.toSet());
    Map<String, String> missingByFolder = new TreeMap<>();
    previous.stream()
        .map(KvEntry::key)
        .filter(key -> !present.contains(key) && KvCalls.fitsInPath(key))
        .forEach(
            key -> missingByFolder.putIfAbsent(key.substring(0, key.lastIndexOf('/') + 1), key));
    for (String key : missingByFolder.values().stream().limit(MAX_PROBES).toList()) {
      Answer response = Answer.to(consistency.apply(reads.key(key), reads.transport()));
      if (response.status() == 403) {
        return Optional.of(new Doubt("the token may no longer read the key " + key, true));
      }
      if (!response.isEmptyList()) {
        return Optional.of(new Doubt("the key " + key + " or the token has just changed", false));
      }
    }
    return Optional.empty();
  }

  /// @param isLasting false if the next read will probably succeed
  private record Doubt(String message, boolean isLasting) {}

  private boolean hidesKeys(String prefix) {
    return Answer.to(reads.tree(prefix).param("stale", "")).response().isFiltered();
  }

  /// Finds what [#hidesKeys] cannot: agents omit that header if the request has no token, and
  /// Consul always does before release 1.11.
  ///
  /// @return true also if the agent cannot say, as without ACLs
  private boolean mayReadAny() {
    Agents transport = reads.transport();
    var checks =
        prefixes.stream()
            .map(it -> Map.of("Resource", "key", "Segment", it, "Access", "read"))
            .toList();
    Answer response =
        Answer.to(transport.post("/v1/internal/acl/authorize").jsonBody(checks).repeatable());
    return response.status() != 200 || response.list(check -> check.isTrue("Allow")).contains(true);
  }

  private static ConsulException denied(String message) {
    return new ConsulException(ConsulException.Kind.DENIED, message, null);
  }

  /// Sorts entries, and drops the repetitions that overlapping prefixes cause.
  private static List<KvEntry> byKey(List<KvEntry> entries) {
    Map<String, KvEntry> sorted = new TreeMap<>();
    entries.forEach(entry -> sorted.put(entry.key(), entry));
    return List.copyOf(sorted.values());
  }

  /// A transaction cannot block, and blocking queries of several prefixes answer one after the
  /// other. So a watch of each prefix only wakes the task, and a read-only transaction then reads
  /// all of them. A change during that read ends the next pause at once.
  ///
  /// Threading: confined to its task, except for closing the watches.
  private final class Follower {
    /// A watch can miss a key that is created and deleted at once, which the transaction has seen.
    private static final Duration RESYNC = Duration.ofMinutes(1);

    private final Consumer<? super KvSnapshot> listener;
    private final List<QueryWatch<?>> watches = new CopyOnWriteArrayList<>();

    /// The index of the last change that each watch has seen. It includes deletions.
    private final Map<QueryWatch<?>, Long> indexes = new ConcurrentHashMap<>();

    private volatile boolean closed;
    private int started;
    private List<KvEntry> last;
    private @Nullable KvSnapshot reported;

    Follower(List<KvEntry> loaded, Consumer<? super KvSnapshot> listener) {
      last = loaded;
      this.listener = listener;
    }

    void step(Background.Task self) {
      for (; started < targets.size(); started++) {
        var watch = new QueryWatch<>(reads.withoutState(), targets.get(started), Kv::entries);
        watch.start(_ -> {
          indexes.put(watch, watch.state().result().index());
          self.wake();
        });
        watches.add(watch);
        if (closed) {
          close();
          return;
        }
      }
      // The indexes of a new cluster are lower.
      indexes.replaceAll((watch, index) -> Math.min(index, watch.state().result().index()));
      report(self, current(reads.transport().timeout(), Collections.max(indexes.values())));
      self.pause(RESYNC);
    }

    private void report(Background.Task self, KvSnapshot next) {
      if (next.equals(reported)) {
        return;
      }
      Doubt doubt = doubt(last, next.entries(), Consistency.DEFAULT).orElse(null);
      if (doubt != null && doubt.isLasting()) {
        throw denied(doubt.message() + "; keeping the last state");
      } else if (doubt != null) {
        self.wake();
        return;
      }
      last = next.entries();
      reported = next;
      self.deliver(() -> listener.accept(next));
    }

    void close() {
      closed = true;
      watches.forEach(Watch::close);
    }
  }
}
