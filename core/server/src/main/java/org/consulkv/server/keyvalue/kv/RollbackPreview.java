package org.consulkv.server.keyvalue.kv;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.BASE64;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.UNSIGNED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryUnavailableException;
import org.consulkv.state.history.RollbackPlan;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.jspecify.annotations.Nullable;

/// Reads what a rollback would change. It is never filtered, because a part would mislead.
public record RollbackPreview(Key key, boolean recurse, HistoryPoint point)
    implements Read<RollbackPreview.Result> {
  private static final int MAX_CHANGES = 100;
  private static final long MAX_VALUE_BYTES = 2L << 20;

  /// The order of the changes, so that restored keys cannot hide what a rollback destroys.
  private static final List<String> LOSSES_FIRST = List.of("deleted", "updated", "created");

  /// The change of one key. Values and flags are empty and 0 where the key does not exist.
  public record Change(
      Key key,
      String change,
      Bytes oldValue,
      Bytes value,
      long oldFlags,
      long flags,
      Duration oldTtl,
      Duration ttl,
      boolean locked,
      boolean restoresChecks,
      boolean valuesOmitted) {
    static final JsonMapping<Change> JSON =
        JsonMapping.of(Change.class)
            .computed("Key", TEXT, row -> row.key.text())
            .field("Change")
            .computed("OldValue", BASE64, Change::oldValue)
            .computed("Value", BASE64, Change::value)
            .computed("OldFlags", UNSIGNED, Change::oldFlags)
            .computed("Flags", UNSIGNED, Change::flags)
            .field("OldTTL", OMIT_EMPTY)
            .field("TTL", OMIT_EMPTY)
            .field("Locked", OMIT_EMPTY)
            .field("RestoresChecks", OMIT_EMPTY)
            .field("ValuesOmitted", OMIT_EMPTY);
  }

  /// The counts of all changes, and the first of them.
  ///
  /// @param at the index whose state is restored
  /// @param index that of the compared state
  /// @param skipped as in [RollbackPlan]
  /// @param locked the number of changed keys that a session has locked
  /// @param endedLock the first key whose lock it would take from its holder; empty for none
  public record Result(
      long at,
      long index,
      int written,
      int deleted,
      int skipped,
      int locked,
      String endedLock,
      List<Change> changes) {
    public static final JsonMapping<Result> JSON =
        JsonMapping.of(Result.class)
            .field("At")
            .field("Index")
            .field("Written")
            .field("Deleted")
            .field("Skipped", OMIT_EMPTY)
            .field("Locked")
            .field("EndedLock", OMIT_EMPTY)
            .field("Changes", Change.JSON.list());
  }

  @Override
  public Permission permission(Context context) {
    Permission read = KvPermissions.read(key, recurse);
    return recurse ? read.and(KvPermissions.list(context, key)) : read;
  }

  @Override
  public boolean readsPast() {
    return true;
  }

  @Override
  public ResultFilter<Result> filter() {
    return ResultFilter.none();
  }

  @Override
  public Indexed<Result> evaluate(ReadContext context) {
    Snapshot state = context.snapshot();
    RollbackPlan plan;
    try {
      long index = PastReads.indexOf(context, key, recurse, point);
      plan = RollbackPlan.of(state, key, recurse, HistoryPoint.ofIndex(index));
    } catch (HistoryUnavailableException e) {
      throw HistoryErrors.of(e.reason(), context, key, recurse);
    }
    return state.indexed(
        KvQueries.watch(state, context.watches(), key),
        new Result(
            plan.index(),
            state.index(),
            plan.written(),
            plan.deleted(),
            plan.skipped(),
            plan.locked(),
            plan.endedLock(state).map(Key::text).orElse(""),
            first(state, plan)));
  }

  private static List<Change> first(Snapshot state, RollbackPlan plan) {
    List<Change> changes = new ArrayList<>();
    long room = MAX_VALUE_BYTES;
    List<RollbackPlan.Step> listed = new ArrayList<>();
    for (String kind : LOSSES_FIRST) {
      plan.steps().stream()
          .filter(step -> kindOf(step).equals(kind))
          .limit(MAX_CHANGES - listed.size())
          .forEach(listed::add);
    }
    for (RollbackPlan.Step step : listed) {
      KvEntry current = step.current();
      KvEntry past = step.past();
      long bytes = (long) valueOf(current).length() + valueOf(past).length();
      boolean fits = bytes <= room;
      room -= fits ? bytes : 0;
      changes.add(
          new Change(
              step.key(),
              kindOf(step),
              valueOf(fits ? current : null),
              valueOf(fits ? past : null),
              current == null ? 0 : current.flags(),
              past == null ? 0 : past.flags(),
              KvQueries.details(state, step.key()).ttl(),
              step.ttl(),
              step.isLocked(),
              step.binding() != null && !step.binding().equals(Binding.NONE),
              !fits));
    }
    return changes;
  }

  private static String kindOf(RollbackPlan.Step step) {
    return step.past() == null ? "deleted" : step.current() == null ? "created" : "updated";
  }

  private static Bytes valueOf(@Nullable KvEntry entry) {
    return entry == null ? Bytes.EMPTY : entry.value();
  }
}
