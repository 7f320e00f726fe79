package org.consulkv.server.discovery.catalog;

import java.util.function.Function;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.store.Store;

/// Several reads of one state that depend on each other, such as those for a DNS query with
/// aliases. The front end decides what to read, and sees only what its caller may read.
///
/// @param lookup a record, if equal blocking queries are to share their evaluation
public record CatalogLookup<T>(Function<CatalogReader, T> lookup) implements Read<T> {
  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public ResultFilter<T> filter() {
    return ResultFilter.whileReading(CatalogReader::readsAll);
  }

  @Override
  public Indexed<T> evaluate(ReadContext context) {
    var reader = new CatalogReader(context);
    T found = lookup.apply(reader);
    return new Indexed<>(reader.index(), found);
  }

  /// The index of the last change of anything that lookups and prepared queries read, with
  /// [Store#generation] as the value. Equal results mean that cached answers are still valid.
  public record LastChange() implements Read<Long> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<Long> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<Long> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      long index =
          Math.max(state.lastIndex(CatalogTables.NODES), state.lastIndex(CatalogTables.SERVICES));
      index = Math.max(index, state.lastIndex(CatalogTables.CHECKS));
      index = Math.max(index, state.lastIndex(QueryTable.TABLE));
      index = Math.max(index, state.lastIndex(ConfigTable.TABLE));
      // A prepared query may have a token of its own.
      index = Math.max(index, state.lastIndex(AclTables.TOKENS));
      index = Math.max(index, state.lastIndex(AclTables.POLICIES));
      index = Math.max(index, state.lastIndex(AclTables.ROLES));
      return new Indexed<>(index, context.store().generation());
    }
  }
}
