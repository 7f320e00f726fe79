package org.consulkv.server.keyvalue.kv;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.state.Indexed;
import org.consulkv.state.RowHasher;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The entry of one key, or all entries with a prefix.
///
/// With `onlyPassing`, the rows are the entries that `?passing` returns. Servers decide that, so
/// the view says nothing about checks, and a key that fails is a removed row.
public record KeySubject(Key key, boolean isPrefix, boolean onlyPassing)
    implements RowSubject<KvEntry> {
  /// Hashing so many bytes takes about as long as visiting a row.
  private static final int BYTES_PER_ROW = 4096;

  public KeySubject(Key key, boolean isPrefix) {
    this(key, isPrefix, false);
  }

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
  public Indexed<Boolean> head(ReadContext context) {
    Snapshot snapshot = context.snapshot();
    Indexed<Boolean> head =
        isPrefix
            ? snapshot.indexed(
                KvQueries.watch(snapshot, context.watches(), key),
                snapshot.least(KvTable.ID, key.encoded()).isPresent())
            : KvQueries.get(snapshot, context.watches(), key).map(Optional::isPresent);
    return onlyPassing ? watchHealth(context).indexed(head) : head;
  }

  /// Reads as much health as the watches and the index need. The index depends only on whether the
  /// caller may read any key, and any key with checks.
  private VisibleHealth watchHealth(ReadContext context) {
    VisibleHealth health = health(context);
    boolean hasBindings = context.snapshot().least(BindingTables.ID, key.encoded()).isPresent();
    for (Iterator<KvEntry> entries = entries(context).iterator(); entries.hasNext(); ) {
      Key one = entries.next().key();
      if (context.watches().collects() && hasBindings) {
        var _ = health.isAdmitted(one);
      } else if (health.hasChecks(one) || !hasBindings) {
        break;
      }
    }
    return health;
  }

  @Override
  public List<KvEntry> rows(ReadContext context) {
    VisibleHealth health = health(context);
    return entries(context).filter(it -> !onlyPassing || health.isAdmitted(it.key())).toList();
  }

  private VisibleHealth health(ReadContext context) {
    return isPrefix ? VisibleHealth.under(context, key) : VisibleHealth.ofOneKey(context);
  }

  /// The health of keys that the caller may not read must affect neither the index nor the verdict.
  private Stream<KvEntry> entries(ReadContext context) {
    if (!isPrefix) {
      return KvQueries.get(context.snapshot(), WatchSet.NONE, key).value().stream();
    }
    TreeScan<KvEntry> scan = context.snapshot().prefix(KvTable.ID, key.encoded(), WatchSet.NONE);
    Authorizer caller = onlyPassing ? context.authorizer() : Authorizer.UNRESTRICTED;
    return Stream.generate(() -> caller.nextReadable(scan)).takeWhile(Objects::nonNull);
  }

  @Override
  public boolean sharesIndex() {
    return onlyPassing;
  }

  @Override
  public int thresholdPercent(HealthThresholds thresholds) {
    return onlyPassing ? thresholds.keyPrefixes().hashCode() : 0;
  }

  /// [#rows] has reported it, if it has admitted a failing key.
  @Override
  public boolean isBelowThreshold(ReadContext context, List<KvEntry> all) {
    return context.isBelowThreshold();
  }

  @Override
  public Bytes id(KvEntry entry) {
    return entry.key().encoded();
  }

  @Override
  public long revision(KvEntry entry) {
    return entry.modifyIndex();
  }

  /// Streams of passing keys rely on the digest, so similar keys and values must not collide.
  @Override
  public int hash(KvEntry entry, Snapshot meter) {
    meter.visit(entry.value().length() / BYTES_PER_ROW);
    var value = new CRC32C();
    value.update(entry.value().shared());
    var name = new CRC32C();
    name.update(entry.keyBytes());
    int content =
        Objects.hash(entry, value.getValue(), entry.flags(), entry.lockIndex(), entry.holder());
    return (int) RowHasher.mix(RowHasher.mix(name.getValue(), entry.modifyIndex()), content);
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
