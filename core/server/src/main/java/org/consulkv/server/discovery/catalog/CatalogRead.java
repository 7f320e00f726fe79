package org.consulkv.server.discovery.catalog;

import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Permission;

/// A read that any caller may make, because its result is filtered.
public interface CatalogRead<T> extends Read<T> {
  @Override
  default Permission permission(Context context) {
    return Permission.NONE;
  }
}
