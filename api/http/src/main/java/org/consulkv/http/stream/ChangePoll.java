package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.server.keyvalue.kv.KvChanges;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.Watch;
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
  static final String LAST_ID_NAME = "X-Consul-Stream-Position";

  static final Response.HeaderName LAST_ID = Response.HeaderName.of(LAST_ID_NAME);

  private final ChangeFeeds feeds;

  private final ApiRequest request;
  private final Key prefix;
  private final boolean isFirst;
  private final EventFormat format;
  private final @Nullable ChangeStream localStream;
  private ChangeId after;

  /// The permissions with which the poll waits.
  private Caller caller;

  /// Null unless the poll is waiting.
  private @Nullable ChangeFeed feed;

  private ParkedQuery reservation = ParkedQuery.ANSWERED;
  private @Nullable Future<?> timer;
  private @Nullable Watch permissions;

  /// @param isFirst whether the poll begins a stream, or resumes it after a failure
  ChangePoll(ChangeFeeds feeds, ApiRequest request, ChangeId after, boolean isFirst) {
    this.feeds = feeds;

    this.request = request;
    this.after = after;
    this.isFirst = isFirst;
    caller = request.caller();
    prefix = new Key(request.rest());
    format = formatOf(request);
    localStream =
        request.exchange() instanceof PollExchange poll
                && poll.owner() instanceof ChangeStream stream
            ? stream
            : null;
  }

  static EventFormat formatOf(ApiRequest poll) {
    return poll.query().first(FORMAT).equals(EventFormat.SSE.name())
        ? EventFormat.SSE
        : EventFormat.NDJSON;
  }

  /// @param waitNanos how long to wait if nothing has changed; 0 to answer at once
  void start(long waitNanos) {
    request.run(
        new KvChanges(prefix, after, isFirst),
        result -> {
          caller = result.caller();
          ChangeSet found = result.set();
          ChangeId end = found.end();
          if (found.changes().filter(List::isEmpty).isEmpty()) {
            respond(found);
          } else if (waitNanos == 0) {
            request.send(head(end).body(format.heartbeat(end.text())));
          } else {
            after = end;
            await(found, waitNanos);
          }
        });
  }

  private void await(ChangeSet seen, long waitNanos) {
    EventLoop loop = request.exchange().loop();
    reservation =
        request
            .api()
            .operations()
            .prepare(caller, new KvChanges.Reservation(prefix))
            .await(1, ReadHandler.queryBytes(request), this);
    feed = feeds.subscribe(this, loop, seen, format);
    timer = loop.schedule(this::answerNow, waitNanos, TimeUnit.NANOSECONDS);
    permissions =
        request.isAuthenticated() ? caller.onChange(() -> loop.execute(this::answerNow)) : null;
    request.exchange().setPending(this);
  }

  private Response head(ChangeId end) {
    return request
        .reply(200)
        .header(Response.CONTENT_TYPE, format.mediaType())
        .header(LAST_ID, end.text());
  }

  private void respond(ChangeSet found) {
    var events = new ChangeEvents(found, format);
    Response head = head(found.end());
    request.send(
        found.exceeds(HttpLimits.WHOLE_ANSWER_BYTES)
            ? head.longBody(out -> Json.write(out, false, events))
            : head.body(Json.bytes(false, events)));
  }

  /// Passes on the changes that the feed has found.
  void deliver(ChangeFeed.Batch batch) {
    if (feed == null || batch.end().index() <= after.index()) {
      return;
    }
    if (batch.firstIndex() <= after.index() || !hasSamePermissions()) {
      answerNow();
      return;
    }
    after = batch.end();
    byte[] events = batch.events().shared();
    if (localStream == null || !localStream.offer(events, batch.endText())) {
      stopWaiting();
      request.send(head(batch.end()).body(events));
    }
  }

  /// The token may have expired, or the notification of its change may still be queued.
  private boolean hasSamePermissions() {
    try {
      if (request.isAuthenticated()) {
        request.authorize();
      }
      return request.caller().hasSamePermissionsAs(caller);
    } catch (ApiException e) {
      return false; // answering the poll reports the reason
    }
  }

  private void stopWaiting() {
    if (feed != null) {
      ChangeId complete = feed.remove(this);
      if (complete.index() > after.index()) {
        after = complete;
      }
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
      request.authorizeAgain(() -> start(0), request::sendError);
    }
  }

  @Override
  public void onClientDisconnected() {
    stopWaiting();
  }

  @Override
  public Executor executor() {
    return request.exchange().loop();
  }

  @Override
  public void answer(Indexed<Boolean> expired) {
    answerNow();
  }

  @Override
  public void fail(RuntimeException failure) {
    stopWaiting();
    request.sendError(failure);
  }
}
