package org.consulkv.testkit.linearizability;

import java.util.ArrayList;
import java.util.List;

/// Decides linearizability by trying every order and every subset of the unknown operations. Simple
/// enough to be correct, and fast enough only for a few operations.
final class BruteForceCheck {
  private BruteForceCheck() {}

  static boolean explains(List<Operation> history) {
    return explains(new ArrayList<>(history), Operation.ABSENT);
  }

  private static boolean explains(List<Operation> left, int value) {
    if (left.stream().noneMatch(Operation::known)) {
      return true; // the remaining operations did not take effect
    }
    for (int i = 0; i < left.size(); i++) {
      Operation next = left.remove(i);
      boolean mayBeNext = left.stream().allMatch(other -> other.endNanos() >= next.startNanos());
      if (mayBeNext && next.action().fits(value) && explains(left, next.action().after(value))) {
        return true;
      }
      left.add(i, next);
    }
    return false;
  }
}
