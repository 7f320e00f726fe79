package org.consulkv.state.store;

import java.util.List;
import org.consulkv.state.Command;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.autopilot.AutopilotCommand;
import org.consulkv.state.ca.CaCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.connect.ServiceCaCommand;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.history.Gap;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryTables;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.FenceTable;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.kv.SyncApply;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.jspecify.annotations.Nullable;

/// The keys that a rollback or a sync may change. While such a command is applied in the
/// background, the commands that do not depend on these keys continue (ADR 0686).
public record KeyScope(Key prefix) {
  private static final List<Table<?>> BY_KEY =
      List.of(
          KvTable.TABLE,
          KvTable.TOMBSTONES,
          ExpiryTables.DEADLINES,
          FenceTable.TABLE,
          RevokedLock.TABLE,
          BindingTables.BINDINGS,
          BindingTables.STATUSES,
          BindingTables.OUTPUTS);

  /// Each recorded change can evict any other row.
  private static final List<Table<?>> LOGS =
      List.of(HistoryTables.CHANGES, Gap.TABLE, Activity.TABLE, ActivityStatus.TABLE);

  /// Returns null unless the command is of a kind that can be applied in the background.
  public static @Nullable KeyScope of(Command command) {
    return switch (content(command)) {
      case HistoryCommand.Rollback rollback when rollback.recurse() -> new KeyScope(rollback.key());
      case SyncCommand.Commit commit when commit.parts() > 0 -> new KeyScope(commit.prefix());
      default -> null;
    };
  }

  /// The command without its stamp and its authorization.
  static Command content(Command command) {
    return switch (command) {
      case Command.Stamped stamped -> content(stamped.command());
      case AuthorizedCommand authorized -> content(authorized.command());
      default -> command;
    };
  }

  /// Whether the command of this scope may change more keys than the limit, and none outside it.
  boolean isLarge(Command command, StateView state, int limit) {
    return switch (content(command)) {
      case HistoryCommand.Rollback rollback ->
          HistoryQueries.hasMoreChanges(state, prefix, rollback.point(), limit);
      case SyncCommand.Commit commit -> {
        List<SyncCommand.Edit> edits = SyncApply.editsOf(state, commit);
        yield edits.size() > limit && edits.stream().allMatch(edit -> contains(edit.key()));
      }
      default -> false;
    };
  }

  Reservation reserve(Snapshot before) {
    return new Reservation(before, prefix.encoded(), BY_KEY, LOGS);
  }

  /// Whether the outcome of a command, or its effect on rows that are not reserved, may depend on
  /// the reserved rows. True for every kind of command that is not listed here.
  ///
  /// The end of a session and the result of a check may change keys in the scope, but nothing else
  /// depends on whether they do.
  public boolean affects(Command command) {
    return switch (content(command)) {
      case KvCommand.ValueWrite write -> contains(write.key());
      case KvCommand.Delete delete -> contains(delete.key());
      case KvCommand.DeleteCas delete -> contains(delete.key());
      case KvCommand.DeleteTree tree -> overlaps(tree.prefix());
      case ExtendedKvCommand.Write write -> contains(write.write().key());
      case ExtendedKvCommand.Bind bind -> contains(bind.key());
      case ExtendedKvCommand.Renew renew -> contains(renew.key());
      case TxnCommand txn -> txn.has(this::affects);
      case ExtendedKvCommand.Report _,
          ExtendedKvCommand.CreateSecret _,
          ActivityCommand _,
          SessionCommand _,
          CatalogCommand _,
          AgentlessCommand _,
          CoordinateCommand _,
          QueryCommand _,
          AutopilotCommand _,
          ConfigCommand _,
          AclCommand _,
          CaCommand _,
          ServiceCaCommand _ ->
          false;
      default -> true;
    };
  }

  private boolean affects(TxnOp operation) {
    if (!(operation instanceof TxnOp.KvOp op)) {
      return false;
    }
    return op.verb().isOfTree() ? overlaps(op.key()) : contains(op.key());
  }

  private boolean contains(Key key) {
    return key.encoded().startsWith(prefix.encoded());
  }

  private boolean overlaps(Key start) {
    return contains(start) || prefix.encoded().startsWith(start.encoded());
  }
}
