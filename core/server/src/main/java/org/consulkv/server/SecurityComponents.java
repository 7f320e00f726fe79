package org.consulkv.server;

import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.security.acl.AclMaintenance;
import org.consulkv.server.security.acl.AclReplicator;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.PermissionChanges;
import org.consulkv.server.security.acl.TokenWrites.BootstrapReservation;
import org.consulkv.state.store.Store;

/// Creates the objects of `server.security`, and provides those that operations need.
///
/// Threading: thread-safe.
final class SecurityComponents {
  final AclResolver resolver;
  final ServerTokens tokens;
  final AclReplicator replicator;
  final AclMaintenance maintenance;

  SecurityComponents(ServerDependencies dependencies, EngineComponents engine) {
    Store store = dependencies.store();
    Clock clock = dependencies.clock();
    Timers timers = dependencies.timers();
    ServerConfig config = dependencies.config();
    ClusterContext context = dependencies.context();

    resolver = new AclResolver(clock, config.acl(), context.observer());
    var changes = PermissionChanges.start(store::snapshot, clock);
    tokens = new ServerTokens(resolver, changes, engine.reads, dependencies.log()::leads);
    var replication = new Replication(config.datacenter(), context.primaryDatacenter());
    replicator =
        new AclReplicator(engine.writes, store::snapshot, replication, clock, timers, config.acl());
    maintenance =
        new AclMaintenance(
            engine.writes, store::snapshot, clock, timers, dependencies.random(), config.acl());

    Capabilities capabilities = engine.capabilities;
    capabilities
        .provide(AclResolver.class, resolver)
        .provide(Replication.class, replication)
        .provide(AclReplicator.class, replicator)
        .provide(BootstrapReservation.class, new BootstrapReservation());
  }
}
