package org.consulkv.http.read;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Duration;
import java.util.Optional;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.cache.view.ViewAnswer;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.format.text.GoNumberParser;
import org.jspecify.annotations.Nullable;

/// How a client wants a read to be answered: consistency, blocking and caching.
///
/// @param maxStale largest staleness of a stale read; empty for any
/// @param index the index that the client knows; 0 for a read that does not block
/// @param maxWait the requested wait of a blocking query; zero or less for the default
/// @param streams whether the response has the headers of Consul's streaming backend
/// @param cached the value of the header `X-Cache`
/// @param maxLeaderless for how long there may have been no leader if the current state is returned
///   without one; negative if it must not be
/// @param ofView how recent the answer is; null if the present contact of this server says that
public record ReadOptions(
    Consistency consistency,
    Optional<Duration> maxStale,
    long index,
    Duration maxWait,
    boolean streams,
    CacheStatus cached,
    Duration maxLeaderless,
    ReplicaStatus.@Nullable Contact ofView) {
  public static final ReadOptions PLAIN = new ReadOptions(Consistency.DEFAULT, 0, Duration.ZERO);

  public static final ReadOptions STALE = new ReadOptions(Consistency.STALE, 0, Duration.ZERO);

  public ReadOptions(Consistency consistency, long index, Duration maxWait) {
    this(
        consistency,
        Optional.empty(),
        index,
        maxWait,
        false,
        CacheStatus.NO,
        QueryOptions.NEVER,
        null);
  }

  /// Reads the parameters and headers of a request.
  ///
  /// @throws ApiException if a parameter or `Cache-Control` is malformed, or two parameters
  ///   contradict each other
  public static ReadOptions of(ApiRequest request) {
    String cacheControl = request.header(HttpHeaderNames.CACHE_CONTROL);
    if (!cacheControl.isEmpty()) {
      var _ = CacheControl.of(cacheControl);
    }
    return of(request.query());
  }

  /// Reads the parameters of a request.
  public static ReadOptions of(QueryString query) {
    if (query.isEmpty()) {
      return PLAIN;
    }
    Duration maxWait = maxWait(query.first("wait"));
    long index = index(query.first("index"));
    Optional<Duration> maxStale = maxStale(query.first("max_stale"));
    Consistency consistency = consistency(query, maxStale.isPresent());
    return new ReadOptions(
        consistency, maxStale, index, maxWait, false, CacheStatus.NO, QueryOptions.NEVER, null);
  }

  private static long index(String text) {
    if (text.isEmpty()) {
      return 0;
    }
    if (!GoNumberParser.isUnsigned(text)) {
      throw ApiRequest.badRequest("Invalid index");
    }
    long index = Long.parseUnsignedLong(text);
    return index < 0 ? Long.MAX_VALUE : index;
  }

  /// Parses the value of `?wait`; zero if it is empty.
  public static Duration maxWait(String text) {
    if (text.isEmpty()) {
      return Duration.ZERO;
    }
    try {
      return GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw ApiRequest.badRequest("Invalid wait time");
    }
  }

  private static Optional<Duration> maxStale(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(GoDuration.parse(text));
    } catch (IllegalArgumentException e) {
      throw ApiRequest.badRequest("Invalid max_stale value " + Quoting.go(text));
    }
  }

  private static Consistency consistency(QueryString query, boolean bounded) {
    boolean stale = bounded || query.has("stale");
    boolean consistent = query.has("consistent");
    if (stale && consistent) {
      throw ApiRequest.badRequest("Cannot specify ?stale with ?consistent, conflicting semantics.");
    }
    if (consistent && query.has("cached")) {
      throw ApiRequest.badRequest(
          "Cannot specify ?cached with ?consistent, conflicting semantics.");
    }
    return stale ? Consistency.STALE : consistent ? Consistency.CONSISTENT : Consistency.DEFAULT;
  }

  /// The same, with the headers of the streaming backend.
  public ReadOptions streaming() {
    return new ReadOptions(
        consistency, maxStale, index, maxWait, true, cached, maxLeaderless, ofView);
  }

  /// For a read whose result also changes with time, which no index shows.
  public ReadOptions withoutBlocking() {
    return new ReadOptions(
        consistency, maxStale, 0, Duration.ZERO, false, cached, maxLeaderless, ofView);
  }

  ReadOptions staleForAtMost(Duration age) {
    return new ReadOptions(
        Consistency.STALE,
        Optional.of(age),
        index,
        maxWait,
        streams,
        cached,
        maxLeaderless,
        ofView);
  }

  ReadOptions with(CacheStatus status) {
    return new ReadOptions(
        consistency, maxStale, index, maxWait, streams, status, maxLeaderless, ofView);
  }

  /// The same, for a client that accepts the current state after so long without a leader.
  ReadOptions withoutLeaderFor(Duration limit) {
    return new ReadOptions(consistency, maxStale, index, maxWait, streams, cached, limit, ofView);
  }

  ReadOptions reporting(ReplicaStatus.Contact contact) {
    return new ReadOptions(
        consistency, maxStale, index, maxWait, streams, cached, maxLeaderless, contact);
  }

  /// The options as the headers of a response report them.
  ReadOptions answered(Freshness freshness) {
    return switch (freshness) {
      case STALE, BEHIND -> this;
      case CURRENT ->
          consistency != Consistency.STALE
              ? this
              : new ReadOptions(
                  Consistency.DEFAULT,
                  maxStale,
                  index,
                  maxWait,
                  streams,
                  cached,
                  maxLeaderless,
                  ofView);
      case LEADERLESS ->
          new ReadOptions(
              Consistency.STALE,
              maxStale,
              index,
              maxWait,
              streams,
              CacheStatus.HIT,
              maxLeaderless,
              ofView);
    };
  }

  /// The options as the headers of a response from the cache report them.
  ReadOptions answered(ViewAnswer<?> answer) {
    CacheStatus status = isCached() && !answer.wasKnown() ? CacheStatus.MISS : cached;
    // The headers of the streaming backend would hide the age of a stale answer.
    boolean isStreamed = streams && answer.source() != ViewAnswer.Source.LAST_KNOWN;
    return new ReadOptions(
            consistency,
            maxStale,
            index,
            maxWait,
            isStreamed,
            status,
            maxLeaderless,
            answer.contact())
        .answered(
            switch (answer.source()) {
              case LEADER -> Freshness.CURRENT;
              case SERVER -> Freshness.STALE;
              case LAST_KNOWN -> Freshness.LEADERLESS;
            });
  }

  /// The options for the gateway, without a wait.
  public QueryOptions query(long queryBytes) {
    return query(queryBytes, 0);
  }

  QueryOptions query(long queryBytes, long waitNanos) {
    return new QueryOptions(
        consistency,
        maxStale.orElse(QueryOptions.ANY_AGE),
        0,
        maxLeaderless,
        index,
        waitNanos,
        queryBytes);
  }

  /// Whether the client sent `?cached`.
  public boolean isCached() {
    return cached != CacheStatus.NO;
  }

  /// Whether this is a blocking query.
  public boolean blocks() {
    return index != 0;
  }

  /// The value of the header `X-Consul-Effective-Consistency`.
  public String effective() {
    return switch (consistency) {
      case DEFAULT -> "leader";
      case CONSISTENT -> "consistent";
      case STALE -> "stale";
    };
  }

  /// The value of the header `X-Cache`. On a server, even a "cached" response is as recent as any
  /// other, unless there is no leader.
  public enum CacheStatus {
    /// The client did not send `?cached`, so the header is omitted.
    NO,
    /// The first request of this query.
    MISS,
    /// A repeated query.
    HIT
  }
}
