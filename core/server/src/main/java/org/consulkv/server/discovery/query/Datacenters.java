package org.consulkv.server.discovery.query;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.view.ResultSubject;

/// Lists the datacenters that a server knows: its own, and then the others by distance.
public record Datacenters() implements Action<List<String>>, ResultSubject.Whole<List<String>> {
  @Override
  public boolean isQuery() {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public CompletableFuture<List<String>> run(Context context) {
    return context.capability(PreparedQueries.class).datacenters();
  }
}
