package org.consulkv.simulator.fault;

import java.time.Duration;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;

/// Freezes an agent, as SIGSTOP, a long garbage collection or a stalled virtual machine does.
public final class Pause implements Fault {
  @Override
  public void inject(Caller operator) {
    Node victim = Fault.victim(operator);
    Duration time = Fault.duration(operator);
    Fault.announce(operator, "pauses " + victim + " for " + time.toMillis() + " ms");
    victim.process().ifPresent(agent -> agent.process().pause(time));
    operator.sleep(time);
  }
}
