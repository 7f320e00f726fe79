package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Fault;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Availability while a network half works or a clock is wrong. [ClusterFaultsTest] checks the
/// answers, but requires writes only after a fault.
@FaultTier
@LongFaultsOnly
class PartialFaultsTest {
  private static final Duration FAULT = Duration.ofSeconds(8);
  private static final List<Fault> FAULTS =
      List.of(
          Fault.FOLLOWER_MUTE,
          Fault.LINK_FROM_LEADER_CUT,
          Fault.LINK_TO_LEADER_CUT,
          Fault.LEADER_REACHES_ONE,
          Fault.FOLLOWER_FLAPS,
          Fault.LEADER_FLAPS,
          Fault.LEADER_CLOCK_SLOW,
          Fault.FOLLOWER_CLOCK_FAST);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void anUnaffectedServerKeepsAcceptingWrites() {
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings)) {
      for (Fault fault : TimeSlice.ofThisRun().each(FAULTS)) {
        List<Node> followers = cluster.others(cluster.leader());
        Node unaffected =
            fault == Fault.LEADER_REACHES_ONE ? followers.getFirst() : followers.getLast();
        long term = term(unaffected);
        Runnable heal = fault.inject(cluster);
        long longestMillis = 0;
        for (long end = System.nanoTime() + FAULT.toNanos(); System.nanoTime() < end; ) {
          longestMillis =
              Math.max(
                  longestMillis,
                  WriteAvailability.untilAllTakeWrites(List.of(unaffected)).toMillis());
        }
        heal.run();
        WriteAvailability.untilAllTakeWrites(cluster.nodes());
        long terms = term(unaffected) - term;
        System.out.printf(
            "%s: writes paused for up to %d ms; %d new terms%n", fault, longestMillis, terms);
        if (fault != Fault.LEADER_FLAPS) {
          assertThat(terms).as("new terms during %s", fault).isLessThanOrEqualTo(1);
        }
      }
    }
  }

  /// A key never expires early, and a jump back by a day does not keep it. The slow clock shows
  /// that the fault reaches the monotonic clock and the timers.
  @Test
  void aTtlIgnoresJumpsButFollowsTheRateOfTheClock() {
    try (Node node = new Node(NodeSettings.alone(folder)).withFaultyClock().start()) {
      assertThat(secondsUntilExpiry(node, () -> node.clock().setOffset(Duration.ofDays(1))))
          .isGreaterThan(3.9);
      assertThat(secondsUntilExpiry(node, () -> node.clock().setOffset(Duration.ofDays(-1))))
          .isGreaterThan(3.9);
      node.clock().setRate(200);
      assertThat(secondsUntilExpiry(node, () -> {})).isGreaterThan(1.9);
      node.clock().setRate(50);
      assertThat(secondsUntilExpiry(node, () -> {})).isGreaterThan(7.0);
    }
  }

  private static double secondsUntilExpiry(Node node, Runnable meanwhile) {
    long start = System.nanoTime();
    new Kv(node.client()).put("expiring", "", Duration.ofSeconds(4)).get();
    meanwhile.run();
    Await.until(
        TimeLimits.HANG,
        () -> node.client().get("/v1/kv/expiring").reply().status() == 404,
        () -> "the key expires");
    return (System.nanoTime() - start) / 1e9;
  }

  private static long term(Node node) {
    Matcher term =
        Pattern.compile("\"term\": ?\"(\\d+)")
            .matcher(node.client().get("/v1/agent/self").reply().body());
    assertThat(term.find()).isTrue();
    return Long.parseLong(term.group(1));
  }
}
