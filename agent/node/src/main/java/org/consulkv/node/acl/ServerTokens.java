package org.consulkv.node.acl;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.node.acl.AclCalls.Resolution;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.access.ResolvedToken;
import org.consulkv.server.access.TokenSource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.Consistency;
import org.jspecify.annotations.Nullable;

/// Resolves tokens with this server's state, which may be behind that of the leader, for its own
/// API and for client agents.
///
/// Threading: thread-safe.
public final class ServerTokens implements TokenSource {
  private final Server server;

  public ServerTokens(Server server) {
    this.server = server;
  }

  /// Answers [RemoteTokens] with a consistent read.
  public void addTo(RpcMethods services) {
    services.on(
        AclCalls.RESOLVE.name(),
        request -> {
          String secret = AclCalls.RESOLVE.decodeRequest(request).secret();
          return server
              .reads()
              .barrier(Consistency.DEFAULT)
              .thenCompose(_ -> reloadFromPrimary(secret))
              .handle((_, failure) -> AclCalls.RESOLVE.encodeResponse(answer(secret, failure)));
        });
  }

  /// Bypasses this server's cache, because its time to live would add to that of the caller's.
  private CompletableFuture<Void> reloadFromPrimary(String secret) {
    return usesPrimary()
        ? server.aclResolver().reload(secret)
        : CompletableFuture.completedFuture(null);
  }

  private boolean usesPrimary() {
    return server.aclResolver().usesPrimary(server.reads().snapshot());
  }

  private Resolution answer(String secret, @Nullable Throwable failure) {
    if (failure != null) {
      throw new RpcException(Reason.NO_LEADER, String.valueOf(failure.getMessage()), failure);
    }
    try {
      ResolvedToken token = resolve(secret);
      return new Resolution(
          Optional.of(AclMessages.permissions(token.authorizer())), token.accessor());
    } catch (ApiException e) {
      // A policy that cannot be read may be one that denies.
      return e.kind() == ErrorKind.FORBIDDEN
          ? new Resolution(Optional.empty(), "")
          : new Resolution(Optional.of(AclMessages.permissions(AclMessages.ALLOWS_NOTHING)), "");
    }
  }

  @Override
  public ResolvedToken resolve(String secret) {
    return server.aclResolver().resolve(server.reads().snapshot(), secret);
  }

  /// A server caches only responses of other datacenters, whose tokens it may not know.
  @Override
  public CompletableFuture<Boolean> confirm(String secret) {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public Optional<CompletableFuture<Void>> refresh(String secret) {
    if (usesPrimary()) {
      return Optional.of(server.aclResolver().reload(secret));
    }
    return server.leads()
        ? Optional.empty()
        : Optional.of(server.reads().barrier(Consistency.DEFAULT));
  }
}
