package org.consulkv.simulator.workload;

import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.machine.World;

/// Programs that use the cluster during a simulation, and the judge of what they saw. One instance
/// serves one simulation. To add a workload, implement this and list it in `Swarm`.
///
/// All methods and callers run in coroutines: they block in virtual time, and only one runs at a
/// time. So a workload keeps its history in plain collections. It must take all choices from
/// [Caller#random], and must not iterate over `Set.of`, `Map.of`, or keys without a `hashCode` of
/// their own, such as enums, because their order differs between runs.
///
/// Report a wrong answer with [World#check], at once or in [#judge]. Count a rare situation with
/// [World#reached].
public interface Workload {
  /// Changes the cluster that the seed has chosen, if this workload needs that.
  default ClusterSettings adjust(ClusterSettings chosen) {
    return chosen;
  }

  /// Whether its judge allows for restores, which undo acknowledged writes. Otherwise the seeds
  /// with this workload have none. See [SimulatedCluster#restoreIndex].
  default boolean toleratesRestores() {
    return false;
  }

  /// The ACL rules of its callers' token: the least that they need.
  String rules();

  /// The constants of an enum of rare situations. A long run must reach each of them.
  default Enum<?>[] situations() {
    return new Enum<?>[0];
  }

  /// Prepares its data and starts its callers. The cluster is healthy until this returns.
  ///
  /// @param operator has the management token
  void start(Callers callers, Caller operator);

  /// Judges the history. By now the faults have ended, the cluster has converged, and all callers
  /// have finished their last steps.
  ///
  /// @param operator has the management token
  void judge(Caller operator);
}
