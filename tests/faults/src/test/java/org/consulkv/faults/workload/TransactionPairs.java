package org.consulkv.faults.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Kv.ReadResult;
import org.consulkv.faults.node.Client;

/// Two keys that one client sets together in a transaction. No read may see them differ. After a
/// transaction of unknown outcome, two other keys are used.
final class TransactionPairs implements Workload {
  private static final int KEYS = 2;

  private final String prefix;
  private final List<Pair> pairs = new ArrayList<>();

  TransactionPairs(String caller) {
    this.prefix = "pair/" + caller + "/";
    pairs.add(new Pair(prefix + "0/"));
  }

  @Override
  public void step(WorkloadClient caller) {
    Pair pair = pairs.getLast();
    if (caller.random().nextBoolean()) {
      pair.set(caller);
      if (!pair.possible.isKnown()) {
        pairs.add(new Pair(prefix + pairs.size() + "/"));
      }
    } else {
      caller
          .list(pair.prefix, ReadConsistency.DEFAULT)
          .done()
          .ifPresent(found -> pair.check(found, caller.observations()));
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    var kv = new Kv(client);
    for (Pair pair : pairs) {
      pair.check(kv.list(pair.prefix, ReadConsistency.DEFAULT).get(), observations);
    }
  }

  private static final class Pair {
    private final String prefix;
    private final PossibleValues possible = new PossibleValues();

    Pair(String prefix) {
      this.prefix = prefix;
    }

    void set(WorkloadClient caller) {
      String value = caller.longUniqueValue();
      possible.recordWrite(
          Optional.of(value),
          caller.setAll(Map.of(prefix + "left", value, prefix + "right", value)));
    }

    void check(ReadResult found, Observations observations) {
      List<Entry> entries = found.entries();
      boolean together =
          entries.isEmpty()
              || (entries.size() == KEYS
                  && entries.getFirst().modifyIndex() == entries.getLast().modifyIndex()
                  && entries.getFirst().value().equals(entries.getLast().value()));
      if (!together) {
        observations.violation("set together, but seen as %s", entries);
      }
      if (!possible.permits(found.value())) {
        observations.violation("%s should be one of %s and is %s", prefix, possible, entries);
      }
    }
  }
}
