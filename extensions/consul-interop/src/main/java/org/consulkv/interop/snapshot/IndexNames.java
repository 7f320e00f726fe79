package org.consulkv.interop.snapshot;

import java.util.List;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.session.SessionTable;

/// The names in the index table of Consul.
final class IndexNames {
  static final String BOOTSTRAP = "acl-token-bootstrap";

  /// The tables whose index has the same name as the table.
  static final List<Table<?>> TABLES =
      List.of(
          KvTable.TABLE,
          KvTable.TOMBSTONES,
          SessionTable.TABLE,
          CatalogTables.NODES,
          CatalogTables.SERVICES,
          CatalogTables.CHECKS,
          CoordinateTable.TABLE,
          QueryTable.TABLE,
          ConfigTable.TABLE,
          AclTables.TOKENS,
          AclTables.POLICIES,
          AclTables.ROLES,
          AclTables.AUTH_METHODS,
          AclTables.BINDING_RULES);

  private IndexNames() {}

  /// @param name empty for the index at which any service last lost its last instance
  static String service(String name) {
    return name.isEmpty() ? "service_last_extinction" : "service." + name;
  }
}
