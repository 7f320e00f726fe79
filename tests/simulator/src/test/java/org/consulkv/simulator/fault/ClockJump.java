package org.consulkv.simulator.fault;

import java.time.Duration;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;

/// Sets the wall clock of a host forward or back, by up to a day. Monotonic clocks are not
/// affected.
public final class ClockJump implements Fault {
  @Override
  public void inject(Caller operator) {
    Node victim = Fault.victim(operator);
    Duration size = operator.random().between(Duration.ofSeconds(1), Duration.ofDays(1));
    Duration error = operator.random().chance(0.5) ? size : size.negated();
    Fault.announce(operator, "moves the clock of " + victim + " by " + error.toSeconds() + " s");
    victim.host().setClockError(error);
    operator.sleep(Fault.duration(operator));
    Fault.announce(operator, "corrects the clock of " + victim);
    victim.host().setClockError(Duration.ZERO);
  }
}
