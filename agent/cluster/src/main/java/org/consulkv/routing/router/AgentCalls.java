package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.state.codec.CallMethod;

/// Sends and answers calls about one particular agent, which are neither routed nor retried.
/// Everything that any server can answer is a `RemoteOperation` instead.
public final class AgentCalls {
  private AgentCalls() {}

  /// As [RpcClient#call]. Cancelling the future does not cancel the call.
  public static <Q, R> CompletableFuture<R> call(
      RpcClient rpc, InetSocketAddress to, CallMethod<Q, R> method, Q request, Duration timeout) {
    return rpc.call(to, method.name(), method.encodeRequest(request), timeout)
        .thenApply(method::decodeResponse);
  }

  /// Adds a method, whose failures are reported as by [RpcErrors#translate].
  ///
  /// @param handler runs on a network thread. It must check the caller's token, unless the methods
  ///   are only for servers
  public static <Q, R> void serve(
      RpcMethods methods, CallMethod<Q, R> method, Function<Q, CompletableFuture<R>> handler) {
    methods.on(
        method.name(),
        request ->
            RpcErrors.translate(() ->
                handler.apply(method.decodeRequest(request)).thenApply(method::encodeResponse)));
  }
}
