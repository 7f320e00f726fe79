package org.consulkv.server.cluster.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.testkit.log.ScriptedHealth;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessTest {
  private final ScriptedHealth health = new ScriptedHealth();
  private final CompletableFuture<Void> barrier = new CompletableFuture<>();

  @ParameterizedTest
  @CsvSource({
    "voter, false, true, ready",
    "listener, true, true, ready",
    "listener, false, true, no vote",
    "new, false, true, not a member",
    "new, true, true, not a member",
    "voter, false, false, no leader"
  })
  void needsTheConfiguredPlaceInTheRaftGroupAndALeader(
      String id, boolean readReplica, boolean knowsLeader, String expected) {
    barrier.complete(null);

    Readiness readiness = readiness(id, readReplica, knowsLeader).join();
    assertThat(readiness.description()).contains(expected);
    assertThat(readiness.ready()).isEqualTo(expected.equals("ready"));
  }

  @ParameterizedTest
  @CsvSource({
    "voter, HUNG_DISK, NONE, false",
    "voter, HUNG_DISK, HUNG_DISK, false",
    "new, DAMAGED_FILES, NONE, false",
    "leader, FULL_DISK, NONE, false",
    "leader, FULL_DISK, FULL_DISK, true",
    "leader, DIVERGED_STATE, FULL_DISK, false"
  })
  void aDegradedServerIsReadyOnlyAsTheLeaderOfDegradedServers(
      String id, Cause own, Cause other, boolean ready) {
    barrier.complete(null);
    health.set(new ServerCondition(own, "/private/path"));
    health.setPeer("other", new ServerCondition(other, ""));

    assertThat(readiness(id, false, true))
        .isCompletedWithValue(
            new Readiness(ready, "this server is degraded: " + ConditionReport.word(own)));
  }

  @Test
  void aDegradedSoleServerThatCannotReadIsNotReady() {
    health.set(new ServerCondition(Cause.STUCK_APPLY, ""));
    barrier.completeExceptionally(new IllegalStateException("timed out"));

    assertThat(readiness("leader", false, true).join().ready()).isFalse();
  }

  @Test
  void aVoterThatDoesNotCatchUpIsNotReady() {
    CompletableFuture<Readiness> readiness = readiness("voter", false, true);
    assertThat(readiness).isNotDone();

    barrier.completeExceptionally(new IllegalStateException("timed out"));

    assertThat(readiness).isCompletedWithValue(Readiness.NOT_CURRENT);
  }

  private CompletableFuture<Readiness> readiness(
      String id, boolean readReplica, boolean knowsLeader) {
    var peers =
        List.of(
            new LogStatus.Peer("leader", "10.0.0.1:8300", true),
            new LogStatus.Peer("voter", "10.0.0.2:8300", true),
            new LogStatus.Peer("listener", "10.0.0.3:8300", false));
    Optional<String> leader = Optional.of("leader").filter(_ -> knowsLeader);
    var role = id.equals("leader") ? LogStatus.Role.LEADER : LogStatus.Role.FOLLOWER;
    var status = new LogStatus(id, role, leader, peers, 1, 1, 1, 1, 1, 1, 0, 0, 0, Duration.ZERO);
    return Readiness.of(status, readReplica, health, () -> barrier);
  }
}
