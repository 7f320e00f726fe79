package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.server.Server;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.ResolvedToken;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.blocking.ParkedQuery;
import org.consulkv.server.blocking.Waiter;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.json.Json;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// One poll of a stream of changes, on the server that answers it. The response has the events
/// after the poll's position: changes, a reset or a heartbeat. If the client is connected to this
/// server and keeps up, changes are written directly to it and the poll continues to wait.
///
/// Threading: confined to the request's event loop.
final class ChangePoll implements PendingResponse, Waiter<Boolean> {
  /// The parameters of a poll: a [ChangeId] and the name of an [EventFormat].
  static final String AFTER = "stream-after";

  static final String FORMAT = "stream-format";

  /// The position after the events of a response.
  static final Response.HeaderName LAST_ID = Response.HeaderName.of("X-Consul-Stream-Position");

  private final ChangeFeeds feeds;
  private final Server server;
  private final ApiCall call;
  private final Authorizer caller;
  private final boolean checksToken;
  private final boolean isFirst;
  private final ChangeView view;
  private final @Nullable ChangeStream localStream;
  private ChangeId after;

  /// Null unless the poll is waiting.
  private @Nullable ChangeFeed feed;

  private ParkedQuery reservation = ParkedQuery.ANSWERED;
  private @Nullable Future<?> timer;
  private @Nullable Watch permissions;

  /// A query whose result never changes. With it, a poll counts towards the limits of blocking
  /// queries, and ends with them when the server stops.
  private record Reservation(ChangeView view) implements BlockingQuery<Boolean> {
    @Override
    public Indexed<Boolean> evaluate(Snapshot snapshot, WatchSet watches) {
      return new Indexed<>(1, true);
    }
  }

  /// @param isFirst whether the poll begins a stream, or resumes it after a failure
  ChangePoll(ChangeFeeds feeds, Server server, ApiCall call, ChangeId after, boolean isFirst) {
    this.feeds = feeds;
    this.server = server;
    this.call = call;
    this.after = after;
    this.isFirst = isFirst;
    caller = call.authorizer();
    checksToken = call.resolvedToken().isPresent();
    boolean isSse = call.query().first(FORMAT).equals(EventFormat.SSE.name());
    view =
        ChangeView.of(
            new Key(call.rest()),
            caller,
            isSse ? EventFormat.SSE : EventFormat.NDJSON,
            server.timeline(server.store().snapshot()));
    localStream =
        call.exchange() instanceof PollExchange poll && poll.owner() instanceof ChangeStream stream
            ? stream
            : null;
  }

  /// @param waitNanos how long to wait if nothing has changed; 0 to answer at once
  void start(long waitNanos) {
    Snapshot snapshot = server.store().snapshot();
    call.authorize(); // after taking the snapshot, so that it has no write from after a revocation
    ChangeView current =
        ChangeView.of(view.prefix(), call.authorizer(), view.format(), server.timeline(snapshot));
    List<KvChange> changes =
        current
            .changesAfter(after, snapshot, server.store().changes())
            .filter(missed -> mayReplay(missed, snapshot))
            .orElse(null);
    ChangeId end = current.idAt(snapshot.index());
    if (changes == null) {
      boolean isLong = current.resetExceeds(HttpLimits.WHOLE_ANSWER_BYTES, snapshot);
      respond(end, isLong, json -> current.writeReset(json, snapshot));
    } else if (!changes.isEmpty()) {
      boolean isLong = ChangeView.bytesOf(changes) > HttpLimits.WHOLE_ANSWER_BYTES;
      respond(end, isLong, json -> current.writeChanges(json, changes));
    } else if (waitNanos == 0 || !current.equals(view)) {
      call.send(head(end).body(view.format().heartbeat(end.text())));
    } else {
      after = end;
      await(snapshot, waitNanos);
    }
  }

  /// Whether the client may receive the changes after its position. IDs can be forged, so this
  /// relies on the token alone. A running stream continues if it has missed no change from before
  /// the token's, so that editing a policy does not reset all streams that depend on it.
  private boolean mayReplay(List<KvChange> missed, Snapshot snapshot) {
    long start = call.resolvedToken().map(token -> replayStart(token, snapshot)).orElse(0L);
    return isFirst
        ? after.completeIndex() >= start
        : missed.isEmpty() || missed.getFirst().index() > start;
  }

  /// Former values are readable only through the history, or by a token that could read them when
  /// they were current. A plain index does not say with which permissions the client has read.
  private long replayStart(ResolvedToken token, Snapshot snapshot) {
    if (after.isPlainIndex() && !token.isAsCreated()) {
      return token.changeIndex();
    }
    return HistoryQueries.status(snapshot, WatchSet.NONE)
        .map(history -> Math.min(history.startIndex(), token.changeIndex()))
        .orElse(token.changeIndex());
  }

  private void await(Snapshot snapshot, long waitNanos) {
    EventLoop loop = call.exchange().loop();
    reservation =
        server.blockingQueries().ask(new Reservation(view), ReadHandler.queryBytes(call), 1, this);
    feed = feeds.subscribe(this, loop, view, snapshot);
    timer = loop.schedule(this::answerNow, waitNanos, TimeUnit.NANOSECONDS);
    permissions =
        call.resolvedToken()
            .map(token -> token.onChange(() -> loop.execute(this::answerNow)))
            .orElse(null);
    call.exchange().setPending(this);
  }

  private Response head(ChangeId end) {
    return call.reply(200)
        .header(Response.CONTENT_TYPE, view.format().mediaType())
        .header(LAST_ID, end.text());
  }

  private void respond(ChangeId end, boolean isLong, Json.Content events) {
    call.send(
        isLong
            ? head(end).longBody(out -> Json.write(out, false, events))
            : head(end).body(Json.bytes(false, events)));
  }

  /// Passes on the changes that the feed has found.
  void deliver(ChangeFeed.Batch batch) {
    if (feed == null || batch.end().index() <= after.index()) {
      return;
    }
    if (batch.firstIndex() <= after.index() || (checksToken && !hasSamePermissions())) {
      answerNow();
      return;
    }
    after = batch.end();
    byte[] events = batch.events().shared();
    if (localStream == null || !localStream.offer(events, batch.endText())) {
      stopWaiting();
      call.send(head(batch.end()).body(events));
    }
  }

  /// The token may have expired, or the notification of its change may still be queued.
  private boolean hasSamePermissions() {
    try {
      call.authorize();
      return call.authorizer().equals(caller);
    } catch (ApiException e) {
      return false; // answering the poll reports the reason
    }
  }

  private void stopWaiting() {
    if (feed != null) {
      after = view.idAt(Math.max(after.index(), feed.remove(this)));
      feed = null;
      reservation.cancel();
      Objects.requireNonNull(timer).cancel(false);
      if (permissions != null) {
        permissions.cancel();
      }
    }
  }

  @Override
  public void answerNow() {
    if (feed != null) {
      stopWaiting();
      call.authorizeAgain(() -> start(0), call::sendError);
    }
  }

  @Override
  public void onClientDisconnected() {
    stopWaiting();
  }

  @Override
  public Executor executor() {
    return call.exchange().loop();
  }

  @Override
  public void answer(Indexed<Boolean> expired) {
    answerNow();
  }

  @Override
  public void fail(RuntimeException failure) {
    stopWaiting();
    call.sendError(failure);
  }
}
