package org.consulkv.simulator.fault;

import java.time.Duration;
import java.util.List;
import org.consulkv.simulator.machine.Network;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;

/// Loses and delays packets on all links, which also reorders them. Connections only get slow.
public final class BadNetwork implements Fault {
  @Override
  public void inject(Caller operator) {
    SimulationRandom random = operator.random();
    var quality =
        new Network.Quality(
            random.pick(List.of(0.0, 0.05, 0.3)),
            random.pick(List.of(0.02, 0.3)),
            random.between(Duration.ofMillis(10), Duration.ofSeconds(8)));
    Fault.announce(operator, "sets the network to " + quality);
    operator.world().network().setQuality(quality);
    operator.sleep(Fault.duration(operator));
    Fault.announce(operator, "repairs the network");
    operator.world().network().setQuality(Network.Quality.PERFECT);
  }
}
