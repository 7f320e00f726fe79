package org.consulkv.mesh.configentry;

import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigCommand.Replicate;
import org.consulkv.state.configentry.ConfigQueries;

/// The changes that the replica of a [ConfigReplicator] lacks. If there are any, the index of the
/// result is above that of the state, so that a blocking query does not wait. Otherwise it is that
/// of the entries.
public record CompareEntries(ConfigDigest replica) implements Read<Replicate> {
  /// A filtered result would delete intentions from the replica. A token with `acl:write` can grant
  /// itself any permission.
  public static final Permission READ_ALL =
      Permission.of(Resource.SERVICE, Access.READ)
          .and(Permission.of(Resource.INTENTION, Access.READ))
          .or(Permission.ACL_WRITE)
          .deniedWith(
              Denial.PHRASE
                  + ": acl.tokens.replication needs acl:write, or read access to all"
                  + " services and intentions");

  @Override
  public Permission permission(Context context) {
    return READ_ALL;
  }

  @Override
  public ResultFilter<Replicate> filter() {
    return ResultFilter.none();
  }

  @Override
  public Indexed<Replicate> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    long index = ConfigQueries.all(state, context.watches()).index();
    Replicate changes = replica.changesTo(state);
    return new Indexed<>(changes.isEmpty() ? index : state.index() + 1, changes);
  }
}
