package org.consulkv.server.cluster.upgrade;

import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;

/// The [StateVersion] of the datacenter, which is also the cheapest read of the state. It needs no
/// permission, because it reveals no data. The version never decreases.
public record CurrentVersion() implements Read<Integer> {

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public ResultFilter<Integer> filter() {
    return ResultFilter.none();
  }

  /// Watches nothing, so it cannot be a blocking query: raising the version takes no index.
  @Override
  public Indexed<Integer> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    return new Indexed<>(state.index(), state.version());
  }
}
