package org.consulkv.directory;

import org.consulkv.base.process.CommandMemory;
import org.consulkv.process.CommandError;

/// Limits the files, or the keys, that a sync holds in memory to a third of the heap.
///
/// Threading: confined to one thread.
public final class ValueBudget {
  /// An estimate for the objects and map entries of one name.
  private static final int ENTRY_BYTES = 400;

  private long chargedBytes;

  /// @param origin the file or prefix, for the error
  /// @throws CommandError if the limit is exceeded
  public void charge(String origin, String name, long valueBytes) {
    chargedBytes += ENTRY_BYTES + name.length() + valueBytes;
    if (chargedBytes > CommandMemory.DATA_BYTES) {
      throw new CommandError("Error! " + origin + ": " + refusal());
    }
  }

  /// The number of empty values that fit.
  public static long maxEntries() {
    return CommandMemory.DATA_BYTES / ENTRY_BYTES;
  }

  /// The limit, and the next step.
  public static String refusal() {
    return "the data needs more than "
        + (CommandMemory.DATA_BYTES >> 20)
        + " MiB of memory. Sync less at a time, or raise -Xmx in CONSUL_JAVA_OPTS.";
  }
}
