package org.consulkv.server.keyvalue.kv;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.view.ChangeRead;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.state.RowHasher;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;

/// Reads how the passing keys below a prefix differ from those that a stream has.
///
/// The index of their view also rises with unrelated checks, so the position of such a stream names
/// the keys themselves: its scope is the digest of the view, masked with the timeline and the
/// permissions, and its lowest bit is the verdict of the health threshold. Any agent continues from
/// it whose view has or recently had that digest. A forged one only selects a predecessor of the
/// caller's own view.
///
/// @param scope the [ChangeId#scope] of the stream's position
public record PassingChanges(Key prefix, String scope) implements ChangeRead<KvEntry> {
  /// The [#blockingIndex] while there is no difference.
  public static final long UNCHANGED = 1;

  @Override
  public KeySubject rows() {
    return new KeySubject(prefix, true, true);
  }

  /// No prefix is too large for a stream of its keys.
  @Override
  public int maxRows() {
    return Integer.MAX_VALUE;
  }

  @Override
  public long blockingIndex(View<KvEntry> view) {
    return scope.equals(scopeOf(view)) ? UNCHANGED : Long.MAX_VALUE;
  }

  @Override
  public Difference<KvEntry> select(View<KvEntry> view, Snapshot meter, ViewHistory history) {
    boolean wasBelow = !scope.isEmpty() && (HexFormat.fromHexDigitsToLong(scope) & 1) == 1;
    LongPredicate isKnown = digest -> scope.equals(scopeOf(view.position(), digest, wasBelow));
    Optional<Position> base = view.latestWith(isKnown);
    Changes<KvEntry> changes =
        base.flatMap(view::changesSince).orElseGet(() -> new Changes<>(view.rows(), List.of()));
    Map<Bytes, Long> previous = new HashMap<>();
    base.ifPresent(at ->
        Stream.concat(changes.removed().stream(), changes.changed().stream().map(rows()::id))
            .forEach(id -> previous.put(id, view.revisionAt(at, id).orElse(0))));
    // A prefix without keys has no history, and a stream without keys needs none.
    boolean isReset = base.isEmpty() && !isKnown.test(0);
    boolean isBelow = view.head().belowThreshold();
    Optional<Boolean> threshold =
        isBelow == (wasBelow && !isReset) ? Optional.empty() : Optional.of(isBelow);
    return new Difference<>(
        view.index(), scopeOf(view), isReset, threshold, changes, previous, true);
  }

  private static String scopeOf(View<KvEntry> view) {
    return scopeOf(view.position(), view.head().digest(), view.head().belowThreshold());
  }

  private static String scopeOf(Position position, long digest, boolean isBelow) {
    long masked = RowHasher.mix(position.timeline(), position.permissions()) ^ digest;
    return HexFormat.of().toHexDigits((masked & ~1) | (isBelow ? 1 : 0));
  }
}
