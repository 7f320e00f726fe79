package org.consulkv.faults;

import java.util.List;
import java.util.stream.IntStream;

/// One of several parts of a test's cases, which can run separately.
///
/// @param number from 1 to `count`
public record Shard(int number, int count) {
  public Shard {
    if (number < 1 || number > count) {
      throw new IllegalArgumentException("there is no shard " + number + " of " + count);
    }
  }

  /// Returns the shard that `-Dfaults.shard=2/4` selects, or else one with all cases.
  public static Shard ofThisRun() {
    String[] parts = System.getProperty("faults.shard", "1/1").split("/", 2);
    return new Shard(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
  }

  /// Deals the cases out in turn, because neighbours tend to take similar times.
  public <T> List<T> of(List<T> cases) {
    return IntStream.range(0, cases.size())
        .filter(index -> index % count == number - 1)
        .mapToObj(cases::get)
        .toList();
  }
}
