package org.consulkv.node.sync;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.node.local.AliasTarget;
import org.consulkv.node.sync.CatalogCalls.AliasedChecks;
import org.consulkv.node.sync.CatalogCalls.NodeQuery;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.Server;
import org.consulkv.server.blocking.ParkedQuery;
import org.consulkv.server.blocking.Waiter;
import org.consulkv.state.Indexed;

/// A blocking query of another agent for the checks of a node, which waits on this server. The
/// agent's token must permit it at the start and when it is answered.
final class NodeChecksResponder implements Waiter<Optional<List<Aliased>>> {
  /// After this time the current result is returned.
  static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private final Server server;
  private final Timers timers;
  private final NodeQuery call;
  private final CompletableFuture<Bytes> answer = new CompletableFuture<>();

  NodeChecksResponder(Server server, Timers timers, NodeQuery call) {
    this.server = server;
    this.timers = timers;
    this.call = call;
  }

  /// @throws RpcException if the caller's token does not permit reading the node or service
  static void requireRead(Server server, NodeQuery call) {
    if (!target(call).isReadable(server, server.reads().snapshot(), call.token())) {
      throw denied();
    }
  }

  private static AliasTarget target(NodeQuery call) {
    return new AliasTarget(call.node(), call.serviceId());
  }

  private static Bytes encode(Indexed<Optional<List<Aliased>>> found) {
    return CatalogCalls.ALIAS.encodeResponse(
        new AliasedChecks(
            found.index(), found.value().isPresent(), found.value().orElse(List.of())));
  }

  private static RpcException denied() {
    return new RpcException(Reason.REFUSED, "Permission denied");
  }

  CompletableFuture<Bytes> answer() {
    requireRead(server, call);
    ParkedQuery parked = server.blockingQueries().ask(target(call), call.index(), this);
    Scheduled expiry = timers.after(MAX_WAIT, parked::expire);
    var _ =
        answer.whenComplete((_, _) -> {
          expiry.cancel();
          if (answer.isCancelled()) {
            parked.cancel();
          }
        });
    return answer;
  }

  @Override
  public Executor executor() {
    return Runnable::run;
  }

  @Override
  public void answer(Indexed<Optional<List<Aliased>>> result) {
    target(call)
        .read(server, call.token())
        .ifPresentOrElse(
            current -> answer.complete(encode(current)),
            () -> answer.completeExceptionally(denied()));
  }

  @Override
  public void fail(RuntimeException failure) {
    answer.completeExceptionally(failure);
  }
}
