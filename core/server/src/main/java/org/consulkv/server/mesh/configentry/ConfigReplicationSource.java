package org.consulkv.server.mesh.configentry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigQueries;

/// Answers a [ConfigReplicator] on a server of the primary datacenter. Every call passes the read
/// barrier, so a replica never returns to an older state.
///
/// @param worker hashes the entries
public record ConfigReplicationSource(Gateway gateway, Executor worker)
    implements ConfigReplicator.Primary {
  /// How long a call waits for a change.
  public static final Duration MAX_WAIT = Duration.ofSeconds(30);

  /// A filtered result would delete intentions from the replica. A token with `acl:write` can grant
  /// itself any permission.
  private static final Permission READ_ALL =
      Permission.of(Resource.SERVICE, Access.READ)
          .and(Permission.of(Resource.INTENTION, Access.READ))
          .or(Permission.ACL_WRITE)
          .deniedWith(
              Denial.PHRASE
                  + ": acl.tokens.replication needs acl:write, or read access to all"
                  + " services and intentions");

  @Override
  public CompletableFuture<Indexed<Replicate>> changes(
      String token, Supplier<ConfigDigest> digest, boolean blocks) {
    var changes = new Changes(digest);
    Envelope envelope = Envelope.of(token, RpcPeer.current(), worker);
    return CompletableFuture.completedFuture(changes)
        .thenComposeAsync(_ -> gateway.read(envelope, changes, QueryOptions.DEFAULT), worker)
        .thenCompose(now ->
            blocks && now.value().isEmpty()
                ? gateway.read(
                    envelope, changes, QueryOptions.STALE.blocking(now.index(), MAX_WAIT))
                : CompletableFuture.completedFuture(now));
  }

  /// @param digest decodes the request, which is not cheap and so follows the authorization
  private record Changes(Supplier<ConfigDigest> digest) implements Read<Replicate> {
    @Override
    public Permission permission(Context context) {
      return READ_ALL;
    }

    @Override
    public ResultFilter<Replicate> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<Replicate> evaluate(ReadContext context) {

      return ConfigQueries.all(context.snapshot(), context.watches())
          .map(_ -> digest.get().changesTo(context.snapshot()));
    }
  }
}
