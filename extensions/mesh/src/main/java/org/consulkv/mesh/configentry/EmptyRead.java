package org.consulkv.mesh.configentry;

import java.util.List;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;

/// Reads the objects of a feature that consul-kv excludes. There are never any, so a blocking query
/// waits until it times out, or until its caller loses the permission.
public sealed interface EmptyRead extends Read<List<String>> {
  @Override
  default Indexed<List<String>> evaluate(ReadContext context) {
    return new Indexed<>(1, List.of());
  }

  @Override
  default ResultFilter<List<String>> filter() {
    return ResultFilter.none();
  }

  /// For every caller with a valid token.
  record Open() implements EmptyRead {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }
  }

  /// The peers of this cluster.
  record Peerings() implements EmptyRead {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.PEERING, Access.READ);
    }
  }

  /// The authorities of the peers that may call a service.
  record TrustBundles(String service) implements EmptyRead {
    @Override
    public Permission permission(Context context) {
      return service.isEmpty()
          ? Permission.any(Resource.SERVICE, Access.WRITE)
          : Permission.of(Resource.SERVICE, Access.WRITE, service);
    }
  }
}
