package org.consulkv.simulator.fault;

import java.time.Duration;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;

/// Saves a snapshot through the API, and restores it later. That undoes all writes in between.
public final class Restore implements Fault {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private enum Situation {
    SNAPSHOT_RESTORED,

    /// A restore took effect although its caller got an error, or no response.
    FAILED_RESTORE_APPLIED
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void inject(Caller operator) {
    SimulatedCluster cluster = operator.cluster();
    Reply saved =
        operator.send(
            operator.random().pick(cluster.nodes()), Request.get("/v1/snapshot"), TIMEOUT);
    if (!saved.isOk()) {
      return;
    }
    operator.sleep(Fault.duration(operator));
    Fault.announce(operator, "restores the state of index " + saved.index());
    long before = cluster.restoreIndex();
    Reply restored =
        operator.send(
            operator.random().pick(cluster.nodes()),
            Request.put("/v1/snapshot", saved.body()),
            TIMEOUT);
    boolean isApplied = cluster.restoreIndex() != before;
    operator
        .world()
        .check(isApplied || !restored.isOk(), "no server has applied an acknowledged restore");
    if (isApplied) {
      operator
          .world()
          .reached(
              restored.isOk() ? Situation.SNAPSHOT_RESTORED : Situation.FAILED_RESTORE_APPLIED);
    }
  }
}
