package org.consulkv.server.keyvalue.kv;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;

/// The entry of one key, or all entries with a prefix.
public record KeySubject(Key key, boolean isPrefix) implements RowSubject<KvEntry> {
  @Override
  public void validate() {
    if (!isPrefix) {
      KvPermissions.requireName(key);
    }
  }

  @Override
  public Permission permission(Context context) {
    return isPrefix ? KvPermissions.list(context, key) : Permission.of(Access.READ, key);
  }

  @Override
  public Indexed<Boolean> head(Snapshot snapshot, WatchSet watches) {
    return isPrefix
        ? snapshot.indexed(
            KvQueries.watch(snapshot, watches, key),
            snapshot.least(KvTable.ID, key.encoded()).isPresent())
        : KvQueries.get(snapshot, watches, key).map(Optional::isPresent);
  }

  @Override
  public List<KvEntry> rows(Snapshot snapshot) {
    return isPrefix
        ? KvQueries.list(snapshot, WatchSet.NONE, key).value()
        : KvQueries.get(snapshot, WatchSet.NONE, key).value().stream().toList();
  }

  @Override
  public Bytes id(KvEntry entry) {
    return entry.key().encoded();
  }

  @Override
  public long revision(KvEntry entry) {
    return entry.modifyIndex();
  }

  @Override
  public int hash(KvEntry entry) {
    return Objects.hash(entry, entry.value(), entry.flags(), entry.lockIndex(), entry.holder());
  }

  @Override
  public Optional<Key> keys() {
    return Optional.of(key);
  }

  @Override
  public boolean mayReadAll(Authorizer caller) {
    return !isPrefix || caller.allowsUnder(Resource.KEY, Access.READ, key.encoded());
  }

  @Override
  public boolean mayRead(Authorizer caller, KvEntry entry) {
    return caller.allows(Resource.KEY, Access.READ, entry.key().encoded());
  }

  @Override
  public String resource() {
    return "key:" + key.encoded().toUtf8();
  }
}
