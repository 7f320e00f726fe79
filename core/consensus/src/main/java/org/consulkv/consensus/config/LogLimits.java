package org.consulkv.consensus.config;

import org.consulkv.limits.memory.HeapShare;

/// Limits of the command queue and of log entries.
///
/// @param commandBytes the longest command that this server proposes; an entry may be as long if it
///   has one command. Longer entries are still read and received
/// @param entryCommands commands that may share an entry
/// @param entryBytes an entry takes no further command beyond this size
/// @param entriesInFlight entries that are appended and not applied yet
/// @param queuedCommands commands that may wait for an entry; further ones are refused
/// @param queuedBytes bytes of commands that may wait for an entry; further commands are refused,
///   unless the queue is empty
public record LogLimits(
    int commandBytes,
    int entryCommands,
    int entryBytes,
    int entriesInFlight,
    int queuedCommands,
    long queuedBytes) {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /// Has room for a value four times as long as the default of `limits.kv_max_value_size`. As a
  /// constant, a client agent can use it without loading this module.
  public static final int DEFAULT_COMMAND_BYTES = 2 * MIB;

  /// Few entries in flight with many commands each share the cost of an entry among all commands.
  public static final LogLimits DEFAULT =
      new LogLimits(
          DEFAULT_COMMAND_BYTES,
          512,
          512 * KIB,
          2,
          16_384,
          Math.max(8 * MIB, HeapShare.LOG_QUEUE.bytes()));

  public LogLimits {
    requirePositive("commandBytes", commandBytes);
    requirePositive("entryCommands", entryCommands);
    requirePositive("entryBytes", entryBytes);
    requirePositive("entriesInFlight", entriesInFlight);
    requirePositive("queuedCommands", queuedCommands);
    requirePositive("queuedBytes", queuedBytes);
  }

  /// Accepts longer commands; Ratis allocates a buffer for one entry of this size.
  public LogLimits withCommandBytes(int changed) {
    return new LogLimits(
        changed, entryCommands, entryBytes, entriesInFlight, queuedCommands, queuedBytes);
  }

  private static void requirePositive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + " must be positive, not " + value);
    }
  }
}
