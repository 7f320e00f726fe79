package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.consulkv.net.Ascii;
import org.consulkv.ports.ServerCondition;

/// Files that may have had acknowledged entries are damaged or missing. A server of a cluster
/// fetches the state from the leader; for a sole voter, an operator has to decide.
public final class DamagedLogException extends IOException {
  private static final String WHAT_TO_DO =
      " Acknowledged writes may be lost, so this node does not start. Restore the data directory,"
          + " or this file, from a backup; or move the data directory away and start with an empty"
          + " one, to be restored from the other servers or by `consul snapshot restore`.";

  private final ServerCondition.Cause kind;
  private final String damage;

  private DamagedLogException(String damage) {
    this(ServerCondition.Cause.DAMAGED_FILES, damage);
  }

  private DamagedLogException(ServerCondition.Cause kind, String damage) {
    super(damage + "." + WHAT_TO_DO);
    this.kind = kind;
    this.damage = damage;
  }

  /// Describes the damage, without the advice for a server that does not start.
  public ServerCondition condition() {
    return new ServerCondition(kind, Ascii.lower(damage.substring(0, 1)) + damage.substring(1));
  }

  /// The files need a correction that the disk does not accept.
  public static DamagedLogException unloaded(String error) {
    return new DamagedLogException("The log cannot be opened: " + error);
  }

  public static DamagedLogException diverged(String detail) {
    return new DamagedLogException(ServerCondition.Cause.DIVERGED_STATE, detail);
  }

  /// @param entry index of the first unreadable entry, counted from 0 as in Ratis; the message
  ///   counts from 1 like the API
  static DamagedLogException damaged(Path file, String damage, long entry) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The log file %s is corrupt: %s; entry %d and later ones cannot be read",
            file,
            damage,
            entry + 1));
  }

  /// @param first index of the first missing entry, counted from 0
  /// @param last index of the last one
  static DamagedLogException missing(Path file, long first, long last) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The log lacks the entries %d to %d before %s",
            first + 1,
            last + 1,
            file));
  }

  static DamagedLogException missingLog(Path snapshot) {
    return new DamagedLogException(
        String.format(Locale.ROOT, "The log after the snapshot %s is missing", snapshot));
  }

  static DamagedLogException vote(Path file) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The file %s is missing or corrupt: this server does not know how it voted",
            file));
  }

  static DamagedLogException members(Path file) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The file %s is corrupt: this server does not know the members of the cluster",
            file));
  }

  public static DamagedLogException snapshot(Path file, String damage) {
    return new DamagedLogException(
        String.format(
            Locale.ROOT,
            "The snapshot %s cannot be used: %s. The log no longer has its entries",
            file,
            damage));
  }
}
