package org.consulkv.protocol.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consulkv.net.Destinations;
import org.consulkv.net.HostNames;
import org.jspecify.annotations.Nullable;

/// Looks up one host name on another thread, because a lookup has no timeout, ignores interrupts,
/// and would pin the carrier of a virtual thread. Callers share one that is still running.
///
/// Threading: guarded by its own lock, which is not held while a caller waits.
public final class NameLookup {
  private @Nullable FutureTask<List<InetAddress>> latest;

  /// See [Destinations#resolve]. After an interrupt, it throws and keeps the interrupt status.
  ///
  /// @param host the same in each call
  public List<InetAddress> resolve(String host, long limitMillis) throws IOException {
    if (HostNames.address(host).isPresent()) {
      return Destinations.resolve(host);
    }
    try {
      return start(host).get(limitMillis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      var failure = new UnknownHostException("cannot resolve " + host);
      failure.initCause(e);
      throw failure;
    }
  }

  private synchronized FutureTask<List<InetAddress>> start(String host) {
    if (latest == null || latest.isDone()) {
      latest = new FutureTask<>(() -> Destinations.resolve(host));
      Thread.ofPlatform().name("consul-client-lookup").daemon().start(latest);
    }
    return latest;
  }
}
