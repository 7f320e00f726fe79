package org.consulkv.faults.workload;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.node.Client;

/// Keys that one client sets and deletes. After a write of unknown outcome, a key is not used
/// again.
final class Deletions implements Workload {
  private static final int KEYS = 10;

  private final String prefix;
  private final Map<String, PossibleValues> keys = new TreeMap<>();
  private final int[] generations = new int[KEYS];

  Deletions(String caller) {
    this.prefix = "deleted/" + caller + "/";
  }

  @Override
  public void step(WorkloadClient caller) {
    int slot = caller.random().nextInt(KEYS);
    String key = prefix + slot + "-" + generations[slot];
    PossibleValues possible = keys.computeIfAbsent(key, _ -> new PossibleValues());
    if (caller.random().nextBoolean()) {
      String value = caller.uniqueValue();
      possible.recordWrite(Optional.of(value), caller.put(key, value));
    } else {
      possible.recordWrite(Optional.empty(), caller.delete(key));
    }
    if (!possible.isKnown()) {
      generations[slot]++;
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    var kv = new Kv(client);
    keys.forEach((key, possible) -> {
      Optional<String> value = kv.get(key, ReadConsistency.DEFAULT).get().value();
      if (!possible.permits(value)) {
        observations.violation("%s should be one of %s and is %s", key, possible, value);
      }
    });
  }
}
