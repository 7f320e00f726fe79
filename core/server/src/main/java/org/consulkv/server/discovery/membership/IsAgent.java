package org.consulkv.server.discovery.membership;

import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;

/// Whether the catalog has an agent of this name, for an operator who wants to remove it.
public record IsAgent(String node) implements Read<Boolean> {
  /// Requests with priority may need it to find their node.
  @Override
  public boolean hasPriority(Context context) {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return Permission.OPERATOR_WRITE;
  }

  @Override
  public ResultFilter<Boolean> filter() {
    return ResultFilter.none();
  }

  /// Watches nothing, so it cannot be a blocking query.
  @Override
  public Indexed<Boolean> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    return new Indexed<>(
        state.index(),
        MemberRegistration.row(state, node)
            .filter(row -> CatalogQueries.isAgent(state, row))
            .isPresent());
  }
}
