package org.consulkv.http.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.ErrorHeaders;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.listener.PacedResponse;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stream of one client. It sends one poll at a time, and the next only when the client has
/// read the events of the last, so a slow client causes no queue. A poll names the position of the
/// stream, so any server can answer it, and a failed one can be repeated.
///
/// Forwarding an open response instead would need a connection to a server for each stream, and
/// would end with that server.
///
/// Threading: confined to the connection's event loop.
public abstract sealed class EventStream implements PendingResponse
    permits ResultStream, ChangeStream, ActivityStream {
  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

  static final String LAST_EVENT_ID = "Last-Event-ID";

  /// Half of the time after which common proxies close an idle connection.
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(30);

  private static final Duration MIN_WAIT = Duration.ofSeconds(1);

  /// Pause after a poll that failed, or returned early without progress; see also
  /// [#pausesAfterChanges].
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  /// Pause after a poll that got status 429, as its `Retry-After` asks.
  private static final Duration REFUSED_PAUSE = Duration.ofSeconds(1);

  /// How long failed polls are repeated. After that, the client should try another agent.
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(20);

  /// Keeps proxies from caching or buffering events.
  private static final byte[] UNBUFFERED =
      "Cache-Control: no-store\r\nX-Accel-Buffering: no\r\n".getBytes(ISO_8859_1);

  final ApiRequest request;
  final EventFormat format;

  /// The id of the last event, or the one after which the client wants to continue.
  String position = "";

  private final Duration wait;
  private @Nullable PacedResponse output;
  private @Nullable PollExchange poll;
  private String polledPosition = "";
  private long earliestRepeatNanos;
  private OptionalLong failingSinceNanos = OptionalLong.empty();
  private boolean transferring;
  private boolean ended;

  EventStream(ApiRequest request, EventFormat format) {
    this.request = request;
    this.format = format;
    wait = heartbeatInterval(request, DEFAULT_WAIT);
  }

  /// @throws ApiException if the request's `wait` is malformed
  static Duration heartbeatInterval(ApiRequest request, Duration byDefault) {
    Duration requested = ReadOptions.maxWait(request.query().first(Parameter.WAIT));
    return requested.isPositive() ? Collections.max(List.of(requested, MIN_WAIT)) : byDefault;
  }

  /// Whether the request asks for a stream, and its route supports that.
  public static boolean isRequestedBy(ApiRequest request) {
    return request.head().methodName().equals("GET")
        && request.route().has(Route.Trait.BLOCKING)
        && request.origin().isEmpty()
        && format(request).isPresent();
  }

  static Optional<EventFormat> format(ApiRequest request) {
    return EventFormat.accepted(request.header(HttpHeaderNames.ACCEPT));
  }

  /// Starts a stream that [is requested][#isRequestedBy].
  ///
  /// @throws ApiException if a parameter of the stream is malformed
  public static void open(ApiRequest request) {
    EventFormat format = format(request).orElseThrow();
    if (request.query().has(Parameter.RAW)) {
      throw ApiRequest.badRequest("Cannot specify ?raw for a stream");
    }
    EventStream stream;
    if (request.route().path().equals(ActivityStream.PATH)) {
      stream = new ActivityStream(request, format);
    } else if (ChangeStream.isRequested(request)) {
      stream = new ChangeStream(request, format);
    } else {
      stream = new ResultStream(request, format);
    }
    request.exchange().setPending(stream);
    stream.poll(false);
  }

  /// The parameters of the next poll, except `wait`.
  ///
  /// @param blocks whether the poll waits for a change
  abstract String parameters(boolean blocks);

  /// Whether the response to a poll is a result and not an error.
  abstract boolean isResult(Response reply);

  /// Writes the events for a result, releases it, and arranges the next poll.
  abstract void deliver(Response reply);

  /// Whether polls keep their minimum interval even if they make progress.
  boolean pausesAfterChanges() {
    return false;
  }

  final void poll(boolean blocks) {
    if (!ended) {
      poll = new PollExchange(this, request.exchange());
      polledPosition = position;
      earliestRepeatNanos = request.api().clock().nanos() + (blocks ? RETRY_PAUSE.toNanos() : 0);
      String path = request.head().target().split("\\?", 2)[0];
      request.readFor(path + "?wait=" + wait.toMillis() + "ms&" + parameters(blocks), poll);
    }
  }

  final boolean hasMovedSincePoll() {
    return !position.equals(polledPosition);
  }

  /// Waits for the next change as soon as the client can take more events.
  final void proceed() {
    long pauseNanos =
        !hasMovedSincePoll() || pausesAfterChanges()
            ? earliestRepeatNanos - request.api().clock().nanos()
            : 0;
    output().whenWritable(() -> pollAfter(pauseNanos, true));
  }

  private void pollAfter(long nanos, boolean blocks) {
    if (nanos <= 0) {
      poll(blocks);
    } else {
      var _ = request.exchange().loop().schedule(() -> poll(blocks), nanos, TimeUnit.NANOSECONDS);
    }
  }

  final void receive(Response reply) {
    poll = null;
    if (ended) {
      reply.release();
    } else if (isResult(reply)) {
      failingSinceNanos = OptionalLong.empty();
      deliver(reply);
    } else if (output == null) {
      ended = true;
      request.send(reply);
    } else if (reply.status() == 429) {
      // The caller's limit or share is the cause, so another agent would not help.
      failingSinceNanos = OptionalLong.empty();
      reply.release();
      pollAfter(REFUSED_PAUSE.toNanos(), true); // one that returns at once would use up the limit
    } else if (reply.status() >= 500 && mayRetry()) {
      reply.release();
      pollAfter(RETRY_PAUSE.toNanos(), false);
    } else {
      byte[] message = reply.takeBody(HttpLimits.WHOLE_ANSWER_BYTES).orElse(new byte[0]);
      ErrorKind kind = reply.errorKind().orElse(ErrorHeaders.usualKind(reply.status()));
      end(reply.status(), kind, new String(message, UTF_8));
    }
  }

  private boolean mayRetry() {
    long now = request.api().clock().nanos();
    long since = failingSinceNanos.orElse(now);
    failingSinceNanos = OptionalLong.of(since);
    return now - since < RETRY_TIMEOUT.toNanos();
  }

  /// The response to the client, whose head is sent at the first call.
  final PacedResponse output() {
    if (output == null) {
      output = begin(request, format);
    }
    return output;
  }

  /// Sends the head of a response that consists of events.
  static PacedResponse begin(ApiRequest request, EventFormat format) {
    Response head = request.reply(200).header(Response.CONTENT_TYPE, format.mediaType());
    return request.exchange().streamPaced(head.headerLines(UNBUFFERED));
  }

  /// Sends the body of a response that consists of events, and arranges the next poll.
  final void passOn(Response reply) {
    if (reply.isLong()) {
      transfer(reply, Response.Framing.NONE, this::proceed);
    } else {
      output().write(reply.takeBody());
      proceed();
    }
  }

  /// Writes the events for a long response on a virtual thread, and releases the response.
  ///
  /// @param then runs on the event loop if all events were written
  final void transfer(Response reply, Response.Framing events, Runnable then) {
    PacedResponse client = output();
    OutputStream out = client.blockingOutput();
    transferring = true;
    request
        .api()
        .mayBlock()
        .execute(() -> {
          Runnable next = client::abort;
          try {
            reply.sendBody(out, events);
            next = then;
          } catch (IOException e) {
            LOG.atDebug()
                .addKeyValue("address", request.clientIp())
                .setCause(e)
                .log("stream was not sent completely");
          } catch (RuntimeException | OutOfMemoryError e) {
            LOG.atError()
                .addKeyValue("address", request.clientIp())
                .setCause(e)
                .log("failed to write stream");
          }
          afterTransfer(next);
        });
  }

  private void afterTransfer(Runnable next) {
    try {
      request
          .exchange()
          .loop()
          .execute(() -> {
            transferring = false;
            next.run();
          });
    } catch (RejectedExecutionException e) {
      LOG.atDebug()
          .addKeyValue("address", request.clientIp())
          .setCause(e)
          .log("stream ended with the listener");
    }
  }

  /// Ends the stream with an error.
  final void end(int status, String message) {
    end(status, ErrorHeaders.usualKind(status), message);
  }

  private void end(int status, ErrorKind kind, String message) {
    onClientDisconnected();
    if (output == null) {
      request.send(Response.text(status, message));
    } else if (transferring) {
      output.abort();
    } else {
      output.write(format.error(status, kind, message));
      output.end();
    }
  }

  @Override
  public final void onClientDisconnected() {
    ended = true;
    if (poll != null) {
      poll.cancel();
      poll = null;
    }
  }

  @Override
  public final void answerNow() {
    if (!ended) {
      end(503, "this agent is stopping");
    }
  }
}
