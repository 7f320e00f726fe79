package org.consulkv.server.security.acl;

import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PortableRules;

/// Returns what the caller's own token allows, for an agent that checks permissions itself.
public record ResolveToken() implements Action<ResolveToken.Resolution> {
  public record Resolution(PortableRules permissions, String accessor) {}

  @Override
  public boolean isQuery() {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public CompletableFuture<Resolution> run(Context context) {
    Caller caller = context.caller();
    return CompletableFuture.completedFuture(
        new Resolution(PortableRules.of(caller.authorizer()), caller.accessor()));
  }
}
