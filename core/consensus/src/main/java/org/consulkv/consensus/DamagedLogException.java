package org.consulkv.consensus;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/// Log entries that may have been acknowledged are damaged or missing. Starting would lose them, so
/// an operator has to decide.
public final class DamagedLogException extends IOException {
  private static final String WHAT_TO_DO =
      " Acknowledged writes may be lost, so this node does not start. Restore the data directory,"
          + " or this file, from a backup; or move the data directory away and start with an empty"
          + " one, to be filled by the other servers or by `consul snapshot restore`.";

  private DamagedLogException(String message) {
    super(message);
  }

  /// @param entry index of the first unreadable entry, counted from 0 as in Ratis; the message
  ///   counts from 1 like the API
  static DamagedLogException damaged(Path file, String damage, long entry) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The log file %s is damaged: %s; entry %d and later ones cannot be read.%s",
            file,
            damage,
            entry + 1,
            WHAT_TO_DO));
  }

  /// @param first index of the first missing entry, counted from 0
  /// @param last index of the last one
  static DamagedLogException missing(Path file, long first, long last) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The log lacks the entries %d to %d before %s.%s",
            first + 1,
            last + 1,
            file,
            WHAT_TO_DO));
  }

  static DamagedLogException missingLog(Path snapshot) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT, "The log after the snapshot %s is missing.%s", snapshot, WHAT_TO_DO));
  }

  static DamagedLogException vote(Path file) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The file %s is missing or damaged: this server does not know how it voted.%s",
            file,
            WHAT_TO_DO));
  }

  static DamagedLogException members(Path file) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The file %s is damaged: this server does not know the members of the cluster.%s",
            file,
            WHAT_TO_DO));
  }

  static DamagedLogException snapshot(Path file, String damage) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The snapshot %s cannot be used: %s. The log no longer has its entries.%s",
            file,
            damage,
            WHAT_TO_DO));
  }
}
