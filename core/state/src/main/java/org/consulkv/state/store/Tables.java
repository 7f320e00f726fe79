package org.consulkv.state.store;

import java.util.List;
import org.consulkv.state.Schema;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.ca.CaTable;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.history.Gap;
import org.consulkv.state.history.HistoryTables;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.FenceOffset;
import org.consulkv.state.kv.FenceTable;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.ReapedFolders;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.kv.RolloutSecret;
import org.consulkv.state.kv.SyncTable;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.UploadTable;
import org.consulkv.state.session.SessionTable;

/// Lists the tables of all capabilities.
public final class Tables {
  public static final Schema SCHEMA =
      new Schema(
          List.of(
              KvTable.TABLE,
              KvTable.TOMBSTONES,
              KvTable.REAPED,
              SessionTable.TABLE,
              UploadTable.TABLE,
              CatalogTables.NODES,
              CatalogTables.SERVICES,
              CatalogTables.CHECKS,
              CatalogTables.SERVICE_CHANGES,
              CoordinateTable.TABLE,
              QueryTable.TABLE,
              AutopilotTable.TABLE,
              ConfigTable.TABLE,
              AclTables.TOKENS,
              AclTables.POLICIES,
              AclTables.ROLES,
              AclTables.AUTH_METHODS,
              AclTables.BINDING_RULES,
              AclTables.BOOTSTRAP,
              CaTable.TABLE,
              ServiceCaTable.TABLE,
              ExpiryTables.DEADLINES,
              ExpiryTables.CLOCK,
              FenceTable.TABLE,
              HistoryTables.CHANGES,
              HistoryTables.STATUS,
              Gap.TABLE,
              CopyGuard.TABLE,
              CheckHistory.TABLE,
              BindingTables.BINDINGS,
              BindingTables.STATUSES,
              BindingTables.OUTPUTS,
              SyncTable.TABLE,
              ReapedFolders.TABLE,
              AclTables.TOKEN_LIMITS,
              AgentlessNode.TABLE,
              AgentlessCheck.TABLE,
              CheckDependent.TABLE,
              Activity.TABLE,
              ActivityStatus.TABLE,
              Claim.TABLE,
              Dismissal.TABLE,
              FenceOffset.TABLE,
              RolloutSecret.TABLE,
              RevokedLock.TABLE));

  private Tables() {}
}
