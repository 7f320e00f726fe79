package org.consulkv.server.engine.operation;

import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.store.Store;

/// The parts of a server that every operation may use, through its [Context] or [ReadContext]. An
/// operation receives the parts of its own capability through its constructor.
///
/// This is no record, because every comparison of two blocking queries would compare its parts.
///
/// Threading: thread-safe.
public final class Engine {
  final Store store;
  final CommandProposer proposer;
  final ReadBarrier reads;
  final ProbePermissions probePermissions;
  final AclSettings aclSettings;
  final Supplier<String> cluster;
  final Clock clock;
  final RandomSource random;

  /// @param cluster returns the identity of the cluster
  public Engine(
      Store store,
      CommandProposer proposer,
      ReadBarrier reads,
      ProbePermissions probePermissions,
      AclSettings aclSettings,
      Supplier<String> cluster,
      Clock clock,
      RandomSource random) {
    this.store = store;
    this.proposer = proposer;
    this.reads = reads;
    this.probePermissions = probePermissions;
    this.aclSettings = aclSettings;
    this.cluster = cluster;
    this.clock = clock;
    this.random = random;
  }
}
