package org.consulkv.protocol.watch;

import java.time.Duration;
import java.util.function.UnaryOperator;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.jspecify.annotations.Nullable;

/// The position of a repeated blocking query. [#send] drives it; [#next], [#answered] and [#pause]
/// are its steps.
///
/// An index means nothing in a cluster that has replaced the former one, where a query would sleep
/// through all changes below it. That can happen without a failed request: while a handler runs, or
/// behind a load balancer. So each long wait follows a short one that has found no change.
///
/// Threading: confined to one thread at a time.
public final class QueryCursor {
  private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

  /// A wait up to this one ends soon enough without a short one before it.
  private static final Duration MODERATE_WAIT = Duration.ofSeconds(10);

  /// Paces an agent that answers at once without news.
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  private final Kind kind;
  private State state = State.UNKNOWN;
  private String position = "";
  private @Nullable String token;
  private long sentNanos;
  private boolean isShort;
  private boolean hasNews = true;

  /// What identifies a response.
  public enum Kind {
    /// An index that grows.
    INDEX,
    /// An index without order, as in the list of events.
    UNORDERED_INDEX,
    /// The hash of data of the agent itself.
    HASH
  }

  private enum State {
    /// The next read does not wait.
    UNKNOWN,
    /// The next wait is short.
    UNCONFIRMED,
    /// A short wait has found no change.
    CONFIRMED
  }

  public QueryCursor() {
    this(Kind.INDEX);
  }

  public QueryCursor(Kind kind) {
    this.kind = kind;
  }

  /// Sends a new request as the next query. The caller checks the status, and calls [#reset] if it
  /// cannot use the body.
  ///
  /// @param wait the longest wait; the response may come earlier without a change
  public Response send(Request request, Duration wait) throws InterruptedException {
    Transport transport = request.transport();
    Duration pause = pause(transport.clock().nanos());
    if (!pause.isZero()) {
      transport.clock().pause(pause.compareTo(wait) < 0 ? pause : wait);
    }
    BlockingQuery query = next(transport.token(), wait, transport.clock().nanos());
    Response response = null;
    try {
      response = (query == null ? request : request.blocking(query)).send();
      if (response.status() == 200 || response.status() == 404) {
        answered(positionOf(response));
      } else {
        reset();
      }
      return response;
    } catch (RuntimeException e) {
      reset();
      if (response != null) {
        response.close();
      }
      throw e;
    }
  }

  /// For a caller that sends and paces its reads: records the index of the last one, and returns
  /// what makes the next one wait.
  public UnaryOperator<Request> after(String index, Transport transport, Duration wait) {
    answered(index);
    BlockingQuery query = next(transport.token(), wait, transport.clock().nanos());
    return request -> query == null ? request : request.blocking(query);
  }

  /// The index or the hash of a response.
  public String positionOf(Response response) {
    return response.header(kind == Kind.HASH ? "X-Consul-ContentHash" : "X-Consul-Index");
  }

  /// Records the token of the next read. Another one may see other data at the same index.
  public void useToken(String current) {
    if (token != null && !token.equals(current)) {
      reset();
    }
    token = current;
  }

  /// Begins a query, and returns what makes it wait; null if it must not wait.
  public @Nullable BlockingQuery next(String currentToken, Duration wait, long nowNanos) {
    useToken(currentToken);
    sentNanos = nowNanos;
    isShort = state == State.UNCONFIRMED && kind == Kind.INDEX && wait.compareTo(MODERATE_WAIT) > 0;
    if (state == State.UNKNOWN) {
      return null;
    }
    return kind == Kind.HASH
        ? BlockingQuery.afterHash(position, wait)
        : BlockingQuery.afterIndex(Response.parseIndex(position), isShort ? SHORT_WAIT : wait);
  }

  /// Records the index of a response, or sets where to start.
  public void answered(long index) {
    answered(Long.toUnsignedString(index));
  }

  /// Records the index or the hash of a response.
  public void answered(String next) {
    boolean wentBack =
        kind == Kind.INDEX
            && Long.compareUnsigned(Response.parseIndex(next), Response.parseIndex(position)) < 0;
    hasNews = !wentBack && !next.equals(position);
    if (wentBack || next.isEmpty()) {
      reset();
    } else {
      position = next;
      state = isShort && !hasNews ? State.CONFIRMED : State.UNCONFIRMED;
    }
  }

  /// Records that the result differs from the last one, as it can at the same index in another
  /// cluster.
  public void resultChanged() {
    hasNews = true;
    if (state == State.CONFIRMED) {
      state = State.UNCONFIRMED;
    }
  }

  /// Makes the next read answer at once. After a failure, the agent may be a new one with smaller
  /// indexes.
  public void reset() {
    state = State.UNKNOWN;
    position = "";
  }

  /// How long to pause before the next query.
  public Duration pause(long nowNanos) {
    Duration rest = MIN_INTERVAL.minusNanos(nowNanos - sentNanos);
    return hasNews || rest.isNegative() ? Duration.ZERO : rest;
  }
}
