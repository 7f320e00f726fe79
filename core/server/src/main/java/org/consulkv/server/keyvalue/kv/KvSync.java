package org.consulkv.server.keyvalue.kv;

import java.io.InputStream;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.safety.SafetySnapshot;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.engine.safety.WithSafetySnapshot;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.kv.SyncCommand.Edit;
import org.jspecify.annotations.Nullable;

/// Writes and deletes keys under a prefix at one index. Nothing is proposed before the whole body
/// is received, valid and permitted.
///
/// @param expectedIndex the index of the list of the prefix, which must not have changed since
/// @param message for the history; may be empty
/// @param body as [SyncBody] reads it; is closed at the end
/// @param maxValueBytes `limits.kv_max_value_size`
/// @param breaksLocks whether it may take a lock from its holder
/// @param requiresUndo as for [SafetySnapshots#before]
/// @param source null unless it copies keys, which it may then also change
public record KvSync(
    Key prefix,
    OptionalLong expectedIndex,
    String message,
    InputStream body,
    long maxValueBytes,
    boolean breaksLocks,
    boolean requiresUndo,
    SyncCommand.@Nullable Source source)
    implements Action<WithSafetySnapshot<KvOutcome.Synced>> {
  /// Needed before the body is read. Each key in it then needs its own permission.
  public static final Permission ANY_KEY = Permission.any(Resource.KEY, Access.WRITE);

  /// Apply looks up every beginning of the prefix.
  private static final int MAX_PREFIX_BYTES = 4096;

  @Override
  public void validate() {
    if (prefix.encoded().length() > MAX_PREFIX_BYTES
        || otherPrefix().encoded().length() > MAX_PREFIX_BYTES) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "The prefix is longer than " + MAX_PREFIX_BYTES + " bytes");
    }
    ChangeMessage.requireShort(message);
  }

  /// The comparison reveals as much as the index of the list.
  @Override
  public Permission permission(Context context) {
    Permission target =
        expectedIndex.isPresent() ? ANY_KEY.and(KvPermissions.list(context, prefix)) : ANY_KEY;
    return source == null ? target : target.and(KvPermissions.list(context, source.prefix()));
  }

  /// The further prefix below which it may change keys.
  private Key otherPrefix() {
    return source == null ? prefix : source.prefix();
  }

  @Override
  public boolean needsCurrentState(Context context) {
    return true;
  }

  @Override
  public CompletableFuture<WithSafetySnapshot<KvOutcome.Synced>> run(Context context) {
    return CompletableFuture.supplyAsync(() -> runBlocking(context), context.mayBlock());
  }

  private WithSafetySnapshot<KvOutcome.Synced> runBlocking(Context context) {
    MemoryBudget.Transfer memory =
        MemoryBudget.INPUT.begin(context.caller().id(), Thread.currentThread()::interrupt);
    try {
      List<Edit> edits = SyncBody.read(body, prefix, otherPrefix(), maxValueBytes, memory);
      requirePermission(context, edits);
      SafetySnapshot saved = savePrevious(context, edits);
      return new WithSafetySnapshot<>(
          context.capability(SyncProposer.class).commit(context, this, edits), saved);
    } finally {
      memory.end();
    }
  }

  /// An upload or a safety snapshot may take long, and the token may be gone by then.
  private static void requirePermission(Context context, List<Edit> edits) {
    Caller caller = context.caller().current();
    edits.forEach(edit -> caller.require(Permission.of(Access.WRITE, edit.key())));
  }

  private SafetySnapshot savePrevious(Context context, List<Edit> edits) {
    Snapshot state = context.store().snapshot().lastExact();
    Stream<KvEntry> lost =
        edits.stream()
            .flatMap(edit ->
                KvApply.entry(state, edit.key()).stream()
                    .filter(
                        entry -> edit.deletes() || !entry.hasContent(edit.value(), edit.flags())));
    if (!SafetySnapshots.isNeededToReplace(lost, state)) {
      return new SafetySnapshot.Unreported();
    }
    SafetySnapshot saved =
        context
            .capability(SafetySnapshots.class)
            .before(SafetySnapshots.Cause.DELETE, context.caller(), requiresUndo)
            .join();
    requirePermission(context, edits);
    return saved;
  }
}
