package org.consulkv.server.discovery.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.server.keyvalue.keycheck.KeyChecks;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class HeartbeatTimersTest {
  private final TestServer node = new TestServer();
  private final HeartbeatTimers timers =
      new HeartbeatTimers(
          node.server.writes(),
          node.store::snapshot,
          node.time,
          ExpiryGuard.NONE,
          ServerObserver.NONE);

  private void bind(String key, int ttlSeconds) {
    long before = node.store.snapshot().index();
    var own =
        new Binding.OwnCheck(
            "n", "ttl", "", Bytes.EMPTY, Duration.ofSeconds(ttlSeconds), "critical");
    node.put(key, "");
    node.run(new KvWrites.Bind(Key.of(key), new Binding(List.of(), own, Duration.ZERO))).join();
    KeyChecks.SOURCE.ttlChecks(node.store.snapshot(), before, WatchSet.NONE).forEach(timers::track);
  }

  @Test
  void keepsFewDeadlinesOfReplacedChecks() {
    for (int i = 0; i < 20; i++) {
      bind("steady/" + i, 3600);
    }
    for (int i = 0; i < 500; i++) {
      bind("replaced", 3600 + i);
    }

    assertThat(timers.size()).isBetween(21, 60);
  }
}
