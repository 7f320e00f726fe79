package org.consulkv.mesh.chain;

import org.consulkv.mesh.ca.CaOperations;
import org.consulkv.mesh.chain.ChainCompiler.Compiled;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.ResultSubject.CachedRead;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.radix.WatchSet;

/// Compiles the discovery chain of a service. The certificate authority must exist.
public record ChainRead(ChainCompiler.Request request)
    implements CachedRead<Compiled>, ConfigRead<Compiled> {
  private static final ResultFilter<Compiled> READABLE =
      ResultFilter.of(
          (caller, compiled) -> {
            ResultFilter.requireServices(caller, compiled.configured());
            return compiled;
          },
          Resource.SERVICE);

  @Override
  public Permission permission(Context context) {
    return Permission.of(Resource.SERVICE, Access.READ, request.service());
  }

  @Override
  public ResultFilter<Compiled> filter() {
    return READABLE;
  }

  @Override
  public Indexed<Compiled> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    String domain = CaOperations.existing(state, WatchSet.NONE).value().trustDomain();
    return state.indexed(
        state.lastIndex(ConfigTable.TABLE),
        ChainCompiler.compile(state, context.watches(), request, domain));
  }
}
