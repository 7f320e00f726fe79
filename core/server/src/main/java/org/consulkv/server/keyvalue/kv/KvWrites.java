package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ProbePermissions;
import org.consulkv.server.engine.operation.RetryableAction;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.server.engine.peer.Backups;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.safety.SafetySnapshot;
import org.consulkv.server.engine.safety.SafetySnapshots;
import org.consulkv.server.engine.safety.WithSafetySnapshot;
import org.consulkv.server.keyvalue.session.SessionPermissions;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryApply;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryOutcome;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryUnavailableException;
import org.consulkv.state.history.RollbackPlan;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionQueries;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operations that write keys. Lock delays depend on the leader's clock and are decided here;
/// everything else when the command is applied. A result of false is a refusal that changed
/// nothing. A `message` is the reason for the change, or empty; see [ChangeMessage].
public final class KvWrites {
  private static final Logger LOG = LoggerFactory.getLogger(KvWrites.class);

  private KvWrites() {}

  /// Whether this server's state has a key as locked by a session.
  public static boolean isHeldBy(Context context, Key key, String session) {
    return context
        .snapshot()
        .first(KvTable.ID, key, WatchSet.NONE)
        .map(KvEntry::holder)
        .filter(holder -> holder.text().equals(session))
        .isPresent();
  }

  /// @param maxBytes `limits.kv_max_value_size`
  /// @throws ApiException if the value is longer
  public static void requireSize(Key key, Bytes value, long maxBytes) {
    if (value.length() > maxBytes) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "Value for key "
              + Quoting.go(key.text())
              + " is too large ("
              + value.length()
              + " > "
              + maxBytes
              + " bytes)");
    }
  }

  /// Writes one key, or all with a prefix.
  public interface OfKey<R> extends Action<R> {
    Key key();

    default boolean recurse() {
      return false;
    }

    @Override
    default void validate() {
      if (!recurse()) {
        KvPermissions.requireName(key());
      }
    }

    @Override
    default Permission permission(Context context) {
      return KvPermissions.write(key(), recurse());
    }
  }

  /// A write of one command, whose result is false if that was refused.
  public interface Conditional extends OfKey<Boolean>, RetryableAction<Boolean> {
    @Override
    default Boolean resultOf(Outcome outcome, Context context) {
      ProbePermissions.requireValid(outcome);
      return isDone(outcome);
    }
  }

  /// Sets a value, with or without a comparison or a lock.
  ///
  /// @param ttl zero for none
  /// @param reportsFence whether the outcome of a lock has its fencing number; always with a TTL
  /// @param binding null to keep the checks that the key has
  public record Put(
      KvCommand.ValueWrite write,
      Duration ttl,
      boolean reportsFence,
      @Nullable Binding binding,
      String message)
      implements OfKey<KvOutcome>, RetryableAction<KvOutcome> {
    public Put(KvCommand.ValueWrite write) {
      this(write, Duration.ZERO, false, null, "");
    }

    @Override
    public List<WriteSubject> subjects() {
      return switch (write) {
        case KvCommand.Lock lock -> List.of(WriteSubject.acquisition(key(), lock.session()));
        case KvCommand.Unlock unlock ->
            List.of(WriteSubject.acquisition(key(), unlock.session()).givenUp());
        default -> List.of();
      };
    }

    /// The acquisition may still be in the log, so the lock need not be held yet.
    @Override
    public boolean hasPriority(Context context) {
      return write instanceof KvCommand.Unlock unlock && isSession(context, unlock.session());
    }

    /// Others wait for the release of a lock that is held.
    @Override
    public boolean isEssential(Context context) {
      return write instanceof KvCommand.Unlock unlock && isHeldBy(context, key(), unlock.session());
    }

    @Override
    public Permission permission(Context context) {
      Permission key = KvPermissions.write(key(), false);
      Permission locked =
          session().isEmpty() ? key : key.and(SessionPermissions.toUse(context, session()));
      return binding == null ? locked : locked.and(toBind(context, binding));
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return !session().isEmpty() && SessionPermissions.needsCurrentState(context, session());
    }

    private String session() {
      return switch (write) {
        case KvCommand.Lock lock -> lock.session();
        case KvCommand.Unlock unlock -> unlock.session();
        default -> "";
      };
    }

    @Override
    public Key key() {
      return write.key();
    }

    @Override
    public CompletableFuture<KvOutcome> run(Context context) {
      CompletableFuture<Outcome> outcome =
          write instanceof KvCommand.Unlock unlock && isHeldBy(context, key(), unlock.session())
              ? context.capability(LockQueues.class).behind(List.of(key()), () -> propose(context))
              : propose(context);
      return outcome.thenApply(KvWrites::checked);
    }

    @Override
    public KvOutcome resultOf(Outcome outcome, Context context) {
      ProbePermissions.requireValid(outcome);
      return checked(outcome);
    }

    private CompletableFuture<Outcome> propose(Context context) {
      if (write instanceof KvCommand.Lock && context.capability(LockDelays.class).isActive(key())) {
        return CompletableFuture.completedFuture(new KvOutcome.Refused(KvOutcome.Reason.LOCK_HELD));
      }
      // A lock delay may start during the wait.
      if (write instanceof KvCommand.Lock && context.proposer().waitsForKeys(write)) {
        return context
            .proposer()
            .whenKeysAreFree(write, context.caller().id(), () -> propose(context));
      }
      return propose(context, false);
    }

    /// Proposes without regard to lock delays.
    CompletableFuture<Outcome> propose(Context context, boolean keepsValue) {
      boolean isPlain = ttl.isZero() && !reportsFence && binding == null && !keepsValue;
      Binding stored = binding == null ? null : confined(context, binding);
      return context.propose(
          isPlain ? write : new ExtendedKvCommand.Write(write, ttl, stored, keepsValue),
          ChangeMessage.storable(message, context.snapshot()));
    }
  }

  /// Replaces the checks of a key that exists.
  public record Bind(Key key, Binding binding) implements Conditional {
    @Override
    public Permission permission(Context context) {
      return KvPermissions.write(key, false).and(toBind(context, binding));
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return done(context, new ExtendedKvCommand.Bind(key, confined(context, binding)));
    }
  }

  /// Deletes a key, or all keys with this prefix.
  public record Delete(Key key, boolean recurse, String message) implements Conditional {
    public Delete(Key key, boolean recurse) {
      this(key, recurse, "");
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return recurse;
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return recurse
          ? new DeleteTree(key, message, false).run(context).thenApply(_ -> true)
          : done(context, new KvCommand.Delete(key), message);
    }
  }

  /// Deletes all keys with a prefix as [Delete] does, and reports the snapshot that it has saved.
  ///
  /// @param requiresUndo as for [SafetySnapshots#before]
  public record DeleteTree(Key key, String message, boolean requiresUndo)
      implements OfKey<SafetySnapshot>, RetryableAction<SafetySnapshot> {
    @Override
    public boolean recurse() {
      return true;
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<SafetySnapshot> run(Context context) {
      if (!SafetySnapshots.isNeededToDelete(List.of(key), context.store().snapshot())) {
        return delete(context, new SafetySnapshot.Unreported());
      }
      return saveBefore(this, context, requiresUndo).thenCompose(saved -> delete(context, saved));
    }

    private CompletableFuture<SafetySnapshot> delete(Context context, SafetySnapshot saved) {
      return done(context, new KvCommand.DeleteTree(key), message)
          .thenCompose(_ -> context.afterSettling(saved));
    }

    @Override
    public SafetySnapshot resultOf(Outcome outcome, Context context) {
      var _ = checked(outcome);
      return new SafetySnapshot.Unreported();
    }
  }

  /// Deletes a key if it has this ModifyIndex.
  public record DeleteCas(Key key, long expectedIndex, String message) implements Conditional {
    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return done(context, new KvCommand.DeleteCas(key, expectedIndex), message);
    }
  }

  /// Restarts the TTL of a key.
  ///
  /// @param ttl zero for the one that the key has
  public record Renew(Key key, Duration ttl) implements Conditional {
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public boolean isOneWrite() {
      return false;
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      var renew = new ExtendedKvCommand.Renew(key, ttl);
      Duration stored = ExpiryTables.ttl(context.snapshot(), key);
      Duration wait = context.limiter().admitRenewal(context.caller(), key, stored);
      if (wait.isZero()) {
        return done(context, renew);
      }
      var due = new CompletableFuture<Boolean>();
      var _ = context.timers().after(wait, () -> due.complete(true));
      return due.thenCompose(_ -> done(context, renew));
    }
  }

  /// Gives a key, or all keys with this prefix, the state of a point of the history.
  ///
  /// @param unchangedSince the index of a [RollbackPreview] that must still be true; 0 for none
  /// @param breaksLocks whether it may take a lock from its holder
  /// @param requiresUndo as for [SafetySnapshots#before]
  public record Rollback(
      Key key,
      boolean recurse,
      HistoryPoint point,
      long unchangedSince,
      String message,
      boolean breaksLocks,
      boolean requiresUndo)
      implements OfKey<WithSafetySnapshot<HistoryOutcome.Restored>> {
    private static final int MAX_ATTEMPTS = 3;

    @Override
    public boolean needsCurrentState(Context context) {
      return recurse || isAhead(context.snapshot());
    }

    private boolean isAhead(Snapshot state) {
      return Long.compareUnsigned(unchangedSince, state.index()) > 0;
    }

    @Override
    public CompletableFuture<WithSafetySnapshot<HistoryOutcome.Restored>> run(Context context) {
      return savePrevious(context)
          .thenCompose(
              saved -> restore(context).thenApply(done -> new WithSafetySnapshot<>(done, saved)));
    }

    /// It cannot destroy more than a delete of its keys, so most rollbacks need no plan here.
    private CompletableFuture<SafetySnapshot> savePrevious(Context context) {
      CompletableFuture<SafetySnapshot> none =
          CompletableFuture.completedFuture(new SafetySnapshot.Unreported());
      Snapshot state = context.store().snapshot().lastExact();
      if (!recurse || !SafetySnapshots.isNeededToDelete(List.of(key), state)) {
        return none;
      }
      return CompletableFuture.supplyAsync(
              () -> SafetySnapshots.isNeededToReplace(plan(state).replaced(), state),
              context.mayBlock())
          .thenCompose(isNeeded -> isNeeded ? saveBefore(this, context, requiresUndo) : none);
    }

    private RollbackPlan plan(Snapshot state) {
      try {
        return RollbackPlan.of(state, key, recurse, point);
      } catch (HistoryUnavailableException e) {
        throw HistoryErrors.of(e.reason(), state, key, recurse);
      }
    }

    private CompletableFuture<HistoryOutcome.Restored> restore(Context context) {
      return propose(context, MAX_ATTEMPTS)
          .thenApply(outcome ->
              switch (outcome) {
                case HistoryOutcome.Restored restored -> restored;
                case KvOutcome.Locked(var locked) -> throw LockProtection.refusal(locked);
                case HistoryOutcome.Conflict _ -> throw conflict();
                case HistoryOutcome.Unavailable(var reason) ->
                    throw HistoryErrors.of(
                        reason, context.store().snapshot().lastExact(), key, recurse);
                default ->
                    throw new IllegalStateException("unexpected outcome of a rollback: " + outcome);
              });
    }

    private static ApiException conflict() {
      return new ApiException(
          ErrorKind.CONFLICT, "Nothing was rolled back: a key has changed since the preview");
    }

    /// Examines the keys again if the command has failed on a condition that the caller did not ask
    /// for.
    private CompletableFuture<Outcome> propose(Context context, int attempts) {
      boolean mayProbeAll = context.caller().authorizer().allows(Resource.NODE, Access.WRITE);
      var command =
          new HistoryCommand.Rollback(
              key, recurse, point, mayProbeAll, unchangedSince, breaksLocks);
      CompletableFuture<HistoryCommand.Rollback> ready =
          mayProbeAll
              ? CompletableFuture.completedFuture(command)
              : CompletableFuture.supplyAsync(() -> examined(context, command), context.mayBlock());
      return ready
          .thenCompose(
              it -> context.propose(it, ChangeMessage.storable(message, context.snapshot())))
          .thenCompose(outcome ->
              outcome instanceof HistoryOutcome.Conflict && unchangedSince == 0 && attempts > 1
                  ? propose(context, attempts - 1)
                  : CompletableFuture.completedFuture(outcome));
    }

    /// Refuses to restore a probe that the caller may not start. If that matters, the result
    /// applies only while no key changes, so that the verdict stays true.
    private HistoryCommand.Rollback examined(Context context, HistoryCommand.Rollback command) {
      Snapshot latest = context.store().snapshot();
      Snapshot state = latest.lastExact(); // a large rollback or sync may be running
      RollbackPlan plan = plan(state);
      if (isAhead(state)) {
        throw conflict();
      }
      boolean mustHold = state.index() != latest.index();
      for (RollbackPlan.Step step : plan.steps()) {
        Binding binding = step.binding();
        Binding.OwnCheck own = binding == null ? null : binding.own();
        if (own != null && !own.isTtl()) {
          Caller caller = context.caller();
          caller.require(ProbePermissions.toRestore(caller.authorizer(), step.key(), own.node()));
        }
        mustHold |= HistoryApply.needsNodePermission(state, binding);
      }
      if (!mustHold) {
        return command;
      }
      long since = unchangedSince != 0 ? unchangedSince : state.index();
      return new HistoryCommand.Rollback(
          key, recurse, HistoryPoint.ofIndex(plan.index()), true, since, command.breaksLocks());
    }
  }

  /// Drops the former values of a key. This destroys evidence, so it is logged even where the audit
  /// log is off, and before its outcome can become unknown.
  public record Purge(Key key) implements OfKey<Purge.Result> {
    /// @param isUnknownKey whether the name is probably misspelled
    /// @param backups they keep the values
    public record Result(boolean isUnknownKey, List<Backups.OfServer> backups) {}

    @Override
    public Permission permission(Context context) {
      return Permission.of(Access.WRITE, key)
          .and(
              Permission.OPERATOR_WRITE.deniedWith(
                  Denial.PHRASE + ": Missing operator:write permissions"));
    }

    @Override
    public CompletableFuture<Result> run(Context context) {
      LOG.atWarn()
          .addKeyValue("key", key.text())
          .addKeyValue("accessor", context.caller().accessor())
          .log("purging the previous values of a key");
      boolean isUnknownKey = HistoryQueries.isUnknown(context.snapshot().lastExact(), key);
      return context
          .propose(new HistoryCommand.Purge(key))
          .thenCompose(_ -> context.capability(Backups.class).all(context.mayBlock()))
          .thenApply(backups -> new Result(isUnknownKey, backups));
    }
  }

  private static CompletableFuture<SafetySnapshot> saveBefore(
      OfKey<?> write, Context context, boolean requiresUndo) {
    return context
        .capability(SafetySnapshots.class)
        .before(SafetySnapshots.Cause.DELETE, context.caller(), requiresUndo)
        .thenApply(saved -> {
          context.caller().current().require(write.permission(context)); // saving may take long
          return saved;
        });
  }

  private static Permission toBind(Context context, Binding binding) {
    return KvPermissions.bind(context.snapshot(), binding);
  }

  private static Binding confined(Context context, Binding binding) {
    return KvPermissions.confined(context.caller().authorizer(), context.snapshot(), binding);
  }

  private static CompletableFuture<Boolean> done(Context context, Command command) {
    return done(context, command, "");
  }

  private static CompletableFuture<Boolean> done(Context context, Command command, String message) {
    return context
        .propose(command, ChangeMessage.storable(message, context.snapshot()))
        .thenApply(KvWrites::isDone);
  }

  private static boolean isDone(Outcome outcome) {
    return !(checked(outcome) instanceof KvOutcome.Refused);
  }

  static KvOutcome checked(Outcome outcome) {
    return switch (outcome) {
      case KvOutcome known -> known;
      case Outcome.Failed failed ->
          throw new ApiException(ErrorKind.REFUSED, "raft apply failed: " + failed.message());
      default ->
          throw new IllegalStateException("unexpected outcome of a key-value command: " + outcome);
    };
  }

  public static boolean isSession(Context context, String id) {
    return SessionId.parse(id)
        .flatMap(known -> SessionQueries.info(context.snapshot(), WatchSet.NONE, known).value())
        .isPresent();
  }
}
