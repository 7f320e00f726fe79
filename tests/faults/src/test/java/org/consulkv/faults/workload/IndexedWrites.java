package org.consulkv.faults.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Endpoint;

/// Writes numbered keys one at a time, so that their order in the log is known.
///
/// Threading: confined to its creator.
public final class IndexedWrites {
  private static final String PREFIX = "numbered/";

  private final Kv kv;
  private final String padding;
  private int written;

  /// @param valueBytes minimum length of a value
  public IndexedWrites(Endpoint target, int valueBytes) {
    this.kv = new Kv(target.client());
    this.padding = "v".repeat(valueBytes);
  }

  /// Writes further keys, each after the previous one was acknowledged.
  public void write(int count) {
    for (int i = 0; i < count; i++) {
      assertThat(writeOne()).isEqualTo(new Outcome.Done<>(true));
    }
  }

  /// Writes the next key; its number is used again if it was not acknowledged.
  public Outcome<Boolean> writeOne() {
    Outcome<Boolean> outcome = kv.put(PREFIX + "%06d".formatted(written + 1), value(written + 1));
    written += outcome.done().isPresent() ? 1 : 0;
    return outcome;
  }

  /// Continues after this key, because the node has lost the later ones.
  public void continueAfter(int number) {
    written = number;
  }

  /// Number of acknowledged keys.
  public int written() {
    return written;
  }

  /// Number of keys that the node has.
  ///
  /// @throws AssertionError if they are not the first ones, in order and unchanged
  public int stored() {
    List<Entry> entries = kv.list(PREFIX, ReadConsistency.DEFAULT).get().entries();
    for (int i = 0; i < entries.size(); i++) {
      assertThat(entries.get(i).key()).isEqualTo(PREFIX + "%06d".formatted(i + 1));
      assertThat(entries.get(i).value()).isEqualTo(value(i + 1));
    }
    assertThat(entries).isSortedAccordingTo(Comparator.comparingLong(Entry::modifyIndex));
    return entries.size();
  }

  private String value(int number) {
    return number + padding;
  }
}
