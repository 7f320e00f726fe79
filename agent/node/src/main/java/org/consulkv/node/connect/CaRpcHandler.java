package org.consulkv.node.connect;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.connect.CaCalls.CaRequest;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.mesh.ca.CaClient;
import org.consulkv.server.mesh.ca.CaOperations;

/// Answers the calls to the certificate authority on a server.
///
/// Threading: thread-safe.
final class CaRpcHandler {
  /// The longest wait for a change of the roots.
  static final Duration MAX_WAIT = Duration.ofMinutes(2);

  private static final Executor MAY_BLOCK = Thread::startVirtualThread;

  private final Gateway gateway;

  private final Router router;

  private final boolean enabled;
  private final CallAudit audit;

  /// @param enabled `connect.enabled`
  CaRpcHandler(Gateway gateway, Router router, boolean enabled, CallAudit audit) {
    this.audit = audit;
    this.gateway = gateway;

    this.router = router;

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
    RpcPeer peer = RpcPeer.current();
    CompletableFuture<Bytes> answer =
        method.equals(CaCalls.SIGN_INTERMEDIATE.name())
            ? audit.run(
                new CallAudit.Call(method, "sign", peer, request.token(), List::of),
                trail -> answer(method, request, peer, trail))
            : answer(method, request, peer, AuditTrail.NONE);
    return method.equals(CaCalls.ROOTS.name())
        ? answer
        : answer.exceptionally(CaRpcHandler::refusal);
  }

  private static Bytes refusal(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    if (cause instanceof ApiException error && !(error instanceof UnusableStateException)) {
      return CaMessages.refusal(error);
    }
    throw new CompletionException(cause);
  }

  private CompletableFuture<Bytes> answer(
      String method, CaRequest request, RpcPeer peer, AuditTrail trail) {
    boolean roots = method.equals(CaCalls.ROOTS.name());
    Supplier<CompletableFuture<Bytes>> work =
        () ->
            run(
                method,
                request,
                Envelope.of(request.token(), peer, MAY_BLOCK)
                    .auditedBy(trail)
                    .ignoringToken(roots));
    // The first read also gives a signature the current roots and tokens.
    Envelope anybody = Envelope.of("", peer, MAY_BLOCK).ignoringToken(true);
    var stored = new CaOperations.Stored();
    return gateway
        .read(anybody, stored, QueryOptions.DEFAULT)
        .thenCompose(now ->
            roots && now.value().filter(ca -> ca.modifyIndex() == request.index()).isPresent()
                ? gateway.read(
                    anybody, stored, QueryOptions.STALE.blocking(request.index(), MAX_WAIT))
                : CompletableFuture.completedFuture(now))
        .thenComposeAsync(
            _ ->
                work.get()
                    .exceptionallyComposeAsync(
                        failure -> forward(method, request, failure, work), MAY_BLOCK),
            MAY_BLOCK);
  }

  /// Forwards a call that only the leader can answer, and passes other failures on.
  private CompletableFuture<Bytes> forward(
      String method,
      CaRequest request,
      Throwable failure,
      Supplier<CompletableFuture<Bytes>> here) {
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
        .thenComposeAsync(
            answer -> answer.map(CompletableFuture::completedFuture).orElseGet(here), MAY_BLOCK);
  }

  private CompletableFuture<Bytes> run(String method, CaRequest request, Envelope envelope) {
    if (method.equals(CaCalls.ROOTS.name())) {
      return gateway
          .execute(envelope, new CaOperations.GetOrCreate())
          .thenApply(CaCalls.ROOTS::encodeResponse);
    }
    Action<CaClient.Signed> sign =
        method.equals(CaCalls.SIGN_LEAF.name())
            ? new CaOperations.SignLeaf(request.subject(), request.publicKey())
            : new CaOperations.SignIntermediate(request.subject(), request.publicKey());
    return gateway.execute(envelope, sign).thenApply(CaMessages::encode);
  }
}
