package org.consulkv.faults.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.consulkv.faults.network.Link;
import org.consulkv.faults.network.Machine;
import org.consulkv.faults.network.Network;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Faults that can be injected into a cluster and healed.
public enum Fault {
  LEADER_KILLED,
  FOLLOWER_KILLED,
  MAJORITY_KILLED,
  ALL_KILLED,
  LEADER_STOPPED,
  FOLLOWER_STOPPED,
  LEADER_CUT_OFF,
  FOLLOWER_CUT_OFF,
  /// The leader receives nothing, but its messages arrive.
  LEADER_DEAF,
  /// The messages of the leader are lost, but it receives those of others.
  LEADER_MUTE,
  FOLLOWER_DEAF,
  FOLLOWER_MUTE,
  /// Only the packets from the leader to one follower are lost.
  LINK_FROM_LEADER_CUT,
  /// Only the packets from one follower to the leader are lost.
  LINK_TO_LEADER_CUT,
  /// The leader reaches only one follower, and all followers reach each other.
  LEADER_REACHES_ONE,
  /// The server that leads at first is cut off and connected alternately.
  LEADER_FLAPS,
  FOLLOWER_FLAPS,
  /// The wall clock jumps forward, and back when the fault is healed.
  LEADER_CLOCK_AHEAD,
  LEADER_CLOCK_BEHIND,
  FOLLOWER_CLOCK_AHEAD,
  FOLLOWER_CLOCK_BEHIND,
  /// All clocks and timeouts of the process run at another rate.
  LEADER_CLOCK_FAST,
  LEADER_CLOCK_SLOW,
  FOLLOWER_CLOCK_FAST,
  FOLLOWER_CLOCK_SLOW,
  /// The leader and a minority are separated from the others.
  HALVES,
  /// Each server reaches only its two neighbours: with five servers, each sees a different
  /// majority. With three, the leader and one follower cannot reach each other.
  RING,
  ALL_APART,
  LOSS,
  HEAVY_LOSS,
  DELAY;

  private static final double LOST = 0.2;
  private static final double HEAVILY_LOST = 0.3;
  private static final long FLAP_MILLIS = 2_000;
  private static final Duration JUMP = Duration.ofDays(1);
  private static final int FAST_PERCENT = 200;
  private static final int SLOW_PERCENT = 50;
  private static final Duration DELAYED = Duration.ofMillis(40);

  /// The rate of the fastest clock during these faults.
  public static int fastestClockPercent(List<Fault> faults) {
    return faults.contains(LEADER_CLOCK_FAST) || faults.contains(FOLLOWER_CLOCK_FAST)
        ? FAST_PERCENT
        : 100;
  }

  /// Injects the fault.
  ///
  /// @return heals the fault
  public Runnable inject(Cluster cluster) {
    Node leader = cluster.leader();
    List<Node> followers = cluster.others(leader);
    Node follower = followers.getFirst();
    int minority = (cluster.nodes().size() - 1) / 2;
    List<Node> leaderAndMinority = new ArrayList<>(followers.subList(0, Math.max(0, minority - 1)));
    leaderAndMinority.add(leader);
    return switch (this) {
      case LEADER_KILLED -> killed(List.of(leader));
      case FOLLOWER_KILLED -> killed(List.of(follower));
      case MAJORITY_KILLED -> killed(followers.subList(0, minority + 1));
      case ALL_KILLED -> killed(cluster.nodes());
      case LEADER_STOPPED -> stopped(leader);
      case FOLLOWER_STOPPED -> stopped(follower);
      case LEADER_CUT_OFF -> split(cluster, List.of(leader));
      case FOLLOWER_CUT_OFF -> split(cluster, List.of(follower));
      case LEADER_DEAF -> oneWay(cluster, followers, List.of(leader));
      case LEADER_MUTE -> oneWay(cluster, List.of(leader), followers);
      case FOLLOWER_DEAF -> oneWay(cluster, cluster.others(follower), List.of(follower));
      case FOLLOWER_MUTE -> oneWay(cluster, List.of(follower), cluster.others(follower));
      case LINK_FROM_LEADER_CUT -> oneWay(cluster, List.of(leader), List.of(follower));
      case LINK_TO_LEADER_CUT -> oneWay(cluster, List.of(follower), List.of(leader));
      case LEADER_REACHES_ONE -> split(cluster, List.of(leader), cluster.others(leader, follower));
      case LEADER_FLAPS -> flapping(cluster, leader);
      case FOLLOWER_FLAPS -> flapping(cluster, follower);
      case LEADER_CLOCK_AHEAD -> ClockFaults.jump(leader, JUMP);
      case LEADER_CLOCK_BEHIND -> ClockFaults.jump(leader, JUMP.negated());
      case LEADER_CLOCK_FAST -> ClockFaults.rate(leader, FAST_PERCENT);
      case LEADER_CLOCK_SLOW -> ClockFaults.rate(leader, SLOW_PERCENT);
      case FOLLOWER_CLOCK_AHEAD -> ClockFaults.jump(follower, JUMP);
      case FOLLOWER_CLOCK_BEHIND -> ClockFaults.jump(follower, JUMP.negated());
      case FOLLOWER_CLOCK_FAST -> ClockFaults.rate(follower, FAST_PERCENT);
      case FOLLOWER_CLOCK_SLOW -> ClockFaults.rate(follower, SLOW_PERCENT);
      case HALVES -> split(cluster, leaderAndMinority);
      case RING -> ring(cluster, leader);
      case ALL_APART -> everywhere(cluster, Link.CUT);
      case LOSS -> everywhere(cluster, Link.lossy(LOST));
      case HEAVY_LOSS -> everywhere(cluster, Link.lossy(HEAVILY_LOST));
      case DELAY -> everywhere(cluster, Link.slow(DELAYED, DELAYED));
    };
  }

  private static Runnable killed(List<Node> nodes) {
    nodes.forEach(Node::kill);
    return () -> {
      nodes.forEach(Node::launch);
      nodes.forEach(Node::awaitServing);
    };
  }

  private static Runnable stopped(Node node) {
    node.pause();
    return node::resume;
  }

  private static Runnable split(Cluster cluster, List<Node> some) {
    return split(cluster, some, cluster.others(some.toArray(Node[]::new)));
  }

  private static Runnable split(Cluster cluster, List<Node> some, List<Node> others) {
    cluster.network().split(cluster.machines(some), cluster.machines(others));
    return healAfterLoss(cluster);
  }

  private static Runnable flapping(Cluster cluster, Node node) {
    Network network = cluster.network();
    List<Machine> one = List.of(cluster.machine(node));
    List<Machine> others = cluster.machines(cluster.others(node));
    Runnable heal = healAfterLoss(cluster);
    var timer = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    var _ =
        timer.scheduleAtFixedRate(
            () -> network.split(one, others), 0, 2 * FLAP_MILLIS, TimeUnit.MILLISECONDS);
    var _ =
        timer.scheduleAtFixedRate(
            network::heal, FLAP_MILLIS, 2 * FLAP_MILLIS, TimeUnit.MILLISECONDS);
    return () -> {
      timer.close();
      heal.run();
    };
  }

  /// The returned action fails if the fault never costs a packet.
  private static Runnable healAfterLoss(Cluster cluster) {
    Network network = cluster.network();
    long before = network.droppedPackets();
    return () -> {
      Await.until(
          TimeLimits.HANG,
          () -> network.droppedPackets() > before,
          () -> "the fault loses a packet");
      network.heal();
    };
  }

  private static Runnable oneWay(Cluster cluster, List<Node> from, List<Node> to) {
    for (Machine sender : cluster.machines(from)) {
      cluster.machines(to).forEach(hearer -> cluster.network().link(sender, hearer, Link.CUT));
    }
    return healAfterLoss(cluster);
  }

  private static Runnable ring(Cluster cluster, Node leader) {
    List<Machine> machines = cluster.machines(cluster.nodes());
    if (machines.size() == 3) {
      cluster
          .network()
          .cut(cluster.machine(leader), cluster.machine(cluster.others(leader).getLast()));
    }
    for (int i = 0; i < machines.size(); i++) {
      for (int distance = 2; distance <= machines.size() - 2; distance++) {
        cluster.network().cut(machines.get(i), machines.get((i + distance) % machines.size()));
      }
    }
    return healAfterLoss(cluster);
  }

  private static Runnable everywhere(Cluster cluster, Link link) {
    cluster.network().everywhere(link);
    return link.loss() > 0 ? healAfterLoss(cluster) : cluster.network()::heal;
  }
}
