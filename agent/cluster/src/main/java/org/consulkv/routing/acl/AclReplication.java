package org.consulkv.routing.acl;

import java.time.Duration;
import java.util.List;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.Timers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.server.Server;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.security.acl.AclReplicator;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.PrimaryTokenCache;
import org.consulkv.server.security.acl.ReplicationReads;

/// Connects the server of a secondary datacenter to the tokens of the primary one.
public final class AclReplication {
  /// The longest request with the hashes of a replica. Decoded, it takes several times as much.
  public static final long MAX_DIGEST_BYTES = HeapShare.INPUT.bytes() / 8;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  public static final List<RemoteOperation<?, ?>> OPERATIONS =
      List.of(
          RemoteOperation.read(AclCalls.CHANGES)
              .accepting(MAX_DIGEST_BYTES, ReplicationReads.toReplicate(Access.READ))
              .internal()
              .with(Trait.COMPARES, Trait.COSTLY, Trait.SYNCHRONIZES)
              .within(TIMEOUT),
          RemoteOperation.read(AclCalls.GLOBAL_TOKEN)
              .internal()
              .with(Trait.IGNORES_TOKEN, Trait.COSTLY)
              .within(TIMEOUT));

  private AclReplication() {}

  /// Does nothing in the primary datacenter, and without access control.
  public static void start(Server server, Cluster cluster, AgentTokens tokens, Timers timers) {
    AclSettings settings = server.config().acl();
    settings
        .secondary()
        .ifPresent(secondary -> {
          RemoteReader primary = cluster.readerOf(secondary.primary());
          server
              .capability(AclResolver.class)
              .connect(new PrimaryTokenCache(primary, server.clock(), timers, settings));
          AclReplicator replicator = server.capability(AclReplicator.class);
          replicator.connect(primary, () -> tokens.secret(AgentTokens.Kind.REPLICATION));
          tokens.onChange(replicator::restart);
        });
  }
}
