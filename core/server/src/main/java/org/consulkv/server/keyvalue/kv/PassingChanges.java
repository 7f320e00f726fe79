package org.consulkv.server.keyvalue.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.jspecify.annotations.Nullable;

/// Reads how the passing keys below a prefix differ from those that a stream has. Health is
/// computed and has no log of changes, so the position of such a stream names a set of keys.
///
/// The index of the result is [#UNCHANGED] while there is no difference. So a blocking query with
/// that index waits for one, and all streams that have the same keys share it.
///
/// @param known the [ChangeId#scope] of the stream's position, which is the digest of its keys
public record PassingChanges(Key prefix, String known, PassingSets sets)
    implements Read<PassingChanges.Difference> {
  public static final long UNCHANGED = 1;

  /// The result.
  ///
  /// @param group null if the keys of the stream are not known
  /// @param entries all passing entries if there is no group; otherwise none
  /// @param threshold whether the stream now has failing keys; empty if the client knows that
  public record Difference(
      @Nullable List<KvChange> group,
      List<KvEntry> entries,
      ChangeId end,
      Optional<Boolean> threshold)
      implements ChangeSequence {
    @Override
    public Optional<List<KvChange>> changes() {
      return Optional.ofNullable(group);
    }

    /// Inside a group, the client has a set that no server knows.
    @Override
    public ChangeId after(KvChange change) {
      return change.last() ? end : ChangeId.INCOMPLETE;
    }

    public boolean isEmpty() {
      return group != null && group.isEmpty() && threshold.isEmpty();
    }

    /// The approximate length of the events.
    public long expectedBytes() {
      return group == null
          ? entries.stream().mapToLong(entry -> ChangeSet.bytesOf(entry.key(), entry)).sum()
          : group.stream().mapToLong(it -> ChangeSet.bytesOf(it.key(), it.entry())).sum();
    }
  }

  @Override
  public Permission permission(Context context) {
    return KvPermissions.list(context, prefix);
  }

  @Override
  public ResultFilter<Difference> filter() {
    return KvPermissions.whileReading();
  }

  @Override
  public Indexed<Difference> evaluate(ReadContext context) {
    Snapshot snapshot = context.snapshot();
    Timeline timeline = context.timeline();
    ChangeView view = ChangeView.of(prefix, context.authorizer(), timeline);
    List<KvEntry> passing = passing(context);
    // Before the new set is added, which may displace the known one.
    Optional<PassingSets.Versions> old = sets.find(view, known);
    Optional<List<KvChange>> changes = old.map(set -> set.changesTo(passing, snapshot.index()));
    boolean below = context.isBelowThreshold();
    boolean wasBelow = old.filter(set -> set.belowThreshold).isPresent();
    Optional<Boolean> threshold = below == wasBelow ? Optional.empty() : Optional.of(below);
    var end = new ChangeId(snapshot.index(), ChangeId.WHOLE_GROUP, sets.add(view, passing, below));
    if (end.scope().equals(known)) {
      return new Indexed<>(UNCHANGED, new Difference(List.of(), List.of(), end, Optional.empty()));
    }
    return new Indexed<>(
        UNCHANGED + 1,
        changes
            .map(group -> new Difference(group, List.of(), end, threshold))
            .orElseGet(() -> new Difference(null, passing, end, threshold)));
  }

  private List<KvEntry> passing(ReadContext context) {
    VisibleHealth health = VisibleHealth.under(context, prefix);
    Authorizer caller = context.authorizer();
    TreeScan<KvEntry> scan =
        context.snapshot().prefix(KvTable.ID, prefix.encoded(), context.watches());
    List<KvEntry> passing = new ArrayList<>();
    for (KvEntry it = caller.nextReadable(scan); it != null; it = caller.nextReadable(scan)) {
      if (health.isAdmitted(it.key())) {
        passing.add(it);
      }
    }
    return passing;
  }
}
