package org.consulkv.client.recipes;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Locks;
import org.consulkv.client.Subscription;

/// Spreads the shards from 0 to `count - 1` over the living workers.
public record Shards(ConsulClient consul, String folder, int count) {
  /// Serves shards until the thread is interrupted, or something fails.
  public void work(IntFunction<Locks.LeaderListener> listeners) throws InterruptedException {
    Map<Integer, Subscription> elections = new HashMap<>();
    try (var keys = consul.kv().ephemeral(Duration.ofSeconds(10));
        var member = new Member(consul.kv(), keys, folder + "workers/")) {
      while (true) {
        member.awaitChange();
        for (int shard = 0; shard < count; shard++) {
          String lock = folder + "locks/" + shard;
          if (member.isResponsibleFor(lock)) {
            elections.computeIfAbsent(shard, it -> consul.locks().elect(lock, listeners.apply(it)));
          } else if (elections.containsKey(shard)) {
            elections.get(shard).close();
            elections.remove(shard);
          }
        }
      }
    } finally {
      elections.values().forEach(Subscription::close);
    }
  }
}
