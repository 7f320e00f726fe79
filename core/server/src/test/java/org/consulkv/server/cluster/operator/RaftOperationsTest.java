package org.consulkv.server.cluster.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.server.ClusterContext;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.server.engine.settings.ServerConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftOperationsTest {
  @ParameterizedTest
  @CsvSource({
    "b, FOLLOWER, false, ''",
    "b, FOLLOWER, true, 10.0.0.1:8300",
    "a, LEADER, false, 10.0.0.1:8300"
  })
  void aFollowerNamesTheLeaderAfterTheFirstCommand(
      String id, LogStatus.Role role, boolean hasState, String expected) {
    var peers =
        List.of(
            new LogStatus.Peer("a", "10.0.0.1:8300", true),
            new LogStatus.Peer("b", "10.0.0.2:8300", true));
    var status =
        new LogStatus(id, role, Optional.of("a"), peers, 1, 1, 1, 1, 1, 1, 0, 0, 0, Duration.ZERO);
    var pool = ClusterContext.none(ServerConfig.of("b", "b", "dc1", "10.0.0.2")).pool();

    var raft =
        new RaftOperations(
            () -> status,
            () -> hasState,
            LogMembership.fixed("unused"),
            pool,
            new ServerConditions(id, LogHealth.ALWAYS_HEALTHY, name -> name),
            _ -> {});

    assertThat(raft.leader()).isEqualTo(expected);
  }
}
