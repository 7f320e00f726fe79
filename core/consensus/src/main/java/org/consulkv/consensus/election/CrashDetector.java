package org.consulkv.consensus.election;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.peer.PeerCalls;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;

/// Notices without a timeout that the process of another server has ended (ADR 0830). The kernel
/// closes the sockets of a dead process, and refuses new connections to its port.
///
/// Each server keeps one call open to every other one, which is never answered. It costs no
/// traffic, and ends when its connection closes. A server [has crashed][#hasCrashed] while both of
/// these hold:
///
/// - Our call to it has ended, and the next connection was refused. A connection that was only
///   reset is opened again.
/// - It has no open call to us. A proxy or firewall in front of a running server may refuse our
///   connections, but the server's own connection stays open.
///
/// A dead machine or a partition sends nothing, and is left to the election timeout. The result is
/// a hint: no guarantee depends on it.
///
/// Threading: thread-safe.
public final class CrashDetector implements AutoCloseable {
  static final String METHOD = "raft.watch";

  private static final Duration MAX_PAUSE = Duration.ofMillis(500);

  /// The first retries are quick: a dying process may accept a connection before its port closes.
  private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(1), MAX_PAUSE);

  private final String self;
  private final PeerCalls peers;
  private final Clock clock;
  private final Timers timers;
  private final Runnable listener;
  private final Map<String, Watch> watches = new ConcurrentHashMap<>();

  /// @param listener called when a crash is noticed, and again while it lasts; must not block
  public CrashDetector(
      String self, PeerCalls peers, Clock clock, Timers timers, Runnable listener) {
    this.self = self;
    this.peers = peers;
    this.clock = clock;
    this.timers = timers;
    this.listener = listener;
  }

  public void registerMethods(RpcMethods methods) {
    methods.on(METHOD, caller -> hold(caller.toUtf8()));
  }

  /// Sets the servers that are watched. One thread at a time may call it.
  public void watch(Collection<String> ids) {
    for (Watch watch : List.copyOf(watches.values())) {
      if (!ids.contains(watch.id)) {
        watches.remove(watch.id);
        watch.close();
      }
    }
    for (String id : ids) {
      if (!id.equals(self) && !watches.containsKey(id)) {
        var watch = new Watch(id);
        watches.put(id, watch);
        watch.task.start();
      }
    }
  }

  public boolean hasCrashed(String id) {
    Watch watch = watches.get(id);
    return watch != null && watch.refused && watch.incoming.isDone();
  }

  private CompletableFuture<Bytes> hold(String caller) {
    Watch watch = watches.get(caller);
    if (watch == null) {
      return CompletableFuture.failedFuture(
          new RpcException(RpcException.Reason.UNREACHABLE, "the caller is no voter yet"));
    }
    var call = new CompletableFuture<Bytes>();
    CompletableFuture<Bytes> previous = watch.incoming;
    watch.incoming = call;
    previous.complete(Bytes.EMPTY);
    AsyncErrors.whenDone(call, (_, _) -> watch.report());
    return call;
  }

  @Override
  public void close() {
    watches.values().forEach(Watch::close);
  }

  /// Threading: thread-safe; `failures` is confined to the rounds of `task`.
  private final class Watch {
    private final String id;
    private final PeriodicTask task =
        new PeriodicTask("crash_detector", timers, Backoff.EVERY_SECOND, this::call);

    /// The other server's call; done while it has none.
    private volatile CompletableFuture<Bytes> incoming =
        CompletableFuture.completedFuture(Bytes.EMPTY);

    private volatile boolean refused;
    private int failures;

    Watch(String id) {
      this.id = id;
    }

    private CompletableFuture<Duration> call(PeriodicTask.Round round) {
      refused = false;
      long startNanos = clock.nanos();
      CompletableFuture<Bytes> call = peers.call(id, METHOD, Bytes.utf8(self), RpcClient.HELD);
      round.onEnd(() -> call.cancel(false));
      return call.handle((_, failure) -> ended(clock.nanos() - startNanos, failure));
    }

    /// Returns the pause before the next call.
    private Duration ended(long heldNanos, @Nullable Throwable failure) {
      refused =
          failure != null
              && AsyncErrors.cause(failure) instanceof RpcException error
              && error.isConnectionRefused();
      failures = heldNanos > MAX_PAUSE.toNanos() ? 1 : failures + 1;
      report();
      return refused ? MAX_PAUSE : BACKOFF.pause(failures);
    }

    private void report() {
      if (hasCrashed(id)) {
        listener.run();
      }
    }

    private void close() {
      task.close();
      incoming.complete(Bytes.EMPTY);
    }
  }
}
