package org.consulkv.server.catalog;

import org.consulkv.server.access.Permission;
import org.consulkv.server.operation.Context;
import org.consulkv.server.operation.Read;

/// A read that any caller may make, because its result is filtered.
public interface CatalogRead<T> extends Read<T> {
  @Override
  default Permission permission(Context context) {
    return Permission.NONE;
  }
}
