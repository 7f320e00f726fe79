package org.consulkv.consensus.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.consensus.RestartableLog;
import org.consulkv.consensus.TestServers;
import org.consulkv.consensus.storage.DiskSpaceGuard;
import org.consulkv.ports.LogException;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class HealthMonitorTest {
  @TempDir Path directory;

  @Test
  void aLeaderWhoseApplyIsStuckGivesWayAndRecovers() throws IOException {
    var released = new CompletableFuture<Void>();
    try (var servers = TestServers.startCluster(directory, "n1", "n2", "n3")) {
      RestartableLog degraded = servers.leader();
      degraded.stateMachine().beforeApply(released::join);
      try {
        var _ = degraded.propose("one");
        Await.until(() -> !degraded.log().leads());
        RestartableLog next = servers.leader();
        assertThat(next.commit("two")).isEqualTo(2);
        Await.until(() ->
            next.log()
                    .health()
                    .peers()
                    .getOrDefault(degraded.config().id(), ServerCondition.HEALTHY)
                    .cause()
                == Cause.STUCK_APPLY);
        assertThat(
                RestartableLog.reasonOf(
                    next.log().membership().transferLeadership(degraded.config().id())))
            .isEqualTo(LogException.Reason.REFUSED);
      } finally {
        released.complete(null);
      }
      Await.until(() -> degraded.log().health().condition().isHealthy());
      assertThat(degraded.stateMachine().commands()).containsExactly("one", "two");
    }
  }

  @Test
  void anIdleLeaderStaysWhenAllDisksFillUpAtOnce() throws IOException {
    try (var servers = TestServers.startCluster(directory, "n1", "n2", "n3")) {
      var free = new AtomicLong(Long.MAX_VALUE);
      var probes = new AtomicLong();
      List<RestartableLog> all = servers.all();
      all.forEach(servers::stop);
      for (RestartableLog server : all) {
        servers.restart(
            server.with(
                new DiskSpaceGuard(
                    directory,
                    () -> {
                      probes.incrementAndGet();
                      return free.get();
                    })));
      }
      RestartableLog leader = servers.leader();
      long term = leader.log().status().term();
      awaitMore(probes, 9);

      free.set(0);

      Await.until(() ->
          all.stream().allMatch(it -> it.log().health().condition().cause() == Cause.FULL_DISK));
      awaitMore(probes, 12);
      assertThat(leader.log().leads()).isTrue();
      assertThat(leader.log().status().term()).isEqualTo(term);
    }
  }

  private static void awaitMore(AtomicLong count, int more) {
    long wanted = count.get() + more;
    Await.until(() -> count.get() >= wanted);
  }

  @Test
  void aServerStartsOnAFullDiskAndJoinsOnceThereIsSpace() throws IOException {
    try (var servers = TestServers.startCluster(directory, "n1", "n2", "n3")) {
      RestartableLog full = servers.follower();
      servers.leader().commit("one");
      TestServers.eventually(full.log()::readBarrier);
      servers.stop(full);
      var free = new AtomicLong();
      servers.restart(full.with(new DiskSpaceGuard(directory, free::get)));
      Await.until(() ->
          full.log().health().condition().cause() == Cause.FULL_DISK
              && full.log().leader().isPresent());
      free.set(Long.MAX_VALUE);
      TestServers.eventually(full.log()::readBarrier);
      assertThat(full.stateMachine().commands()).containsExactly("one");
    }
  }
}
