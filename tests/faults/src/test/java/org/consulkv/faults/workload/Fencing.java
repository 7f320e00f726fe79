package org.consulkv.faults.workload;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.faults.kv.Kv.FencedWrite;

/// Checks the writes under a lock. Every holder has a unique fencing number, and ordered by their
/// ModifyIndex the numbers never decrease: no former holder writes.
final class Fencing {
  private Fencing() {}

  /// A write.
  ///
  /// @param holder identifies one acquisition of the lock
  record Write(int holder, FencedWrite fenced) {}

  static void check(String lock, List<Write> writes, Observations observations) {
    Map<Long, Integer> holders = new HashMap<>();
    long highest = 0;
    List<Write> inOrder =
        writes.stream()
            .sorted(Comparator.comparingLong(write -> write.fenced().modifyIndex()))
            .toList();
    for (Write write : inOrder) {
      long number = write.fenced().lockIndex();
      Integer other = holders.putIfAbsent(number, write.holder());
      if (other != null && other != write.holder()) {
        observations.violation("%s was held as %d by %d and by %s", lock, number, other, write);
      }
      if (number < highest) {
        observations.violation("%s had been held as %d before %s", lock, highest, write);
      }
      highest = Math.max(highest, number);
    }
  }
}
