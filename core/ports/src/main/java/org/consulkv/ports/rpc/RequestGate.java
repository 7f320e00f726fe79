package org.consulkv.ports.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.jspecify.annotations.Nullable;

/// Accepts or refuses requests that any other server can answer as well, and counts those in
/// progress. A caller that is refused knows that nothing was done and tries another server.
///
/// Threading: thread-safe.
public final class RequestGate {
  private final AtomicInteger inProgress = new AtomicInteger();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private volatile @Nullable String refusal;
  private volatile boolean stopping;
  private volatile BooleanSupplier diverting = () -> false;

  /// @param refusal error message for requests before [#open]
  public RequestGate(String refusal) {
    this.refusal = refusal;
  }

  /// A gate that accepts requests immediately.
  public static RequestGate opened() {
    RequestGate gate = new RequestGate("");
    gate.open();
    return gate;
  }

  /// Accepts requests from now on, unless this server is stopping.
  public synchronized void open() {
    if (!stopping) {
      refusal = null;
    }
  }

  /// Refuses all further requests.
  ///
  /// @return completes when no request is in progress any more
  public synchronized CompletableFuture<Void> stop() {
    refusal = "this server is stopping";
    stopping = true;
    if (inProgress.get() == 0) {
      drained.complete(null);
    }
    return drained.copy();
  }

  /// Whether [#stop] was called. A caller that can try another server should then do so after any
  /// error.
  public boolean isStopping() {
    return stopping;
  }

  /// Sets the condition of [#isDiverting].
  public void divertWhile(BooleanSupplier condition) {
    diverting = condition;
  }

  /// Whether this server is degraded, so that agents should send the requests of their clients to
  /// another one. The gate stays open for calls about this server, such as those of `consul
  /// doctor`.
  public boolean isDiverting() {
    return diverting.getAsBoolean();
  }

  /// Whether requests are accepted now.
  public boolean isOpen() {
    return refusal == null;
  }

  /// Starts a request; [#leave] ends it.
  ///
  /// @throws RpcException if it is refused
  void enter() {
    inProgress.incrementAndGet();
    String why = refusal;
    if (why != null) {
      leave();
      throw new RpcException(Reason.UNREACHABLE, why);
    }
  }

  void leave() {
    if (inProgress.decrementAndGet() == 0 && stopping) {
      drained.complete(null);
    }
  }
}
