package org.consulkv.server.configentry;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.ports.Timers;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.blocking.ChangeWait;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.Consistency;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.radix.WatchSet;

/// Answers a [ConfigReplicator] on a server of the primary datacenter. Every call passes the read
/// barrier, so a replica never returns to an older state.
///
/// Threading: thread-safe.
public final class ConfigReplicationSource implements ConfigReplicator.Primary {
  /// How long a call waits for a change.
  public static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final Server server;
  private final Executor worker;
  private final ChangeWait changeWait;

  /// @param worker hashes the entries
  public ConfigReplicationSource(Server server, Timers timers, Executor worker) {
    this.server = server;
    this.worker = worker;
    changeWait = new ChangeWait(server.blockingQueries(), timers, MAX_WAIT, worker);
  }

  @Override
  public CompletableFuture<Indexed<Replicate>> changes(
      String token, Supplier<ConfigDigest> digest, boolean blocks) {
    return server
        .reads()
        .barrier(Consistency.DEFAULT)
        .thenComposeAsync(
            _ -> {
              Indexed<Replicate> now = compare(token, digest);
              return blocks && now.value().isEmpty()
                  ? changeWait
                      .after(new AllEntries(), now.index())
                      .thenApplyAsync(_ -> compare(token, digest), worker)
                  : CompletableFuture.completedFuture(now);
            },
            worker);
  }

  private Indexed<Replicate> compare(String token, Supplier<ConfigDigest> digest) {
    Snapshot state = server.reads().snapshot();
    requireReadAll(server.aclResolver().resolve(state, token).authorizer());
    return state.indexed(state.lastIndex(ConfigTable.TABLE), digest.get().changesTo(state));
  }

  /// A filtered result would delete intentions from the replica. A token with `acl:write` can grant
  /// itself any permission.
  private static void requireReadAll(Authorizer caller) {
    boolean readsAll =
        caller.allows(Resource.SERVICE, Access.READ)
            && caller.allows(Resource.INTENTION, Access.READ);
    if (!readsAll && !caller.allows(Resource.ACL, Access.WRITE)) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          "Permission denied: acl.tokens.replication needs acl:write, or read access to all"
              + " services and intentions");
    }
  }

  private record AllEntries() implements BlockingQuery<List<ConfigEntry>> {
    @Override
    public Indexed<List<ConfigEntry>> evaluate(Snapshot state, WatchSet watches) {
      return ConfigQueries.all(state, watches);
    }
  }
}
