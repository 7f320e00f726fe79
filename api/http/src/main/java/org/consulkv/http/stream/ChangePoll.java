package org.consulkv.http.stream;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus.Contact;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.server.keyvalue.kv.KvChanges;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// One poll of a stream of changes, on the server that answers it. The response has the events
/// after the poll's position: changes, a reset or a heartbeat. If the client is connected to this
/// server and keeps up, changes are written directly to it and the poll continues to wait.
///
/// Threading: confined to the request's event loop.
final class ChangePoll implements PendingResponse, Reader<Boolean> {
  /// The parameters of a poll: a [ChangeId] and the name of an [EventFormat].
  static final String AFTER = "stream-after";

  static final String FORMAT = "stream-format";

  /// The position after the events of a response.
  static final String LAST_ID_NAME = "X-Consul-Stream-Position";

  static final Response.HeaderName LAST_ID = Response.HeaderName.of(LAST_ID_NAME);

  /// Marks a response that follows the events which its poll has written directly.
  static final Response.HeaderName CONTINUED = Response.HeaderName.of("X-Consul-Stream-Continued");

  private final ChangeFeeds feeds;

  private final ApiRequest request;
  private final Key prefix;
  private final boolean isFirst;
  private final EventFormat format;
  private final @Nullable ChangeStream localStream;
  private ChangeId after;
  private boolean hasWrittenDirectly;

  /// The permissions with which the poll waits.
  private Caller caller;

  /// Null unless the poll is waiting.
  private @Nullable ChangeFeed feed;

  /// The changes before the wait; null once it has begun.
  private @Nullable ChangeSet seen;

  private ParkedQuery reservation = ParkedQuery.ANSWERED;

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

  static ChangeId positionOf(ApiRequest poll) {
    return ChangeId.parse(poll.query().first(AFTER), AFTER);
  }

  static EventFormat formatOf(ApiRequest poll) {
    return poll.query().first(FORMAT).equals(EventFormat.SSE.name())
        ? EventFormat.SSE
        : EventFormat.NDJSON;
  }

  /// @param wait how long to wait if nothing has changed; zero to answer at once
  void start(Admitted admitted, QueryOptions options, Duration wait) {
    long stateMark = OutputBudget.PROCESS.stateMark();
    request.whenAnswered(
        request.api().gateway().run(admitted, new KvChanges(prefix, after, isFirst), options),
        result -> {
          caller = result.value().caller();
          ChangeSet found = result.value().set();
          ChangeId end = found.end();
          if (found.changes().filter(List::isEmpty).isEmpty()) {
            respond(found, stateMark);
          } else if (wait.isZero()) {
            request.send(head(end).body(format.heartbeat(end.text())));
          } else {
            after = end;
            seen = found;
            // This read holds a place among the blocking queries, and ends the wait as theirs ends.
            QueryOptions reserve =
                ReadOptions.STALE
                    .query(options.queryBytes())
                    .staleForAtMost(
                        Collections.max(List.of(options.toleratedSilence(), Contact.MAX_ELECTION)))
                    .blocking(1, wait);
            request
                .api()
                .gateway()
                .run(
                    admitted,
                    new KvChanges.Reservation(prefix),
                    reserve,
                    ResultEncoder.none(),
                    this);
          }
        });
  }

  private Response head(ChangeId end) {
    Response head =
        request
            .reply(200)
            .header(Response.CONTENT_TYPE, format.mediaType())
            .header(LAST_ID, end.text());
    return hasWrittenDirectly ? head.header(CONTINUED, "true") : head;
  }

  private void respond(ChangeSet found, long stateMark) {
    var events = new ChangeEvents(found, format);
    Response head = head(found.end());
    request.send(
        found.exceeds(HttpLimits.WHOLE_ANSWER_BYTES)
            ? head.longBody(
                out -> Json.write(out, false, events),
                new OutputBudget.Shared(found, found.ownBytes(), stateMark))
            : head.body(Json.bytes(false, events)));
  }

  /// Passes on the changes that the feed has found.
  void deliver(ChangeFeed.Batch batch) {
    if (feed == null || batch.end().index() <= after.index()) {
      return;
    }
    if (batch.firstIndex() <= after.index() || caller.unchanged().isEmpty()) {
      answerNow();
      return;
    }
    after = batch.end();
    byte[] events = batch.events().shared();
    if (localStream != null && localStream.offer(events, batch.endText())) {
      hasWrittenDirectly = true;
    } else {
      stopWaiting();
      request.send(head(batch.end()).body(events));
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
    }
  }

  @Override
  public void answerNow() {
    if (feed != null) {
      answerAgain();
    }
  }

  private void answerAgain() {
    stopWaiting();
    request
        .passes()
        .authorizeAgain(
            () ->
                start(request.passes().admitted().stayingHere(), QueryOptions.STALE, Duration.ZERO),
            request::sendError);
  }

  @Override
  public void onClientDisconnected() {
    stopWaiting();
  }

  @Override
  public void waiting(ParkedQuery wait) {
    reservation = wait;
    if (seen != null) {
      feed = feeds.subscribe(this, request.exchange().loop(), seen, format);
      seen = null;
      if (feed == null) {
        wait.cancel();
        answerAgain();
      } else {
        request.exchange().setPending(this);
      }
    }
  }

  @Override
  public void answer(Indexed<Boolean> expired, Freshness freshness) {
    answerAgain();
  }

  @Override
  public void redirected(Redirect redirect) {
    request.passes().redirected(redirect);
  }

  @Override
  public void fail(RuntimeException failure) {
    stopWaiting();
    request.fail(failure);
  }
}
