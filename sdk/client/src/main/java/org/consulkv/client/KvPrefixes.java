package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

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
  private final Reads reads;
  private final List<String> prefixes;
  private final List<String> targets;
  private final byte[] transaction;

  /// The name of the result in the state directory.
  private final String stateName;

  /// The entries of all prefixes, and the response that they came from.
  private record Snapshot(List<KvEntry> entries, QueryWatch.Result result) {
    static Snapshot of(QueryWatch.Result result) {
      Json results = Json.parse(result.body()).get("Results");
      return new Snapshot(byKey(results.list(row -> new KvEntry(row.get("KV")))), result);
    }

    /// The response to a transaction has no index of its own.
    long index() {
      return entries.stream().mapToLong(KvEntry::modifyIndex).max().orElse(0);
    }
  }

  KvPrefixes(Reads reads, List<String> prefixes) {
    if (prefixes.isEmpty()) {
      throw new IllegalArgumentException("the list of prefixes is empty");
    }
    this.reads = reads;
    this.prefixes = prefixes.stream().distinct().toList();
    targets = this.prefixes.stream().map(KvPrefixes::target).toList();
    transaction =
        Json.write(this.prefixes.stream().map(it -> KvOperation.list(it).json()).toList());
    stateName = String.join(" ", targets);
  }

  /// Returns the entries, ordered by key. Blocks for one request, and for several in an outage.
  ///
  /// Without a leader, it reads each prefix from any server or from a client agent's cache. If that
  /// fails too, it returns what [#watch] has saved in the client's state directory. The client's
  /// error handler is notified of both. [Consistency#CONSISTENT] disables both.
  ///
  /// @throws ConsulException if the agent refuses the request, or an outage leaves no data
  public List<KvEntry> load() {
    try {
      return reads.first(targets.get(0), limit -> current(limit).entries(), first -> stale());
    } catch (ConsulException e) {
      e.requireTransient();
      Snapshot saved = saved().orElseThrow(() -> e);
      reads.background().report(e.explained("using the saved state of " + prefixes));
      return saved.entries();
    }
  }

  /// Reports the entries from another thread: first the current ones, and then each different
  /// state. Changes in quick succession may be merged. Does not block, also in an outage: the next
  /// report then follows once the cluster has a leader. Failures go to the client's error handler.
  ///
  /// A state is saved in the client's state directory only if the listener does not throw. A state
  /// in which ACLs hide all keys of a prefix that had some is a failure, and is not reported.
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
    Follower follower = new Follower(List.copyOf(loaded), listener);
    return reads.background().repeat("prefixes", follower::step, follower::close);
  }

  private Snapshot current(Duration limit) {
    String target = reads.consistency() == Consistency.CONSISTENT ? "?consistent" : "";
    Transport.Response response =
        reads.transport().sendRepeatable("PUT", "/v1/txn" + target, transaction, limit);
    response.requireOk();
    return Snapshot.of(new QueryWatch.Result(0, response.raw().body(), ""));
  }

  /// Reads from any server, unless that is behind the saved state.
  private List<KvEntry> stale() {
    List<KvEntry> entries = new ArrayList<>();
    long index = 0;
    for (String target : targets) {
      Transport.Response response = reads.with(Consistency.STALE).get(target);
      entries.addAll(response.list(KvEntry::new));
      index = Math.max(index, response.index());
    }
    reads.reportStale(prefixes.toString());
    Snapshot saved = saved().orElse(null);
    return saved != null && saved.index() > index ? saved.entries() : byKey(entries);
  }

  private Optional<Snapshot> saved() {
    return Optional.ofNullable(reads.state())
        .filter(directory -> reads.consistency() != Consistency.CONSISTENT)
        .flatMap(directory -> directory.load(stateName))
        .map(Snapshot::of);
  }

  private static String target(String prefix) {
    return Kv.prefixPath(prefix) + "?recurse";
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

    private final Consumer<? super List<KvEntry>> listener;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    private int started;
    private boolean hasReported;
    private List<KvEntry> last;

    Follower(List<KvEntry> loaded, Consumer<? super List<KvEntry>> listener) {
      last = loaded;
      this.listener = listener;
    }

    void step(Background.Task self) {
      for (; started < targets.size(); started++) {
        watches.add(
            reads.withoutState().watch(targets.get(started), Kv::entries, it -> self.wake()));
        if (closed) {
          close();
          return;
        }
      }
      report(self, current(reads.transport().timeout()));
      self.pause(RESYNC);
    }

    private void report(Background.Task self, Snapshot next) {
      if (hasReported && next.entries().equals(last)) {
        return;
      }
      for (String prefix : prefixes) {
        if (hasKeys(last, prefix) && !hasKeys(next.entries(), prefix)) {
          requireReadable(prefix);
        }
      }
      last = next.entries();
      hasReported = true;
      self.deliver(() -> {
        listener.accept(next.entries());
        Optional.ofNullable(reads.state()).ifPresent(it -> it.save(stateName, next.result()));
      });
    }

    /// ACLs filter silently, so a lost permission looks like the deletion of all keys.
    private void requireReadable(String prefix) {
      var headers = reads.transport().get(target(prefix)).raw().headers();
      if (headers.allValues("X-Consul-Results-Filtered-By-ACLs").contains("true")) {
        throw new ConsulException(
            ConsulException.Kind.DENIED,
            "the token may no longer read the keys below " + prefix + "; keeping the last state",
            null);
      }
    }

    private static boolean hasKeys(List<KvEntry> entries, String prefix) {
      return entries.stream().anyMatch(entry -> entry.key().startsWith(prefix));
    }

    void close() {
      closed = true;
      watches.forEach(Watch::close);
    }
  }
}
