package org.consulkv.server.security.replication;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.ports.Clock;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.security.acl.AclRead;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.PrimaryDatacenter;
import org.consulkv.server.security.acl.ReplicaDigest;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclQueries;

/// Answers the calls of secondary datacenters on a server of the primary one. Every call passes the
/// read barrier, so a replica never returns to an older state.
///
/// Threading: thread-safe.
///
/// @param worker hashes entries and compiles rules, which is too slow for a network thread
public record ReplicationSource(AclSettings settings, Gateway gateway, Executor worker)
    implements PrimaryDatacenter {
  /// How long a call waits for a change.
  public static final Duration MAX_WAIT = Duration.ofSeconds(30);

  /// Fails unless the token may replicate anything. Lets callers refuse a request before they spend
  /// memory on its digest.
  public CompletableFuture<?> admit(String secret) {
    return read(Envelope.of(secret, RpcPeer.current(), worker), new LastChange());
  }

  @Override
  public CompletableFuture<Changes> changes(ChangesRequest request) {
    Envelope envelope = Envelope.of(request.secret(), RpcPeer.current(), worker);
    var compare = new Compare(request.replica(), request.withTokens());
    return read(envelope, compare)
        .thenCompose(now ->
            request.blocks() && now.value().command().isEmpty()
                ? gateway
                    .read(
                        envelope,
                        new LastChange(),
                        QueryOptions.STALE.blocking(now.index(), MAX_WAIT))
                    .thenCompose(_ -> gateway.read(envelope, compare, QueryOptions.STALE))
                : completedFuture(now))
        .thenApply(Indexed::value);
  }

  @Override
  public CompletableFuture<Optional<GlobalToken>> resolve(TokenRequest request) {
    return read(
            Envelope.of("", RpcPeer.current(), worker).ignoringToken(true), new Resolve(request))
        .thenApply(Indexed::value);
  }

  private <T> CompletableFuture<Indexed<T>> read(Envelope envelope, Read<T> read) {
    if (!settings.enabled() || settings.secondary().isPresent()) {
      return CompletableFuture.failedFuture(
          new ApiException(
              ErrorKind.REFUSED,
              "datacenter \""
                  + settings.datacenter()
                  + "\" is not a primary datacenter with access control"));
    }
    return completedFuture(read)
        .thenComposeAsync(_ -> gateway.read(envelope, read, QueryOptions.DEFAULT), worker);
  }

  private static Permission toReplicate(Access access) {
    return Permission.of(Resource.ACL, access)
        .deniedWith(Denial.PHRASE + ": the replication token lacks acl:" + access.word());
  }

  /// Watches all policies, roles and tokens. Only the index of its result has a meaning.
  private record LastChange() implements AclRead<Boolean> {
    @Override
    public Permission permission(Context context) {
      return toReplicate(Access.READ);
    }

    @Override
    public Indexed<Boolean> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return state.indexed(AclQueries.lastChange(state, context.watches()), true);
    }
  }

  /// The changes that a replica lacks. Secrets of tokens require `acl:write`, as in the HTTP API.
  private record Compare(ReplicaDigest replica, boolean withTokens) implements AclRead<Changes> {
    @Override
    public Permission permission(Context context) {
      return toReplicate(withTokens ? Access.WRITE : Access.READ);
    }

    @Override
    public Indexed<Changes> evaluate(ReadContext context) {

      return new LastChange()
          .evaluate(context)
          .map(_ -> replica.changesTo(context.snapshot(), withTokens));
    }
  }

  /// Resolves a global token for another datacenter. The secret is the only permission needed.
  private record Resolve(TokenRequest request) implements AclRead<Optional<GlobalToken>> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public Indexed<Optional<GlobalToken>> evaluate(ReadContext context) {

      Clock clock = context.clock();
      return AclQueries.tokenBySecret(context.snapshot(), context.watches(), request.secret())
          .map(found ->
              found
                  .filter(token -> !token.local() && !token.isExpired(clock.now()))
                  .map(token -> new GlobalToken(token, authorizer(context.snapshot(), clock))));
    }

    private Authorizer authorizer(Snapshot state, Clock clock) {
      var settings = new AclSettings(true, request.allowByDefault(), request.datacenter(), "");
      try {
        return new AclResolver(clock, settings).resolve(state, request.secret()).authorizer();
      } catch (ApiException _) {
        // A policy cannot be parsed. An error would make the caller apply its down policy.
        return Authorizer.of(List.of(), false);
      }
    }
  }
}
