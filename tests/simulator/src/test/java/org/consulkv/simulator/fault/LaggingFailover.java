package org.consulkv.simulator.fault;

import java.time.Duration;
import java.util.Optional;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.driver.Calls;
import org.consulkv.simulator.workload.Caller;

/// Moves agents from the leader to servers with an older state: it stalls the apply threads of all
/// followers, and then resets the connections that agents use.
public final class LaggingFailover implements Fault {
  @Override
  public void inject(Caller operator) {
    Duration half = operator.random().between(Duration.ofMillis(500), Duration.ofSeconds(3));
    Fault.announce(operator, "stalls the followers for " + 2 * half.toMillis() + " ms");
    Optional<Node> leader = operator.cluster().leader();
    operator.cluster().servers().stream()
        .filter(server -> !leader.equals(Optional.of(server)))
        .flatMap(server -> server.process().flatMap(AgentProcess::log).stream())
        .forEach(log -> log.stallApply(half.multipliedBy(2)));
    operator.sleep(half);
    Fault.announce(operator, "loses half of the replies");
    operator.cluster().calls().setReplyFaults(new Calls.ReplyFaults(0.5, 0, Duration.ofMillis(2)));
    operator.sleep(half);
    Fault.announce(operator, "repairs the replies");
    operator.cluster().calls().setReplyFaults(Calls.ReplyFaults.NONE);
  }
}
