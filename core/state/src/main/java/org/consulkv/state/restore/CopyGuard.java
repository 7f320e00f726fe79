package org.consulkv.state.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.kv.RolloutSecret;
import org.consulkv.state.radix.WatchSet;

/// Records which tables clients have changed since the state was copied from a cluster that it
/// follows, so that the next copy does not undo their changes unnoticed. Its table is empty in a
/// cluster that has never followed another.
///
/// Refusing writes instead would leave an interrupted migration with a cluster that cannot revoke a
/// token.
public final class CopyGuard {
  /// The only row.
  ///
  /// @param changed names of tables
  record Changes(List<String> changed, long index) {}

  private static final Index<Changes, Bytes> SINGLETON =
      Index.unique("only", _ -> Bytes.EMPTY, bytes -> bytes);

  public static final Table<Changes> TABLE =
      Table.of(27, RestoreCodec.CHANGES, Changes::index, SINGLETON);

  private static final List<Table<?>> NOT_COPIED =
      List.of(
          UploadTable.TABLE,
          Activity.TABLE,
          ActivityStatus.TABLE,
          RolloutSecret.TABLE,
          RevokedLock.TABLE);

  private CopyGuard() {}

  /// Records the tables that the current command has changed. Called after every command of a
  /// client that takes an index, unless it has replaced the state. Requires [#hasCopy].
  public static void record(Transaction txn) {
    Changes before = row(txn).orElseThrow();
    List<String> changed = new ArrayList<>(before.changed());
    for (Table<?> table : txn.schema().tables()) {
      if (txn.lastIndex(table) == txn.index()
          && !NOT_COPIED.contains(table)
          && !changed.contains(table.name())) {
        changed.add(table.name());
      }
    }
    if (changed.size() > before.changed().size()) {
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

  /// Whether the state was ever copied from another cluster.
  public static boolean hasCopy(StateView view) {
    return view.lastIndex(TABLE) != 0 && row(view).isPresent();
  }

  static void reset(Transaction txn, List<String> changed) {
    txn.put(TABLE, new Changes(List.copyOf(changed), txn.index()));
  }

  private static Optional<Changes> row(StateView view) {
    return view.first(SINGLETON, Bytes.EMPTY, WatchSet.NONE);
  }
}
