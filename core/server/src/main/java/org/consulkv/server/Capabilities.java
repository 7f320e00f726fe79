package org.consulkv.server;

import org.consulkv.server.cluster.autopilot.Autopilot;
import org.consulkv.server.cluster.autopilot.AutopilotConfigStore;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.coordinate.CoordinateBatcher;
import org.consulkv.server.discovery.query.PreparedQueries;
import org.consulkv.server.discovery.removal.Removals;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.keyvalue.keycheck.KeyCheckMaintenance;
import org.consulkv.server.keyvalue.kv.LockDelays;
import org.consulkv.server.keyvalue.kv.SyncProposer;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.server.keyvalue.txn.Transactions;
import org.consulkv.server.security.acl.AclReplicator;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.TokenWrites.BootstrapReservation;
import org.consulkv.server.security.login.AuthMethods;

/// The objects that the operations of a server need besides the engine. A front end passes them to
/// the constructors of operations; the build forbids that it calls them.
public record Capabilities(
    LockDelays lockDelays,
    SyncProposer syncs,
    KeyCheckMaintenance keyChecks,
    Removals removals,
    Sessions sessions,
    Transactions transactions,
    CoordinateBatcher coordinates,
    PreparedQueries queries,
    AclResolver aclResolver,
    AclReplicator aclReplicator,
    BootstrapReservation bootstrap,
    AuthMethods authMethods,
    SnapshotOperations snapshots,
    RaftOperations raft,
    Autopilot autopilot,
    AutopilotConfigStore autopilotConfig,
    ViewHistory views) {}
