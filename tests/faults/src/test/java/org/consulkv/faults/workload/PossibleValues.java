package org.consulkv.faults.workload;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.consulkv.faults.kv.Outcome;

/// The possible values of a key that a single client writes. A write of unknown outcome leaves two,
/// and may take effect after a later write, so the key must not be written again.
final class PossibleValues {
  private Set<Optional<String>> values = Set.of(Optional.empty());

  /// @param value empty if the key was deleted
  void recordWrite(Optional<String> value, Outcome<?> outcome) {
    if (!isKnown()) {
      throw new IllegalStateException("written after an unknown outcome");
    }
    switch (outcome) {
      case Outcome.Done<?> _ -> values = Set.of(value);
      case Outcome.Never<?> _ -> {}
      case Outcome.Unknown<?> _ -> {
        values = new HashSet<>(values);
        values.add(value);
      }
    }
  }

  /// Whether there is only one possible value.
  boolean isKnown() {
    return values.size() == 1;
  }

  boolean permits(Optional<String> value) {
    return values.contains(value);
  }

  @Override
  public String toString() {
    return values.toString();
  }
}
