package org.consulkv.simulator.fault;

import java.time.Duration;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;

/// Keeps a server from applying the entries that it receives and acknowledges, so that its state is
/// old while it seems healthy.
public final class SlowApply implements Fault {
  @Override
  public void inject(Caller operator) {
    Node victim = operator.random().pick(operator.cluster().servers());
    Duration time = Fault.duration(operator).dividedBy(2);
    Fault.announce(
        operator, "stalls the apply thread of " + victim + " for " + time.toMillis() + " ms");
    victim.process().flatMap(AgentProcess::log).ifPresent(log -> log.stallApply(time));
    operator.sleep(time);
  }
}
