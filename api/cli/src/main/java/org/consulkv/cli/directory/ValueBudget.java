package org.consulkv.cli.directory;

import org.consulkv.cli.command.CommandError;

/// Limits the files, or the keys, that a sync holds in memory to a third of the heap.
///
/// Threading: confined to one thread.
public final class ValueBudget {
  /// An estimate for the objects and map entries of one name.
  private static final int ENTRY_BYTES = 400;

  private final long limitBytes = Runtime.getRuntime().maxMemory() / 3;
  private long usedBytes;

  /// @param origin the file or prefix, for the error
  /// @throws CommandError if the limit is exceeded
  public void charge(String origin, String name, long valueBytes) {
    usedBytes += ENTRY_BYTES + name.length() + valueBytes;
    if (usedBytes > limitBytes) {
      throw new CommandError(
          "Error! "
              + origin
              + ": the data needs more than "
              + (limitBytes >> 20)
              + " MiB of memory. Sync less at a time, or raise -Xmx in CONSUL_JAVA_OPTS.");
    }
  }
}
