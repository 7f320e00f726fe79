package org.consulkv.node.connect;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.node.connect.CaCalls.CaRequest;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.blocking.ChangeWait;
import org.consulkv.server.connect.ServiceAuthority;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.Consistency;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.radix.WatchSet;

/// Answers the calls to the certificate authority on a server, and checks their tokens.
///
/// Threading: thread-safe. Signs on virtual threads.
final class CaRpcHandler {
  /// The longest wait for a change of the roots.
  static final Duration MAX_WAIT = Duration.ofMinutes(2);

  private static final Executor MAY_BLOCK = Thread::startVirtualThread;

  private final Server server;
  private final ServiceAuthority authority;
  private final Router router;
  private final Timers timers;
  private final boolean enabled;
  private final CallAudit audit;

  /// @param enabled `connect.enabled`
  CaRpcHandler(
      Server server,
      ServiceAuthority authority,
      Router router,
      Timers timers,
      boolean enabled,
      CallAudit audit) {
    this.audit = audit;
    this.server = server;
    this.authority = authority;
    this.router = router;
    this.timers = timers;
    this.enabled = enabled;
  }

  void addTo(RpcMethods methods) {
    for (String method :
        List.of(CaCalls.ROOTS.name(), CaCalls.SIGN_LEAF.name(), CaCalls.SIGN_INTERMEDIATE.name())) {
      methods.on(method, request -> RpcErrors.translate(() -> answer(method, request)));
    }
  }

  CompletableFuture<Bytes> answer(String method, Bytes encoded) {
    if (!enabled) {
      return CompletableFuture.failedFuture(
          new ApiException(ErrorKind.REFUSED, ServiceIdentities.DISABLED));
    }
    CaRequest request = CaCalls.CA_REQUEST.decodeRequest(encoded);
    CompletableFuture<Bytes> answer =
        method.equals(CaCalls.SIGN_INTERMEDIATE.name())
            ? audit.run(
                new CallAudit.Call(method, "sign", RpcPeer.current(), request.token(), List::of),
                _ -> answer(method, request))
            : answer(method, request);
    return method.equals(CaCalls.ROOTS.name())
        ? answer
        : answer.exceptionally(CaRpcHandler::refusal);
  }

  private static Bytes refusal(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof ApiException error) {
      return CaMessages.refusal(error);
    }
    throw new CompletionException(cause);
  }

  private CompletableFuture<Bytes> answer(String method, CaRequest request) {
    return server
        .reads()
        .barrier(Consistency.DEFAULT)
        .thenCompose(_ -> {
          Supplier<CompletableFuture<Bytes>> work = () -> runOrForward(method, request);
          return method.equals(CaCalls.ROOTS.name())
              ? awaitChange(request.index()).thenCompose(_ -> work.get())
              : server.withToken(request.token(), work);
        });
  }

  private CompletableFuture<Bytes> runOrForward(String method, CaRequest request) {
    return CompletableFuture.supplyAsync(() -> run(method, request), MAY_BLOCK)
        .exceptionallyComposeAsync(failure -> forward(method, request, failure), MAY_BLOCK);
  }

  /// Forwards a call that only the leader can answer, and passes other failures on.
  private CompletableFuture<Bytes> forward(String method, CaRequest request, Throwable failure) {
    if (request.forwarded()
        || !(AsyncErrors.cause(failure) instanceof ApiException error)
        || error.kind() != ErrorKind.NO_LEADER) {
      return CompletableFuture.failedFuture(failure);
    }
    var forwarded = new CaRequest(request.token(), request.subject(), request.publicKey(), 0, true);
    var call =
        new RoutedCall(
            method,
            CaCalls.CA_REQUEST.toBytes(forwarded),
            true,
            CaRpcClient.TIMEOUT,
            router.nanos());
    return router
        .toLeader(call)
        .thenApplyAsync(answer -> answer.orElseGet(() -> run(method, request)), MAY_BLOCK);
  }

  private Bytes run(String method, CaRequest request) {
    if (method.equals(CaCalls.ROOTS.name())) {
      return CaMessages.encode(authority.getOrCreate());
    }
    if (method.equals(CaCalls.SIGN_LEAF.name())) {
      requireWrite(request.token(), Resource.SERVICE, request.subject());
      return CaMessages.encode(authority.signLeaf(request.subject(), request.publicKey()));
    }
    requireWrite(request.token(), Resource.OPERATOR, "");
    return CaMessages.encode(authority.signIntermediate(request.subject(), request.publicKey()));
  }

  private void requireWrite(String token, Resource resource, String name) {
    if (!server
        .aclResolver()
        .resolve(server.reads().snapshot(), token)
        .authorizer()
        .allows(resource, Access.WRITE, name)) {
      throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
    }
  }

  /// Completes when the authority no longer has this index, or after [#MAX_WAIT].
  private CompletableFuture<Void> awaitChange(long index) {
    if (authority.stored().filter(ca -> ca.modifyIndex() == index).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return new ChangeWait(server.blockingQueries(), timers, MAX_WAIT, MAY_BLOCK)
        .after(new CaQuery(), index);
  }

  private record CaQuery() implements BlockingQuery<Optional<ServiceCa>> {
    @Override
    public Indexed<Optional<ServiceCa>> evaluate(Snapshot snapshot, WatchSet watches) {
      return ServiceCaTable.get(snapshot, watches);
    }
  }
}
