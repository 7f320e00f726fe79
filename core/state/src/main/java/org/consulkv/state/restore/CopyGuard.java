package org.consulkv.state.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.ports.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.WatchSet;
import org.consulkv.state.codec.CommandCodec;

/// Records which tables clients have changed since the state was copied from a cluster that it
/// follows, so that the next copy does not undo their changes unnoticed (ADR 0351). Its table is
/// empty in a cluster that has never followed another.
public final class CopyGuard {
  /// The only row.
  ///
  /// @param changed names of tables
  record Changes(List<String> changed, long index) {}

  private static final Index<Changes, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<Changes> TABLE =
      Table.of(27, RestoreCodec.CHANGES, Changes::index, SINGLETON);

  private CopyGuard() {}

  /// Records what the current command has changed. Called after every command that takes an index,
  /// unless it has replaced the state.
  ///
  /// @param command as it is in the log
  public static void record(Transaction txn, Bytes command) {
    Changes before = txn.lastIndex(TABLE) == 0 ? null : row(txn).orElse(null);
    if (before == null) {
      return;
    }
    List<String> changed = new ArrayList<>(before.changed());
    for (Table<?> table : Table.all()) {
      if (txn.lastIndex(table) == txn.index()
          && table != UploadTable.TABLE
          && !changed.contains(table.name())) {
        changed.add(table.name());
      }
    }
    if (changed.size() > before.changed().size() && !CommandCodec.isAutomatic(command)) {
      reset(txn, changed);
    }
  }

  /// The names of the changed tables that a copy replaces.
  ///
  /// @param kept the tables that it does not replace
  public static List<String> lostChanges(StateView view, List<String> kept) {
    return row(view).stream()
        .flatMap(row -> row.changed().stream())
        .filter(table -> !kept.contains(table))
        .toList();
  }

  /// The data in these tables as users know it, such as `keys`, without repetitions.
  public static List<String> contents(List<String> tables) {
    return tables.stream().map(CopyGuard::content).distinct().toList();
  }

  static String content(String table) {
    if (table.startsWith("kv") || table.startsWith("tombstones")) {
      return "keys";
    }
    return switch (table) {
      case "service-changes" -> "services";
      case "config-entries" -> "configuration entries";
      case "autopilot" -> "autopilot settings";
      case "ca-roots", "connect-ca" -> "certificate authorities";
      default -> table.replace("acl-", "ACL ").replace('-', ' ');
    };
  }

  static boolean hasCopy(StateView view) {
    return row(view).isPresent();
  }

  static void reset(Transaction txn, List<String> changed) {
    txn.put(TABLE, new Changes(List.copyOf(changed), txn.index()));
  }

  private static Optional<Changes> row(StateView view) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE);
  }
}
