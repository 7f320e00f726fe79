package org.consulkv.rpc;

import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.rpc.Abandonable;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.jspecify.annotations.Nullable;

/// A call and the future of its response.
///
/// Threading: the future and [#abandon] are thread-safe; the rest is confined to the event loop of
/// the connection.
final class RpcCall extends CompletableFuture<Bytes> implements Abandonable {
  private final InetSocketAddress to;
  private final String method;
  private final Bytes request;
  private final Duration limit;
  private @Nullable Future<?> timeout;

  /// Number of the call on its connection.
  private long id;

  /// Null until a connection has taken the call.
  private volatile @Nullable RpcConnection connection;

  private boolean isAbandoned;

  RpcCall(InetSocketAddress to, String method, Bytes request, Duration limit) {
    this.limit = limit;
    this.to = to;
    this.method = method;
    this.request = request;
  }

  String method() {
    return method;
  }

  Bytes request() {
    return request;
  }

  Duration limit() {
    return limit;
  }

  long id() {
    return id;
  }

  void assignTo(RpcConnection carrier) {
    connection = carrier;
  }

  @Override
  public void abandon() {
    RpcConnection carrier = connection;
    if (carrier != null && !isDone()) {
      carrier.abandon(this);
    }
  }

  boolean isAbandoned() {
    return isAbandoned;
  }

  void markAbandoned() {
    isAbandoned = true;
  }

  void start(long number, Future<?> timer) {
    id = number;
    timeout = timer;
  }

  void respond(Bytes response) {
    cancelTimeout();
    complete(response);
  }

  void fail(Reason reason, String error) {
    fail(reason, error, null);
  }

  void fail(Reason reason, String error, @Nullable Throwable cause) {
    fail(RpcException.ofCall(reason, AddressFormat.hostPort(to), error, cause));
  }

  void fail(RpcException error) {
    cancelTimeout();
    completeExceptionally(error);
  }

  void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  /// Dependent stages need none of the fields, so they are plain futures.
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new CompletableFuture<>();
  }
}
