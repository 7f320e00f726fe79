package org.consulkv.checks.probe.network;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.net.Destinations;

/// Resolves host names with the system's resolver. IP addresses are returned at once.
///
/// A slow lookup must delay only the probes of its own name. The resolver blocks and cannot be
/// interrupted, so each name has its own thread while it is looked up, and its probes share that
/// lookup. The thread that was used last is used next, so that the others become idle and end.
///
/// Callers choose the names, so the threads have a limit. Beyond it, names wait in a queue, and
/// their probes use the addresses of the previous lookup meanwhile (serve-stale, RFC 8767). Only a
/// name without such addresses can then be delayed by others.
///
/// Threading: thread-safe; the collections are guarded by this object's lock.
final class HostResolver implements AutoCloseable {
  private static final int MAX_THREADS = 1024;
  private static final long LAST_ADDRESSES_BYTES = 2 << 20;

  /// The estimated memory of an address, and of an entry without its name and addresses.
  private static final int OBJECT_BYTES = 128;

  private final NameService names;
  private final boolean remoteOnly;

  /// The lookups that run or wait.
  private final Map<String, CompletableFuture<InetAddress[]>> inProgress = new HashMap<>();

  private final SequencedSet<String> waiting = new LinkedHashSet<>();

  /// Each has one thread, which ends when it is idle.
  private final Deque<Executor> idle = new ArrayDeque<>();

  private final BoundedCache<String, InetAddress[]> lastAddresses =
      new BoundedCache<>(() -> LAST_ADDRESSES_BYTES);

  /// Looks a name up; may block.
  interface NameService {
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  /// @param remoteOnly whether to refuse the [RefusedAddresses]
  HostResolver(NameService names, boolean remoteOnly) {
    this.remoteOnly = remoteOnly;
    this.names = names;
  }

  /// @param host empty for this machine
  void resolve(String host, Consumer<List<InetAddress>> found, Consumer<Throwable> failed) {
    resolveAny(
        host,
        addresses -> {
          List<InetAddress> allowed =
              remoteOnly
                  ? addresses.stream().filter(it -> !RefusedAddresses.contains(it)).toList()
                  : addresses;
          if (allowed.isEmpty()) {
            failed.accept(
                new ProbeException("dial " + host + ": " + ProbeTarget.NOT_FROM_SERVERS, null));
          } else {
            found.accept(allowed);
          }
        },
        failed);
  }

  private void resolveAny(
      String host, Consumer<List<InetAddress>> found, Consumer<Throwable> failed) {
    // Netty would drop the zone of an address such as fe80::1%eth0.
    byte[] literal = host.contains("%") ? null : NetUtil.createByteArrayFromIpAddressString(host);
    if (host.isEmpty()) {
      found.accept(List.of(InetAddress.getLoopbackAddress()));
    } else if (literal != null) {
      try {
        found.accept(Destinations.of(InetAddress.getByAddress(literal)));
      } catch (UnknownHostException e) {
        failed.accept(e);
      }
    } else {
      var _ =
          lookUp(host)
              .whenComplete((addresses, failure) -> {
                if (failure == null) {
                  found.accept(Destinations.of(addresses));
                } else {
                  failed.accept(failure);
                }
              });
    }
  }

  private synchronized CompletableFuture<InetAddress[]> lookUp(String host) {
    CompletableFuture<InetAddress[]> result = inProgress.get(host);
    if (result == null) {
      result = new CompletableFuture<>();
      inProgress.put(host, result);
      waiting.add(host);
      startNext();
    }
    InetAddress[] stale = waiting.contains(host) ? lastAddresses.get(host) : null;
    return stale == null ? result : CompletableFuture.completedFuture(stale);
  }

  private void startNext() {
    int running = inProgress.size() - waiting.size();
    if (!waiting.isEmpty() && running < MAX_THREADS) {
      String host = waiting.removeFirst();
      CompletableFuture<InetAddress[]> result = Objects.requireNonNull(inProgress.get(host));
      Executor thread =
          idle.isEmpty() ? ThreadPool.of("check-names", 1).endingWhenIdle() : idle.pop();
      thread.execute(() -> run(host, result, thread));
    }
  }

  private void run(String host, CompletableFuture<InetAddress[]> result, Executor thread) {
    try {
      InetAddress[] addresses = names.addressesOf(host);
      lastAddresses.put(host, addresses, host.length() + OBJECT_BYTES * (1L + addresses.length));
      result.complete(addresses);
    } catch (UnknownHostException | RuntimeException e) {
      lastAddresses.remove(host);
      result.completeExceptionally(e);
    } finally {
      end(host, thread);
    }
  }

  private synchronized void end(String host, Executor thread) {
    inProgress.remove(host);
    idle.push(thread);
    startNext();
  }

  /// Drops the lookups that wait. The threads end by themselves.
  @Override
  public synchronized void close() {
    waiting.forEach(inProgress::remove);
    waiting.clear();
  }
}
