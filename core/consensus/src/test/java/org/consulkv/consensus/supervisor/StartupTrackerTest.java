package org.consulkv.consensus.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.consulkv.consensus.RatisLog;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.LogProgress;
import org.consulkv.ports.LogException;
import org.consulkv.ports.Startup;
import org.consulkv.ports.Startup.Phase;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The phases of real logs.
@Timeout(120)
@IntegrationTier
class StartupTrackerTest {
  @TempDir Path directory;

  private static Startup startup(RestartableLog server) {
    return server.log().health().startup();
  }

  private static Path group(RestartableLog server) {
    return GroupLayout.groupDirectory(server.config().directory());
  }

  @Test
  void hasNoStateBeforeItIsAMember() throws IOException {
    try (var servers = new TestServers(directory)) {
      assertThat(startup(servers.start("new", List.of())).phase()).isEqualTo(Phase.WAITING);
    }
  }

  @Test
  void trustsItsOwnLogOnlyIfItHadCaughtUp() throws IOException {
    try (var servers = TestServers.startCluster(directory, "a", "b", "c")) {
      RestartableLog leader = servers.leader();
      RestartableLog follower =
          servers.all().stream().filter(it -> !it.equals(leader)).findFirst().orElseThrow();
      List<String> commands = leader.commitMany("c", 3);
      long last = leader.log().appliedIndex();
      Await.until(() -> startup(follower).equals(Startup.CONFIRMED));
      Await.until(() -> {
        LogProgress progress = LogProgress.read(group(follower));
        return progress.caughtUp() && progress.committed() >= last;
      });
      servers.all().forEach(servers::stop);

      servers.restart(follower);
      assertThat(startup(follower)).isEqualTo(Startup.LOADED);
      assertThat(follower.stateMachine().commands()).isEqualTo(commands);
      servers.stop(follower);

      // As after a crash in the middle of its first transfer.
      LogProgress.delete(group(follower));
      new LogProgress(last, 0, false).write(group(follower), 0);
      servers.restart(follower);
      assertThat(startup(follower).phase()).isEqualTo(Phase.WAITING);

      servers.restart(leader);
      Await.until(() -> startup(follower).equals(Startup.CONFIRMED));
    }
  }

  @Test
  void startsBeforeItHasReplayedItsLogAndReportsTheProgress() throws IOException {
    RatisLogConfig config;
    try (var server = new RestartableLog(directory).open()) {
      List.of("a", "b", "c").forEach(server::commit);
      config = server.config();
    }
    var entries = new Semaphore(1);
    var machine = new RecordingStateMachine();
    machine.beforeApply(entries::acquireUninterruptibly);

    try (RatisLog<Long> log =
        RatisLog.start(
            config,
            machine,
            _ -> {},
            _ -> Optional.empty(),
            new RpcMethods(),
            RaftPeerFilter.NONE)) {
      try {
        Await.until(() -> machine.commands().size() == 1 && entries.hasQueuedThreads());
        Startup replaying = log.health().startup();
        assertThat(replaying.phase()).isEqualTo(Phase.REPLAYING);
        assertThat(replaying.total() - replaying.done()).isEqualTo(2);
        assertThat(RestartableLog.reasonOf(log.readBarrier()))
            .isEqualTo(LogException.Reason.NO_LEADER);
      } finally {
        entries.release(2);
      }

      Await.until(() -> log.health().startup().equals(Startup.CONFIRMED));
      assertThat(machine.commands()).containsExactly("a", "b", "c");
    }
  }
}
