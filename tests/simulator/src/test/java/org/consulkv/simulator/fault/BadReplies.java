package org.consulkv.simulator.fault;

import java.time.Duration;
import java.util.List;
import org.consulkv.simulator.driver.Calls;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;

/// Loses, delays and reorders the replies to calls that a server has executed.
public final class BadReplies implements Fault {
  @Override
  public void inject(Caller operator) {
    SimulationRandom random = operator.random();
    var faults =
        new Calls.ReplyFaults(
            random.pick(List.of(0.0, 0.05, 0.3)),
            random.pick(List.of(0.05, 0.3)),
            random.between(Duration.ofMillis(10), Duration.ofSeconds(10)));
    Fault.announce(operator, "causes " + faults);
    operator.cluster().calls().setReplyFaults(faults);
    operator.sleep(Fault.duration(operator));
    Fault.announce(operator, "repairs the replies");
    operator.cluster().calls().setReplyFaults(Calls.ReplyFaults.NONE);
  }
}
