package org.consulkv.server.keyvalue.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PastAccess;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;

/// Reads the changes below a prefix after a position, for a stream.
///
/// @param isFirst whether the request begins a stream, or resumes it after a failure
public record KvChanges(Key prefix, ChangeId after, boolean isFirst)
    implements Action<KvChanges.Found> {
  @Override
  public boolean isQuery() {
    return true;
  }

  /// @param caller with the permissions that selected the changes
  public record Found(ChangeSet set, Caller caller) {}

  @Override
  public Permission permission(Context context) {
    return KvPermissions.list(context, prefix);
  }

  @Override
  public CompletableFuture<Found> run(Context context) {
    Snapshot snapshot = context.snapshot();
    // After taking the snapshot, so that it has no write from after a revocation.
    Caller caller = context.caller().current();
    caller.require(permission(context));
    Store store = context.store();
    Timeline timeline = context.timeline(snapshot);
    ChangeView view = ChangeView.of(prefix, caller.authorizer(), timeline);
    long start = context.aclSettings().enabled() ? replayStart(caller, snapshot) : 0;
    List<KvChange> changes =
        view.changesAfter(after, snapshot, store.changes())
            .filter(missed -> mayReplay(missed, start))
            .orElse(null);
    return CompletableFuture.completedFuture(
        new Found(new ChangeSet(store, view, snapshot, changes), caller));
  }

  /// Whether the client may receive the changes after its position. IDs can be forged, so this
  /// relies on the token alone. A running stream continues if it has missed no change from before
  /// the token's, so that editing a policy does not reset all streams that depend on it.
  private boolean mayReplay(List<KvChange> missed, long start) {
    return isFirst
        ? after.completeIndex() >= start
        : missed.isEmpty() || missed.getFirst().index() > start;
  }

  /// Former values are readable by a token that could read them when they were current, or as far
  /// as the history shows them to it. A plain index does not say with which permissions the client
  /// has read.
  private long replayStart(Caller caller, Snapshot snapshot) {
    ResolvedToken token = caller.token();
    if (after.isPlainIndex() && !token.isAsCreated()) {
      return token.changeIndex();
    }
    long hidden = PastAccess.of(caller).hiddenUnder(prefix.encoded());
    return HistoryQueries.status(snapshot, WatchSet.NONE)
        .map(history -> Math.max(history.startIndex(), hidden))
        .map(shown -> Math.min(shown, token.changeIndex()))
        .orElse(token.changeIndex());
  }

  /// A read whose result never changes. With it, a waiting stream counts towards the limits of
  /// blocking queries, and ends with them when the server stops.
  public record Reservation(Key prefix) implements Read<Boolean> {
    @Override
    public Permission permission(Context context) {
      return KvPermissions.list(context, prefix);
    }

    @Override
    public Indexed<Boolean> evaluate(ReadContext context) {
      return new Indexed<>(1, true);
    }

    @Override
    public ResultFilter<Boolean> filter() {
      return ResultFilter.none();
    }
  }
}
