package org.consulkv.simulator;

import java.time.Duration;
import java.util.List;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.fault.BadNetwork;
import org.consulkv.simulator.fault.BadReplies;
import org.consulkv.simulator.fault.ClockJump;
import org.consulkv.simulator.fault.Compaction;
import org.consulkv.simulator.fault.Crash;
import org.consulkv.simulator.fault.Fault;
import org.consulkv.simulator.fault.GracefulRestart;
import org.consulkv.simulator.fault.LaggingFailover;
import org.consulkv.simulator.fault.LeaderTransfer;
import org.consulkv.simulator.fault.Partition;
import org.consulkv.simulator.fault.Pause;
import org.consulkv.simulator.fault.Reelection;
import org.consulkv.simulator.fault.Restore;
import org.consulkv.simulator.fault.SlowApply;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Counters;
import org.consulkv.simulator.workload.FairLocks;
import org.consulkv.simulator.workload.Locks;
import org.consulkv.simulator.workload.Registers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.simulator.workload.discovery.Discovery;
import org.consulkv.simulator.workload.discovery.MuteAgent;
import org.consulkv.simulator.workload.discovery.NodeChurn;
import org.consulkv.simulator.workload.overload.Storm;
import org.consulkv.simulator.workload.rollout.Rollouts;
import org.consulkv.simulator.workload.watch.ActivityWatches;
import org.consulkv.simulator.workload.watch.Revocations;
import org.consulkv.simulator.workload.watch.SharedAlerts;
import org.consulkv.simulator.workload.watch.Watches;

/// The cluster, the workloads and the faults of one simulation. Each seed leaves out some workloads
/// and faults, because one that is always on hides the bugs that need its absence (Groce et al.,
/// "Swarm Testing", 2012).
///
/// @param faultTime how long faults are injected
record Swarm(
    ClusterSettings cluster, List<Workload> workloads, List<Fault> faults, Duration faultTime) {
  /// The share of seeds with a storm. It excludes the workloads that expect timely answers.
  private static final double STORMS = 0.2;

  /// The share of seeds with a rollout. It is alone, because it takes minutes of virtual time.
  private static final double ROLLOUTS = 0.1;

  /// The share of seeds with an agent that cannot write. It is alone for the same reason.
  private static final double MUTE_AGENTS = 0.05;

  static List<Workload> allWorkloads() {
    return List.of(
        new Registers(),
        new Counters(),
        new Locks(),
        new FairLocks(),
        new Discovery(),
        new NodeChurn(),
        new MuteAgent(),
        new Watches(),
        new ActivityWatches(),
        new SharedAlerts(),
        new Revocations(),
        new Rollouts(),
        Storm.withFaults());
  }

  static List<Fault> allFaults() {
    return List.of(
        new Crash(),
        new GracefulRestart(),
        new Pause(),
        new Partition(),
        new BadNetwork(),
        new BadReplies(),
        new SlowApply(),
        new LaggingFailover(),
        new Compaction(),
        new LeaderTransfer(),
        new Reelection(),
        new Restore(),
        new ClockJump());
  }

  /// @param only the name of one; empty for all
  static List<Workload> workloads(String only) {
    return allWorkloads().stream().filter(it -> only.isEmpty() || nameOf(it).equals(only)).toList();
  }

  /// @param only as for [#workloads(String)]
  static Swarm choose(SimulationRandom random, String only) {
    ClusterSettings cluster = ClusterSettings.choose(random);
    List<Workload> candidates = only.isEmpty() ? chooseKind(random) : workloads(only);
    if (candidates.getFirst() instanceof Storm) {
      return chooseStorm(random, cluster);
    }
    List<Workload> workloads = random.some(candidates);
    for (Workload workload : workloads) {
      cluster = workload.adjust(cluster);
    }
    boolean mayRestore = workloads.stream().allMatch(Workload::toleratesRestores);
    List<Fault> faults =
        allFaults().stream().filter(it -> mayRestore || !(it instanceof Restore)).toList();
    return new Swarm(
        cluster, workloads, random.some(faults), Duration.ofSeconds(random.between(20, 90)));
  }

  /// Returns a storm, a mute agent, a rollout, or all the workloads that may run together.
  private static List<Workload> chooseKind(SimulationRandom random) {
    double draw = random.fraction();
    if (draw < STORMS) {
      return List.of(Storm.withFaults());
    }
    if (draw < STORMS + MUTE_AGENTS) {
      return List.of(new MuteAgent());
    }
    return draw >= 1 - ROLLOUTS
        ? List.of(new Rollouts())
        : allWorkloads().stream()
            .filter(
                it -> !(it instanceof Storm || it instanceof Rollouts || it instanceof MuteAgent))
            .toList();
  }

  /// Half of the storms are alone, so that their rates and times can be judged. The others have
  /// faults, and workloads that do not expect timely answers.
  private static Swarm chooseStorm(SimulationRandom random, ClusterSettings cluster) {
    if (random.chance(0.5)) {
      return new Swarm(cluster, List.of(Storm.alone()), List.of(), Duration.ZERO);
    }
    Workload other = random.pick(List.of(new Registers(), new Counters(), new Locks()));
    List<Fault> faults = allFaults().stream().filter(it -> !(it instanceof Restore)).toList();
    return new Swarm(
        cluster,
        List.of(other, Storm.withFaults()),
        random.some(random.some(faults)),
        Duration.ofSeconds(random.between(15, 30)));
  }

  boolean hasStorm() {
    return workloads.stream().anyMatch(Storm.class::isInstance);
  }

  /// The simple name of the class of a workload or a fault.
  static String nameOf(Object part) {
    return part.getClass().getSimpleName();
  }

  @Override
  public String toString() {
    return cluster
        + " with "
        + workloads.stream().map(Swarm::nameOf).toList()
        + " and "
        + faults.stream().map(Swarm::nameOf).toList()
        + " for "
        + faultTime.toSeconds()
        + " s";
  }
}
