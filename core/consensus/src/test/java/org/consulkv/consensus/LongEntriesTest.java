package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server's limit applies to the commands that it proposes, never to those that it reads or
/// receives.
@IntegrationTier
class LongEntriesTest {
  private static final int MIB = 1 << 20;

  @TempDir Path directory;

  /// Release 2.3 could write entries of up to 64 MiB.
  @ParameterizedTest
  @ValueSource(ints = {3 * MIB, 40 * MIB})
  void startsAfterItsLimitWasLowered(int bytes) throws IOException {
    try (var server = new RestartableLog(directory)) {
      limit(server, bytes).open().commit("x".repeat(bytes));

      limit(server, LogLimits.DEFAULT_COMMAND_BYTES).reopen();
      assertThat(lengths(server)).containsExactly(bytes);
      assertThat(RestartableLog.reasonOf(server.propose("x".repeat(bytes))))
          .isEqualTo(Reason.TOO_LARGE);
      server.commit("a");

      server.reopen(); // the long entry is in a closed segment
      assertThat(lengths(server)).containsExactly(bytes, 1);
    }
  }

  @Test
  void followsALeaderWithAHigherLimitAndPassesItsEntriesOn() throws IOException {
    try (var servers = TestServers.startCluster(directory, "n0", "n1", "n2")) {
      RestartableLog raised = servers.follower();
      servers.stop(raised);
      servers.restart(limit(raised, 8 * MIB));
      RestartableLog absent =
          servers.all().stream().filter(server -> server != raised).findFirst().orElseThrow();
      TestServers.eventually(
          () -> servers.leader().log().membership().transferLeadership(raised.config().id()));
      Await.until(() -> raised.log().leads());
      servers.stop(absent);
      RestartableLog follower = servers.follower();

      var _ = servers.leader().propose("x".repeat(5 * MIB));
      Await.until(() -> lengths(follower).equals(List.of(5 * MIB)));

      servers.stop(raised);
      servers.restart(absent);
      Await.until(() -> lengths(absent).equals(List.of(5 * MIB)));
    }
  }

  private static RestartableLog limit(RestartableLog server, int commandBytes) {
    return server.with(
        TestLogConfig.withLimits(
            server.config(), LogLimits.DEFAULT.withCommandBytes(commandBytes)));
  }

  private static List<Integer> lengths(RestartableLog server) {
    return server.stateMachine().commands().stream().map(String::length).toList();
  }
}
