package org.consulkv.simulator;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.testkit.seed.Gen;

/// A given order of events, as the only workload of three servers without further faults.
record Script(Consumer<Caller> steps) implements Workload {
  /// @param gen chooses the timing
  /// @param steps get the operator, and may block and assert
  static void run(Gen gen, int clients, Consumer<Caller> steps) {
    run(gen, new ClusterSettings(3, clients, false, 1, LogSettings.DEFAULT, List.of()), steps);
  }

  /// The same with other agents than three servers.
  static void run(Gen gen, ClusterSettings cluster, Consumer<Caller> steps) {
    var swarm = new Swarm(cluster, List.of(new Script(steps)), List.of(), Duration.ZERO);
    Simulation.run(gen.below(Integer.MAX_VALUE), "", _ -> swarm).requirePassed();
  }

  @Override
  public String rules() {
    return "";
  }

  @Override
  public void start(Callers callers, Caller operator) {
    steps.accept(operator);
  }

  @Override
  public void judge(Caller operator) {}
}
