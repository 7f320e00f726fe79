package org.consulkv.checks.probe.network;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import org.consulkv.base.net.Destinations;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.checks.probe.ProbeException;

/// Resolves host names with the system's resolver, which blocks, on a few threads that end when
/// they are idle. IP addresses are returned at once. Probes share the look-up of a name, so that
/// one that hangs occupies only one thread.
///
/// Threading: thread-safe; the map is guarded by this object's lock.
final class HostResolver implements AutoCloseable {
  private static final int MAX_THREADS = 32;

  private final ThreadPoolExecutor threads;

  private final NameService names;
  private final boolean remoteOnly;
  private final Map<String, CompletableFuture<InetAddress[]>> inProgress = new HashMap<>();

  /// Looks a name up; may block.
  interface NameService {
    InetAddress[] addressesOf(String host) throws UnknownHostException;
  }

  /// @param remoteOnly whether to refuse the [RefusedAddresses]
  HostResolver(NameService names, boolean remoteOnly) {
    this.remoteOnly = remoteOnly;
    this.names = names;
    // The queue contains at most one entry for each name.
    threads = ThreadPool.of("check-names", MAX_THREADS).endingWhenIdle();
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
    return inProgress.computeIfAbsent(
        host,
        _ -> {
          var result = new CompletableFuture<InetAddress[]>();
          threads.execute(() -> run(host, result));
          return result;
        });
  }

  private void run(String host, CompletableFuture<InetAddress[]> result) {
    try {
      InetAddress[] addresses = names.addressesOf(host);
      end(host);
      result.complete(addresses);
    } catch (UnknownHostException | RuntimeException e) {
      end(host);
      result.completeExceptionally(e);
    }
  }

  private synchronized void end(String host) {
    inProgress.remove(host);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
