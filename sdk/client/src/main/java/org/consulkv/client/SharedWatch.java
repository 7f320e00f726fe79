package org.consulkv.client;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.http.Durations;

/// One watch of the instances of a service, for all balancers of a client. Tags are selected here
/// and not by the agent, so that they need no further connection.
///
/// The watch is running or suspended. It runs while a [Lease] has been used within its idle
/// timeout, or has a listener. [Watches] suspends it otherwise, which closes its connection and
/// ends its thread. The next use resumes it, and waits briefly for a current list.
///
/// Balancers read the list when they need it, and this class has no reference to them. So one that
/// is never closed costs nothing, and is collected as garbage.
///
/// Threading: thread-safe. `lifecycle` serializes suspending and resuming, which block; this
/// object's lock guards updates of the histories, and may be taken inside it.
final class SharedWatch {
  /// Keeps sums with `System.nanoTime()` from overflowing.
  static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

  private final String name;
  private final QueryWatch<List<ListedInstance>> watch;
  private final UnaryOperator<List<ListedInstance>> mayServe;
  private final Background background;
  private final Runnable usageChanged;
  private final Object lifecycle = new Object();

  /// By the required tags.
  @SuppressWarnings("CollidingKeys") // the program chooses the tags
  private final Map<Set<String>, InstanceHistory> histories = new ConcurrentHashMap<>();

  private final Map<Runnable, Lease> listeners = new ConcurrentHashMap<>();

  /// When the leases with each idle timeout stop needing the watch.
  private final Map<Long, Usage> usages = new ConcurrentHashMap<>();

  private volatile boolean suspended;
  private volatile boolean warned;

  /// The leases that have one idle timeout.
  private static final class Usage {
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private int leases; // guarded by `lifecycle`
  }

  /// Starts the watch.
  ///
  /// @param usageChanged called when [#suspendIfUnused] may have to run sooner
  SharedWatch(
      String name,
      QueryWatch<List<ListedInstance>> watch,
      UnaryOperator<List<ListedInstance>> mayServe,
      Background background,
      Runnable usageChanged) {
    this.name = name;
    this.watch = watch;
    this.mayServe = mayServe;
    this.background = background;
    this.usageChanged = usageChanged;
    watch.start(this::update);
  }

  /// @param idleTimeout zero for none
  Lease lease(List<String> tags, Duration idleTimeout) {
    long timeoutNanos = Math.min(TimeUnit.NANOSECONDS.convert(idleTimeout), FOREVER_NANOS);
    Lease lease;
    synchronized (lifecycle) {
      lease = new Lease(HashCopies.of(tags), timeoutNanos == 0 ? FOREVER_NANOS : timeoutNanos);
      lease.use();
    }
    usageChanged.run();
    return lease;
  }

  /// Returns the nanoseconds after which the watch may be unused.
  long suspendIfUnused() {
    synchronized (lifecycle) {
      long now = System.nanoTime();
      long left = listeners.keySet().stream().findAny().isEmpty() ? 0 : FOREVER_NANOS;
      for (var usage : usages.entrySet()) {
        left = Math.max(left, usage.getKey() - (now - usage.getValue().lastNanos.get()));
      }
      if (left <= 0 && !suspended) {
        suspended = true;
        watch.close();
      }
      return suspended ? FOREVER_NANOS : left;
    }
  }

  /// Forgets the histories, because the list may have become empty long ago.
  private void resume() {
    synchronized (lifecycle) {
      if (suspended) {
        histories.clear();
        watch.resume(this::update);
        suspended = false;
        usageChanged.run();
      }
    }
  }

  /// Asks before it publishes, so that no list has an instance whose failure is known.
  private void update(List<ListedInstance> all) {
    long now = System.nanoTime();
    Set<ListedInstance> standIns = new HashSet<>();
    histories.forEach((tags, history) -> {
      InstanceHistory next = history.then(withTags(all, tags), now);
      if (!history.healthy().isEmpty()) {
        standIns.addAll(next.standIns());
      }
    });
    Set<ListedInstance> down = knownToBeDown(standIns);
    synchronized (this) {
      histories.replaceAll((tags, history) -> history.then(withTags(all, tags), now).without(down));
    }
    warned = false;
    listeners.keySet().forEach(Runnable::run);
  }

  private Set<ListedInstance> knownToBeDown(Set<ListedInstance> departed) {
    Set<ListedInstance> down = new HashSet<>(departed);
    try {
      if (!departed.isEmpty()) {
        mayServe.apply(List.copyOf(departed)).forEach(down::remove);
      }
      return Collections.unmodifiableSet(down);
    } catch (ConsulException e) {
      background.report(e);
      return Set.of();
    }
  }

  private synchronized InstanceHistory startHistory(Set<String> tags) {
    return histories.computeIfAbsent(
        tags, key -> InstanceHistory.EMPTY.then(withTags(watch.value(), key), System.nanoTime()));
  }

  /// Ignores case, as the agent does.
  private static List<ListedInstance> withTags(List<ListedInstance> all, Set<String> tags) {
    return all.stream()
        .filter(it ->
            tags.stream()
                .allMatch(tag -> it.instance().tags().stream().anyMatch(tag::equalsIgnoreCase)))
        .toList();
  }

  /// The use of the watch by one balancer or listener. Once closed, it keeps its last list.
  final class Lease {
    private final Set<String> tags;
    private final long idleTimeoutNanos;
    private final Usage usage;
    private volatile InstanceHistory last = InstanceHistory.EMPTY;
    private volatile boolean closed;

    private Lease(Set<String> tags, long idleTimeoutNanos) {
      this.tags = tags;
      this.idleTimeoutNanos = idleTimeoutNanos;
      usage = usages.computeIfAbsent(idleTimeoutNanos, _ -> new Usage());
      usage.leases++;
    }

    /// Counts as a use, and blocks if it resumes the watch.
    void use() {
      if (!closed) {
        usage.lastNanos.set(System.nanoTime());
        if (suspended) {
          resume();
        }
        last = history();
      }
    }

    /// Does not block.
    InstanceHistory history() {
      if (closed || suspended) {
        return last;
      }
      InstanceHistory known = histories.get(tags);
      InstanceHistory current = known == null ? startHistory(tags) : known;
      last = current;
      return current;
    }

    /// Returns the instances that get calls now, and warns once if they are former ones.
    List<ServiceInstance> candidates(Duration gracePeriod) {
      InstanceHistory history = history();
      List<ServiceInstance> candidates = history.candidates(gracePeriod, System.nanoTime());
      if (history.healthy().isEmpty() && !candidates.isEmpty() && !warned) {
        warned = true;
        String reaction = "; calling the former ones for up to " + Durations.format(gracePeriod);
        background.report(new ConsulException(Kind.NO_INSTANCE, lack() + reaction, null));
      }
      return candidates;
    }

    /// Describes the lack of instances.
    String lack() {
      return name + " has no healthy instance" + watch.hiddenNote();
    }

    /// Keeps the watch running, and calls the listener after each update. It must not block.
    void addListener(Runnable listener) {
      synchronized (lifecycle) {
        use();
        if (!closed) {
          listeners.put(listener, this);
        }
      }
    }

    void removeListener(Runnable listener) {
      usage.lastNanos.set(System.nanoTime());
      listeners.remove(listener);
      usageChanged.run();
    }

    /// Whether the watch is stale, or former instances get the calls. It keeps a running watch from
    /// being suspended, which would make it stale.
    boolean isStale(Duration gracePeriod) {
      if (closed) {
        return true;
      }
      usage.lastNanos.set(System.nanoTime());
      return watch.isStale() || !history().graceLeft(gracePeriod, System.nanoTime()).isZero();
    }

    void close() {
      synchronized (lifecycle) {
        if (closed) {
          return;
        }
        last = history();
        closed = true;
        listeners.values().removeIf(this::equals);
        if (--usage.leases == 0) {
          usages.remove(idleTimeoutNanos);
        }
        suspendIfUnused();
      }
      usageChanged.run();
    }
  }
}
