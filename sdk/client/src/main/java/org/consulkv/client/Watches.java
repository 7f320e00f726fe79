package org.consulkv.client;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.http.Request;
import org.jspecify.annotations.Nullable;

/// The watches of the balancers of a client. [Connections] are limited, so balancers of one service
/// share a watch, and an unused one is suspended.
///
/// Threading: thread-safe; its lock guards only the start of the task that suspends watches.
final class Watches {
  private final Background background;

  /// Callers wait for the first read of another one, so that they open one connection. A watch that
  /// runs is reachable from its task, and a suspended one from its leases.
  private final Map<Key, CompletableFuture<WeakReference<SharedWatch>>> shared =
      new ConcurrentHashMap<>();

  private Background.@Nullable Task suspender;

  private record Key(String target, Consistency consistency) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return Comparator.comparing(Key::target).thenComparing(Key::consistency).compare(this, other);
    }
  }

  /// A list of instances that the agent has.
  ///
  /// @param name of the service or the prefix, for messages
  /// @param parse the same for all sources with this target
  /// @param mayServe gets instances that have left the list, and returns those that only the loss
  ///   of their agent has removed. It blocks, and throws a [ConsulException] if it cannot find out
  record Source(
      Reads reads,
      String name,
      Request read,
      Function<@Nullable Object, List<ListedInstance>> parse,
      UnaryOperator<List<ListedInstance>> mayServe) {
    /// Blocks for the first read if no watch of the target is running.
    ///
    /// @param idleTimeout zero for none
    SharedWatch.Lease lease(List<String> tags, Duration idleTimeout) {
      return reads.watches().lease(this, watch -> watch.lease(tags, idleTimeout));
    }
  }

  Watches(Background background) {
    this.background = background;
  }

  private SharedWatch.Lease lease(Source source, Function<SharedWatch, SharedWatch.Lease> lease) {
    Key key = new Key(source.read().pathAndQuery(), source.reads().consistency());
    while (true) {
      var mine = new CompletableFuture<WeakReference<SharedWatch>>();
      var known = shared.putIfAbsent(key, mine);
      if (known == null) {
        return create(key, source, lease, mine);
      }
      SharedWatch watch = await(known);
      if (watch != null) {
        return lease.apply(watch);
      }
      shared.remove(key, known);
    }
  }

  private SharedWatch.Lease create(
      Key key,
      Source source,
      Function<SharedWatch, SharedWatch.Lease> lease,
      CompletableFuture<WeakReference<SharedWatch>> result) {
    try {
      var query = new QueryWatch<>(source.reads(), source.read(), source.parse());
      Runnable wake = suspender()::wake;
      var watch = new SharedWatch(source.name(), query, source.mayServe(), background, wake);
      SharedWatch.Lease first = lease.apply(watch);
      result.complete(new WeakReference<>(watch));
      wake.run();
      return first;
    } catch (ConsulException e) {
      if (e.kind() != Kind.INTERRUPTED) {
        shared.remove(key, result);
        result.completeExceptionally(e);
      }
      throw e;
    } finally {
      result.complete(
          new WeakReference<>(null)); // after any other failure, each caller tries itself
    }
  }

  /// Returns null if the caller has to create the watch.
  private static @Nullable SharedWatch await(CompletableFuture<WeakReference<SharedWatch>> watch) {
    try {
      return watch.get().get();
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the first read of a watch", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConsulException failure) {
        throw failure;
      }
      throw new IllegalStateException("the first read of a watch failed", e);
    }
  }

  private synchronized Background.Task suspender() {
    if (suspender == null) {
      suspender = background.repeat("idle-watches", this::suspendUnused, () -> {});
    }
    return suspender;
  }

  private void suspendUnused(Background.Task self) {
    long pauseNanos = SharedWatch.FOREVER_NANOS;
    for (var entry : new HashMap<>(shared).entrySet()) {
      var started = entry.getValue();
      if (started.isDone() && !started.isCompletedExceptionally()) {
        SharedWatch watch = started.join().get();
        if (watch == null) {
          shared.remove(entry.getKey(), started);
        } else {
          pauseNanos = Math.min(pauseNanos, watch.suspendIfUnused());
        }
      }
    }
    self.pause(Duration.ofNanos(pauseNanos));
  }
}
