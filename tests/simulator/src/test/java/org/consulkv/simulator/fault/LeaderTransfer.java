package org.consulkv.simulator.fault;

import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;

/// Moves the leadership through the API. That ends a term while all agents can reach each other.
public final class LeaderTransfer implements Fault {
  @Override
  public void inject(Caller operator) {
    Fault.announce(operator, "transfers the leadership");
    operator.send(Request.post("/v1/operator/raft/transfer-leader"));
  }
}
