package org.consulkv.server.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessTest {
  private final CompletableFuture<Void> barrier = new CompletableFuture<>();

  @ParameterizedTest
  @CsvSource({
    "voter, false, true, READY",
    "listener, true, true, READY",
    "listener, false, true, NO_VOTE",
    "new, false, true, NOT_A_MEMBER",
    "new, true, true, NOT_A_MEMBER",
    "voter, false, false, NO_LEADER"
  })
  void needsTheConfiguredPlaceInTheRaftGroupAndALeader(
      String id, boolean readReplica, boolean knowsLeader, Readiness expected) {
    barrier.complete(null);

    assertThat(readiness(id, readReplica, knowsLeader)).isCompletedWithValue(expected);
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
    var status =
        new LogStatus(
            id, LogStatus.Role.FOLLOWER, leader, peers, 1, 1, 1, 1, 1, 1, 0, 0, 0, Duration.ZERO);
    return Readiness.of(status, readReplica, () -> barrier);
  }
}
