package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster(servers = 3, reset = false)
@Timeout(120)
@ProcessTier
class ClusterFailoverTest {
  @Test
  void aWatchAStreamAndALockLeaveAServerThatIsCutOff(TestCluster cluster)
      throws InterruptedException {
    int leader = cluster.servers().leader();
    int follower = (leader + 1) % 3;
    BlockingQueue<String> watched = new LinkedBlockingQueue<>();
    BlockingQueue<String> streamed = new LinkedBlockingQueue<>();
    try (var client =
        ConsulClient.of(List.of(cluster.address(follower), cluster.address(leader)))) {
      client.kv().watch("color", entry -> entry.ifPresent(color -> watched.add(color.text())));
      client.kv().stream(
          "color", changes -> changes.written().forEach(color -> streamed.add(color.text())));
      FencedLock lock = client.locks().acquire("lock");

      cluster.isolate(follower);
      cluster.client(leader).kv().put("color", "blue");
      cluster.client(leader).kv().put("color", "green");

      assertThat(watched.take()).isIn("blue", "green");
      assertThat(List.of(streamed.take(), streamed.take())).containsExactly("blue", "green");
      assertThat(lock.isHeld()).isTrue();
      assertThat(client.kv().transaction(KvOperation.checkHeld(lock)).succeeded()).isTrue();
    }
  }
}
