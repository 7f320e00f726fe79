package org.consulkv.server.keyvalue.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOutcome;
import org.jspecify.annotations.Nullable;

/// Destroys a session whose holder has stopped its work, so its keys are free at once: also those
/// that it has [lost][RevokedLock], and without a lock delay. Before the state has
/// [StateVersion#FAIR_LOCKS], it is the plain destruction.
///
/// @param isReplaced whether the same command creates a session with the same settings. That gives
///   each acquisition a session of its own without a further write
public record HolderStopped(SessionOperations.Destroy destroy, boolean isReplaced)
    implements RetryableAction<HolderStopped.Result> {
  /// The waiters of further keys follow in a later log entry.
  private static final int HANDED_OVER_KEYS = 16;

  /// @param isApplied false for the plain destruction
  /// @param successor null if none was created, as for a session that had ended
  public record Result(boolean isApplied, @Nullable SessionId successor) {}

  @Override
  public List<WriteSubject> subjects() {
    return destroy.subjects();
  }

  @Override
  public boolean isEssential(Context context) {
    return destroy.isEssential(context) || !lostKeys(context).isEmpty();
  }

  /// The session may be gone, so only its lost keys say who may free them.
  @Override
  public Permission permission(Context context) {
    return lostKeys(context).stream()
        .map(key -> Permission.of(Access.WRITE, key))
        .filter(needed -> !context.caller().has(needed))
        .findFirst()
        .map(Permission::concealingName)
        .orElseGet(() -> destroy.permission(context));
  }

  @Override
  public boolean needsCurrentState(Context context) {
    return destroy.needsCurrentState(context);
  }

  @Override
  public CompletableFuture<Result> run(Context context) {
    if (!isSupported(context) || !isEssential(context)) {
      return destroy.run(context).thenApply(_ -> new Result(isSupported(context), null));
    }
    SessionId id = SessionId.parse(destroy.id()).orElseThrow();
    List<Key> held =
        context.store().snapshot().all(KvTable.SESSION, id, WatchSet.NONE).stream()
            .limit(HANDED_OVER_KEYS)
            .map(KvEntry::key)
            .toList();
    Sessions sessions = context.capability(Sessions.class);
    return context
        .capability(LockQueues.class)
        .behind(held, () -> sessions.stopped(id, isReplaced, context.caller(), context.proposer()))
        .thenApply(outcome -> resultOf(outcome, context));
  }

  @Override
  public Result resultOf(Outcome outcome, Context context) {
    if (outcome instanceof SessionOutcome.Created created) {
      return new Result(true, created.id());
    }
    destroy.requireSuccess(outcome);
    return new Result(isSupported(context), null);
  }

  private static boolean isSupported(Context context) {
    return context.snapshot().version() >= StateVersion.FAIR_LOCKS;
  }

  private List<Key> lostKeys(Context context) {
    return SessionId.parse(destroy.id()).stream()
        .flatMap(id -> RevokedLock.of(context.store().snapshot(), id).stream())
        .map(RevokedLock::key)
        .toList();
  }
}
