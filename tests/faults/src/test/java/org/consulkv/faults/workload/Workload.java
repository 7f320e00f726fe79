package org.consulkv.faults.workload;

import org.consulkv.faults.node.Client;

/// A kind of operation that clients repeat, and a check of its results.
///
/// Threading: `step` is called by one thread if the workload belongs to one client, and by all
/// clients concurrently if it is shared. `check` is called when all clients have stopped.
interface Workload {
  /// Runs one operation.
  void step(WorkloadClient caller);

  /// Compares the state with the acknowledged operations.
  void check(Client client, Observations observations);
}
