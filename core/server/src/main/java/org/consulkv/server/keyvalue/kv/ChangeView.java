package org.consulkv.server.keyvalue.kv;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.ChangeLog;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvTable;
import org.jspecify.annotations.Nullable;

/// The part of the keys that a stream of changes shows.
///
/// @param restriction the caller's permissions; null if it may read the whole prefix
/// @param scope see [ChangeId#scope]
record ChangeView(Key prefix, @Nullable Authorizer restriction, Timeline timeline, String scope) {
  static ChangeView of(Key prefix, Authorizer caller, Timeline timeline) {
    boolean readsAll = caller.allowsUnder(Resource.KEY, Access.READ, prefix.encoded());
    long permissions = readsAll ? 0 : HexFormat.fromHexDigitsToLong(caller.keyRulesDigest());
    String scope = HexFormat.of().toHexDigits(timeline.id() ^ permissions);
    return new ChangeView(prefix, readsAll ? null : caller, timeline, scope);
  }

  boolean shows(Bytes key) {
    return restriction == null || restriction.allows(Resource.KEY, Access.READ, key);
  }

  /// The position after all changes up to the index.
  ChangeId idAt(long index) {
    return new ChangeId(index, ChangeId.WHOLE_GROUP, scope);
  }

  /// The changes from a position up to the snapshot; empty if the client needs a reset.
  Optional<List<KvChange>> changesAfter(ChangeId id, Snapshot snapshot, ChangeLog log) {
    snapshot.requireFree(KvTable.ID, prefix.encoded());
    boolean inScope = id.isPlainIndex() ? timeline.isOriginal() : id.scope().equals(scope);
    if (!inScope || id.index() > snapshot.index()) {
      return Optional.empty();
    }
    return KvChange.since(id.completeIndex(), snapshot, log, prefix, this::shows)
        .map(all ->
            id.position() == ChangeId.WHOLE_GROUP
                ? all
                : all.stream().filter(id::precedes).toList());
  }
}
