package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.server.TestServer;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

class KvDeletionTest {
  private final TestServer node = new TestServer();

  @Test
  void removesTombstonesAfterTheirTtl() {
    node.put("a", "1");
    node.delete("a");
    node.time.advance(Duration.ofMinutes(15));
    assertThat(KvQueries.oldestTombstone(node.store.snapshot())).isPresent();
    node.time.advance(Duration.ofSeconds(30));
    assertThat(KvQueries.oldestTombstone(node.store.snapshot())).isEmpty();
  }

  @Test
  void removesTombstonesAlthoughNoLeaderLastsForTheirTtl() {
    node.put("a", "1");
    node.delete("a");
    for (int term = 0; term < 8; term++) {
      node.log.lead(false);
      node.time.advance(Duration.ofMinutes(1));
      assertThat(KvQueries.oldestTombstone(node.store.snapshot())).isPresent();
      node.log.lead(true);
      node.time.advance(Duration.ofMinutes(1));
    }
    assertThat(KvQueries.oldestTombstone(node.store.snapshot())).isEmpty();
  }

  @Test
  @IntegrationTier
  void writesNothingToTheLogWithoutTombstones() {
    node.put("a", "1");
    long index = node.store.snapshot().index();
    node.time.advance(Duration.ofDays(2));
    assertThat(node.store.snapshot().index()).isEqualTo(index);
  }
}
