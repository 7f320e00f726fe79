package org.consulkv.node.acl;

import static org.consulkv.node.acl.AclCalls.CHANGES;
import static org.consulkv.node.acl.AclCalls.GLOBAL_TOKEN;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.acl.AclCalls.AclChangesRequest;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.security.acl.AclReplicator;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.PrimaryDatacenter;
import org.consulkv.server.security.acl.PrimaryDatacenter.Changes;
import org.consulkv.server.security.acl.PrimaryDatacenter.ChangesRequest;
import org.consulkv.server.security.acl.PrimaryDatacenter.GlobalToken;
import org.consulkv.server.security.acl.PrimaryDatacenter.TokenRequest;
import org.consulkv.server.security.acl.PrimaryTokenCache;
import org.consulkv.server.security.replication.ReplicationSource;
import org.consulkv.state.codec.CallMethod;

/// Carries the calls of secondary datacenters to the primary one.
///
/// Threading: immutable.
public final class ReplicationRpc implements PrimaryDatacenter {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The longest request with the hashes of a replica. Decoded, it takes several times as much.
  public static final long MAX_DIGEST_BYTES = HeapShare.INPUT.bytes() / 8;

  private final Router router;
  private final String primary;

  private ReplicationRpc(Router router, String primary) {
    this.router = router;
    this.primary = primary;
  }

  /// Registers the handlers and, in a secondary datacenter, connects the server to the primary one.
  /// Does nothing without access control.
  public static void start(
      Server server,
      RpcMethods methods,
      Router router,
      AgentTokens tokens,
      Clock clock,
      Timers timers) {
    AclSettings settings = server.config().acl();
    if (!settings.enabled()) {
      return;
    }
    var source = new ReplicationSource(settings, server.gateway(), CallWorkers::execute);
    methods
        .accepting(MAX_DIGEST_BYTES)
        .on(CHANGES.name(), request -> RpcErrors.translate(() -> answerChanges(source, request)));
    methods.on(
        GLOBAL_TOKEN.name(), request -> RpcErrors.translate(() -> answerToken(source, request)));
    if (settings.secondary().isPresent()) {
      var client = new ReplicationRpc(router, settings.secondary().get().primary());
      server
          .capability(AclResolver.class)
          .connect(new PrimaryTokenCache(client, clock, timers, settings));
      AclReplicator replicator = server.capability(AclReplicator.class);
      replicator.connect(
          client, () -> tokens.secret(AgentTokens.Kind.REPLICATION), Thread::startVirtualThread);
      tokens.onChange(replicator::restart);
    }
  }

  private static CompletableFuture<Bytes> answerChanges(ReplicationSource source, Bytes encoded) {
    AclChangesRequest request = CHANGES.decodeRequest(encoded);
    return source
        .admit(request.secret())
        .thenApply(_ -> AclMessages.digest(request.digest()))
        .thenCompose(digest ->
            source.changes(
                new ChangesRequest(
                    request.secret(), request.withTokens(), request.blocks(), digest)))
        .thenApplyAsync(CHANGES::encodeResponse, CallWorkers.forResponse());
  }

  private static CompletableFuture<Bytes> answerToken(ReplicationSource source, Bytes request) {
    return source
        .resolve(GLOBAL_TOKEN.decodeRequest(request))
        .thenApply(found -> GLOBAL_TOKEN.encodeResponse(AclMessages.result(found)));
  }

  @Override
  public CompletableFuture<Changes> changes(ChangesRequest request) {
    var message =
        new AclChangesRequest(
            request.secret(),
            request.withTokens(),
            request.blocks(),
            AclMessages.encode(request.replica()));
    return call(CHANGES, message, ReplicationSource.MAX_WAIT.plus(TIMEOUT));
  }

  @Override
  public CompletableFuture<Optional<GlobalToken>> resolve(TokenRequest request) {
    return call(GLOBAL_TOKEN, request, TIMEOUT).thenApply(AclMessages::token);
  }

  private <Q, R> CompletableFuture<R> call(CallMethod<Q, R> method, Q request, Duration timeout) {
    return router
        .toDatacenter(
            primary,
            new RoutedCall(
                method.name(), method.encodeRequest(request), true, timeout, router.nanos()))
        .thenApply(method::decodeResponse);
  }
}
