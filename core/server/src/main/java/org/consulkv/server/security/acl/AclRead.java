package org.consulkv.server.security.acl;

import java.util.Optional;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;

/// A read of tokens, policies, roles, auth methods or binding rules.
public interface AclRead<T> extends Read<T> {
  @Override
  default Permission permission(Context context) {
    return Permission.ACL_READ;
  }

  @Override
  default ResultFilter<T> filter() {
    return ResultFilter.none();
  }

  /// A read of global tokens, which a secondary datacenter may not have.
  interface OfTokens<T> extends AclRead<T> {
    @Override
    default boolean belongsToPrimary(Context context) {
      return AclResolver.usesPrimary(context.aclSettings(), context.snapshot());
    }
  }

  /// A read of policies or roles.
  interface OfGrants<T> extends AclRead<T> {
    @Override
    default Optional<Replication.Data> replicatedData(Context context) {
      return Optional.of(Replication.Data.ACL);
    }
  }
}
