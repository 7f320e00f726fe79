package org.consulkv.faults.workload;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Keys with a TTL that one client writes, renews and reads. None may be missing before its TTL has
/// passed since the last acknowledged write or renewal was sent, and all must expire in the end.
final class ExpiringKeys implements AdditionWorkload {
  private static final Duration TTL = Duration.ofSeconds(1);
  private static final int KEYS = 4;

  private final String prefix;
  private final long shortestNanos;

  /// For each key that was not yet seen missing, the earliest time at which it may expire.
  private final Map<String, Long> earliestNanos = new HashMap<>();

  private final int[] generations = new int[KEYS];

  ExpiringKeys(String caller, int clockPercent) {
    shortestNanos = TTL.toNanos() * 100 / clockPercent;
    prefix = "expiring/" + caller + "/";
  }

  @Override
  public void step(WorkloadClient caller) {
    int slot = caller.random().nextInt(KEYS);
    String key = prefix + slot + "-" + generations[slot];
    var kv = new Kv(caller.client());
    long deadlineNanos = System.nanoTime() + shortestNanos;
    Long earliest = earliestNanos.get(key);
    if (earliest == null) {
      if (caller.record(kv.put(key, caller.uniqueValue(), TTL)).done().isPresent()) {
        earliestNanos.put(key, deadlineNanos);
      } else {
        generations[slot]++;
      }
      return;
    }
    boolean renews = slot == 0; // the other keys expire
    Optional<Boolean> exists =
        renews
            ? caller.record(kv.renew(key)).done()
            : caller.get(key, ReadConsistency.DEFAULT).done().map(read -> read.entry().isPresent());
    if (exists.equals(Optional.of(false))) {
      long earlyNanos = earliest - System.nanoTime();
      if (earlyNanos > 0) {
        caller.observations().violation("%s expired %s early", key, Duration.ofNanos(earlyNanos));
      }
      earliestNanos.remove(key);
      generations[slot]++;
    } else if (renews && exists.isPresent()) {
      earliestNanos.put(key, deadlineNanos);
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    var kv = new Kv(client);
    Await.until(
        TimeLimits.HANG,
        () ->
            kv.list(prefix, ReadConsistency.DEFAULT)
                .done()
                .filter(read -> read.entries().isEmpty())
                .isPresent(),
        () -> "all keys under " + prefix + " have expired");
  }
}
