package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Fault;
import org.consulkv.faults.disk.DiskFault;
import org.consulkv.faults.disk.FaultyDisk;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// The first finding of `consul doctor` names each fault of the suite, and none remains afterwards.
/// The switches have no default, so a new fault needs an expectation.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class DoctorFaultsTest {
  private static final String SHORT_FORM =
      "MAJORITY_KILLED|RING|HEAVY_LOSS|HUNG|FULL|FLIPPED_LOG_MIDDLE";
  private static final String NOTHING = "no finding";

  /// Findings about the settings of the suite, and about the machine that runs it.
  private static final Pattern UNRELATED =
      Pattern.compile(
          "warning (no-access-control|no-encryption|no-recent-snapshot|disk-slow|disk-full)");

  private final Random random = new Random(TestScale.ofThisRun().seed());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// Returns a pattern for the ID and the evidence, as the last follower reports them.
  private static String expected(Fault fault, String leader, String follower) {
    return switch (fault) {
      case LEADER_KILLED, LEADER_CUT_OFF, LEADER_DEAF, LEADER_MUTE, HALVES ->
          "server-down .*" + leader;
      case FOLLOWER_KILLED, FOLLOWER_CUT_OFF, FOLLOWER_DEAF, FOLLOWER_MUTE ->
          "server-down .*" + follower;
      case LEADER_STOPPED -> "server-down .*" + leader + ".*paused";
      case FOLLOWER_STOPPED -> "server-down .*" + follower + ".*paused";
      case MAJORITY_KILLED, ALL_APART -> "no-leader .*majority is lost.*" + follower;
      case ALL_KILLED -> "not examined .*Check that the agent runs";
      case LINK_FROM_LEADER_CUT, LINK_TO_LEADER_CUT, LEADER_REACHES_ONE, RING ->
          "network-partitioned .*" + leader;
      case LEADER_FLAPS -> "network-lossy .*" + leader;
      case FOLLOWER_FLAPS -> "network-lossy .*" + follower;
      case LOSS, HEAVY_LOSS -> "network-lossy";
      case DELAY -> "network-slow";
      case LEADER_CLOCK_AHEAD, LEADER_CLOCK_BEHIND, LEADER_CLOCK_FAST, LEADER_CLOCK_SLOW ->
          "clock-skew .*" + leader;
      case FOLLOWER_CLOCK_AHEAD, FOLLOWER_CLOCK_BEHIND, FOLLOWER_CLOCK_FAST, FOLLOWER_CLOCK_SLOW ->
          "clock-skew .*" + follower;
    };
  }

  /// Empty for damage that may be harmless, or that a server repairs within moments and without
  /// setting files aside. Only its log reports that.
  private static Optional<String> expected(DiskFault fault) {
    return switch (fault) {
      case HUNG_SYNCS, HUNG -> Optional.of("disk-hung");
      case SLOW -> Optional.of("disk-slow");
      case VERY_SLOW -> Optional.of("disk-slow|disk-hung");
      case FULL -> Optional.of("disk-full");
      case READ_ONLY, WRITE_ERRORS, SYNC_ERRORS, READ_ERRORS -> Optional.of("disk-failing");
      case UNREADABLE_LOG, FLIPPED_LOG_MIDDLE, FLIPPED_CLOSED_SEGMENT ->
          Optional.of("files-damaged|server-repairing|damage-repaired");
      case LOST_WRITES,
          TORN_WRITES,
          REORDERED_WRITES,
          FLIPPED_LOG_END,
          FLIPPED_SNAPSHOT,
          FLIPPED_RAFT_META,
          FLIPPED_RAFT_META_CONF,
          FLIPPED_VOTE,
          FLIPPED_MEMBERS,
          FLIPPED_BOTH_VOTES,
          FLIPPED_BOTH_MEMBERS,
          FLIPPED_PROGRESS,
          FLIPPED_CLUSTER,
          FLIPPED_NODE_ID,
          FLIPPED_SERVER_METADATA,
          FLIPPED_GOSSIP_MEMBERS,
          ROTTEN_LOG_MIDDLE,
          ROTTEN_CLOSED_SEGMENT ->
          Optional.empty();
    };
  }

  @Test
  void namesFaultsOfProcessesNetworksAndClocks() {
    try (Cluster cluster = Cluster.start(folder, 3, settings -> settings)) {
      for (Fault fault : TimeSlice.ofThisRun().each(selected(Fault.values()))) {
        Node leader = cluster.leader();
        List<Node> followers = cluster.others(leader);
        Node asked = fault == Fault.MAJORITY_KILLED ? leader : followers.getLast();

        Runnable heal = fault.inject(cluster);
        awaitFirst(fault, asked, expected(fault, name(leader), name(followers.getFirst())));

        heal.run();
        awaitFirst(fault, asked, NOTHING);
      }
    }
  }

  @Test
  void namesFaultsOfDisksOnTheDegradedServerAndOnAnother() {
    List<DiskFault> faults =
        selected(DiskFault.values()).stream().filter(fault -> expected(fault).isPresent()).toList();
    if (!faults.isEmpty()) {
      try (var servers = new DiskCluster(folder, faults)) {
        TimeSlice.ofThisRun().sample(faults).forEach(fault -> examine(servers, fault));
      }
    }
  }

  private void examine(DiskCluster servers, DiskFault fault) {
    servers.awaitRecovered();
    Node writer = servers.cluster().leader();
    for (int i = 0; i < 5; i++) {
      assertThat(writer.client().put("/v1/kv/k" + i, "v").reply().status()).isEqualTo(200);
    }
    servers.prepare(fault);
    Node degraded = servers.cluster().leader();
    String expected = "(" + expected(fault).orElseThrow() + ") .*" + name(degraded);

    fault.inject(degraded, random);
    awaitFirst(fault, servers.cluster().others(degraded).getFirst(), expected);
    awaitFirst(fault, degraded, expected);

    FaultyDisk.of(degraded).heal();
    awaitFirst(fault, degraded, NOTHING + "|damage-repaired");
  }

  private static <F extends Enum<F>> List<F> selected(F[] faults) {
    String names = System.getProperty("faults.doctor", TestScale.isLong() ? ".*" : SHORT_FORM);
    return Stream.of(faults).filter(fault -> fault.name().matches(names)).toList();
  }

  private static String name(Node node) {
    return node.settings().name();
  }

  private static void awaitFirst(Enum<?> fault, Node asked, String expected) {
    List<String> seen = new ArrayList<>();
    Await.until(
        TimeLimits.HANG,
        () -> {
          seen.add(firstFinding(asked));
          return Pattern.compile(expected).matcher(seen.getLast()).lookingAt();
        },
        () ->
            fault
                + ": the first finding is "
                + expected
                + ", but was "
                + Set.copyOf(seen)
                + asked.tail());
    System.out.printf("%s: run %d on %s: %s%n", fault, seen.size(), name(asked), seen.getLast());
  }

  private static String firstFinding(Node asked) {
    String output = Shell.failure(asked.command("doctor", "-format=json"));
    if (output.isEmpty()) {
      return NOTHING;
    }
    assertThat(output).contains("{").doesNotContain("Exception", "java.");
    JsonNode report = KvJson.tree(output.substring(output.indexOf('{')));
    for (JsonNode finding : report.path("Findings")) {
      String id = finding.path("ID").asString();
      if (!UNRELATED.matcher(finding.path("Severity").asString() + " " + id).matches()) {
        return id + " " + finding.path("Evidence");
      }
    }
    return report.path("NotExamined").isEmpty()
        ? NOTHING
        : "not examined " + report.path("NotExamined");
  }
}
