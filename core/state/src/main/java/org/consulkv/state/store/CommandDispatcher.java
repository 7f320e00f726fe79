package org.consulkv.state.store;

import org.consulkv.ports.Invariant;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Transaction;
import org.consulkv.state.acl.AclApply;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.activity.ActivityApply;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.autopilot.AutopilotApply;
import org.consulkv.state.autopilot.AutopilotCommand;
import org.consulkv.state.ca.CaApply;
import org.consulkv.state.ca.CaCommand;
import org.consulkv.state.cascade.AgentlessApply;
import org.consulkv.state.cascade.CatalogApply;
import org.consulkv.state.cascade.SessionApply;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.configentry.ConfigApply;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.connect.ServiceCaApply;
import org.consulkv.state.connect.ServiceCaCommand;
import org.consulkv.state.coordinate.CoordinateApply;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.health.KeyHealthApply;
import org.consulkv.state.health.KeyHealthCommand;
import org.consulkv.state.history.HistoryApply;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncApply;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.query.QueryApply;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.restore.RestoreApply;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.restore.UploadDecoder;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.TxnApply;
import org.consulkv.state.txn.TxnCommand;

/// Passes a command to the capability that applies it.
final class CommandDispatcher {
  private CommandDispatcher() {}

  static Outcome apply(Transaction txn, HistoryUsage usage, UploadDecoder upload, Command command) {
    return switch (command) {
      case KvCommand kv -> KvApply.apply(txn, kv);
      case ExtendedKvCommand kv -> KvApply.apply(txn, kv);
      case SyncCommand sync -> SyncApply.apply(txn, sync);
      case KeyHealthCommand health -> KeyHealthApply.apply(txn, health);
      case HistoryCommand history -> HistoryApply.apply(txn, usage, history);
      case ActivityCommand activity -> ActivityApply.apply(txn, activity);
      case SessionCommand session -> SessionApply.apply(txn, session);
      case CatalogCommand catalog -> CatalogApply.apply(txn, catalog);
      case AgentlessCommand agentless -> AgentlessApply.apply(txn, agentless);
      case CoordinateCommand coordinate -> CoordinateApply.apply(txn, coordinate);
      case QueryCommand query -> QueryApply.apply(txn, query);
      case TxnCommand several -> TxnApply.apply(txn, several);
      case RestoreCommand restore -> RestoreApply.apply(txn, upload, restore);
      case AutopilotCommand autopilot -> AutopilotApply.apply(txn, autopilot);
      case ConfigCommand config -> ConfigApply.apply(txn, config);
      case AclCommand acl -> AclApply.apply(txn, acl);
      case CaCommand ca -> CaApply.apply(txn, ca);
      case ServiceCaCommand ca -> ServiceCaApply.apply(txn, ca);
      case AuthorizedCommand authorized ->
          authorized.ownersHoldIn(txn)
              ? apply(txn, usage, upload, authorized.command())
              : new Outcome.OwnerChanged();
      case Command.Ignored ignored -> new Outcome.Ignored(ignored.kind());
      default -> throw new Invariant.Broken("no capability applies " + command.getClass());
    };
  }
}
