package org.consulkv.server.acl;

import org.consulkv.server.access.Permission;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.operation.Context;
import org.consulkv.server.operation.Read;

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
}
