package org.consulkv.server.engine.capacity;

import java.util.List;
import org.consulkv.state.Command;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.jspecify.annotations.Nullable;

/// How a command affects the memory of the state, which decides when it is refused.
enum MemoryDemand {
  /// Frees memory or needs almost none; never refused.
  NONE,
  /// A [#RESULT] that sends an alert; also has an allowance that other writes cannot use up.
  FAILURE,
  /// Reports on existing checks; may exceed the capacity by the size of the reserve.
  RESULT,
  /// A step of a restore, whose state exists beside the present one only until it ends.
  RESTORE,
  /// Keeps the catalog and sessions up to date; may also use the reserve.
  UPKEEP,
  /// Stores data of clients; refused first.
  DATA;

  static MemoryDemand of(Command command) {
    return switch (command) {
      case KvCommand kv -> of(kv);
      case ExtendedKvCommand.Write write -> larger(of(write.write()), of(write.binding()));
      case ExtendedKvCommand.Bind bind -> of(bind.binding());
      case ExtendedKvCommand.Renew _,
          ExtendedKvCommand.CreateSecret _,
          ExtendedKvCommand.Report _ ->
          UPKEEP;
      case HistoryCommand.Rollback _ -> DATA;
      case TxnCommand txn ->
          txn.operations().stream().map(MemoryDemand::of).reduce(NONE, MemoryDemand::larger);
      case SyncCommand.Stage stage -> onlyDeletes(stage.edits()) ? UPKEEP : DATA;
      case SyncCommand.Commit commit -> onlyDeletes(commit.edits()) ? NONE : DATA;
      case RestoreCommand.Begin _ -> NONE;
      case RestoreCommand _ -> RESTORE;
      case ConfigCommand.Set _, ConfigCommand.CompareAndSet _, AclCommand.Create _ -> DATA;
      case CatalogCommand.Register _,
          AgentlessCommand.Register _,
          AgentlessCommand.Report _,
          CoordinateCommand.Update _,
          SessionCommand.Create _,
          QueryCommand.Put _,
          ActivityCommand.Dismiss _,
          AclCommand.Update _ ->
          UPKEEP;
      default -> NONE;
    };
  }

  private static MemoryDemand of(KvCommand command) {
    return switch (command) {
      case KvCommand.Set _, KvCommand.CompareAndSet _, KvCommand.Lock _ -> DATA;
      case KvCommand.Unlock _ -> UPKEEP;
      case KvCommand.Delete _,
          KvCommand.DeleteCas _,
          KvCommand.DeleteTree _,
          KvCommand.ReapTombstones _ ->
          NONE;
    };
  }

  private static MemoryDemand of(TxnOp operation) {
    return switch (operation) {
      case TxnOp.KvOp kv -> larger(of(kv.verb()), of(kv.binding()));
      case TxnOp.NodeOp node -> of(node.verb());
      case TxnOp.ServiceOp service -> of(service.verb());
      case TxnOp.CheckOp check -> of(check.verb());
      case TxnOp.UnknownVerb _ -> NONE;
    };
  }

  private static MemoryDemand of(@Nullable Binding binding) {
    return binding == null || binding.isEmpty() ? NONE : DATA;
  }

  private static MemoryDemand of(KvVerb verb) {
    return switch (verb) {
      case SET, CAS, LOCK -> DATA;
      case UNLOCK, RENEW -> UPKEEP;
      case GET,
          GET_OR_EMPTY,
          GET_TREE,
          CHECK_INDEX,
          CHECK_SESSION,
          CHECK_NOT_EXISTS,
          CHECK_LOCK,
          CHECK_UNLOCKED,
          BIND,
          DELETE,
          DELETE_TREE,
          DELETE_CAS ->
          NONE;
    };
  }

  private static MemoryDemand of(CatalogVerb verb) {
    return switch (verb) {
      case SET, CAS -> UPKEEP;
      case GET, DELETE, DELETE_CAS -> NONE;
    };
  }

  private static boolean onlyDeletes(List<SyncCommand.Edit> edits) {
    return edits.stream().allMatch(SyncCommand.Edit::deletes);
  }

  private static MemoryDemand larger(MemoryDemand one, MemoryDemand other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
