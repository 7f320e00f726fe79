package org.consulkv.simulator.fault;

import java.time.Duration;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.log.SimulatedLog;
import org.consulkv.simulator.workload.Caller;

/// Lets writes queue up in a leader, which then steps down and wins the next election. Their
/// commands were admitted in one term and are appended in the next, when other servers may have
/// reported them as lost. Partitions can do the same, but seldom within `rpc_hold_timeout`.
public final class Reelection implements Fault {
  @Override
  public void inject(Caller operator) {
    operator.cluster().leader().ifPresent(leader -> reelect(operator, leader));
  }

  private static void reelect(Caller operator, Node leader) {
    Duration time = operator.random().between(Duration.ofMillis(100), Duration.ofSeconds(2));
    Fault.announce(operator, "stalls " + leader + " for " + time.toMillis() + " ms");
    leader.process().flatMap(AgentProcess::log).ifPresent(log -> log.stallApply(time));
    operator.sleep(time.minusMillis(50));
    Fault.announce(operator, "lets " + leader + " stand again");
    leader.process().flatMap(AgentProcess::log).ifPresent(SimulatedLog::standAgain);
  }
}
