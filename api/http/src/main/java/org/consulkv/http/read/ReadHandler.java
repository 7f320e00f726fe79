package org.consulkv.http.read;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.cache.view.ViewReads;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.ViewedRequests;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.gateway.ServerTokens;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.jspecify.annotations.Nullable;

/// Translates the options of reads for the gateway, and their results into responses.
///
/// Threading: thread-safe; each read belongs to its connection's event loop.
public final class ReadHandler {
  /// Largest memory of a compiled filter per character of its text.
  private static final int COMPILED_BYTES = 16;

  private final Supplier<ReplicaStatus.Contact> contact;
  private final LongSupplier timeline;
  private final Optional<ServerTokens> permissions;
  private final WaitTimes times;
  private final Function<Duration, Optional<Duration>> serverLimit;
  private final Counter queries;

  private final ViewReads views;

  private final ResponseCache responseCache =
      new ResponseCache(() -> HeapShare.RESPONSES.bytes() / 8 * 7);
  private final CachedReadHistory cachedReads =
      new CachedReadHistory(() -> HeapShare.RESPONSES.bytes() / 8);

  /// @param contact reports when this agent last heard from the leader
  /// @param timeline the id of that of this server's state; 0 without one
  /// @param permissions empty on a client agent
  /// @param serverLimit the time after which servers end a query that requests a given wait
  public ReadHandler(
      Supplier<ReplicaStatus.Contact> contact,
      LongSupplier timeline,
      Optional<ServerTokens> permissions,
      WaitTimes times,
      Function<Duration, Optional<Duration>> serverLimit,
      Counter queries,
      ViewReads views) {
    this.views = views;
    this.serverLimit = serverLimit;
    this.contact = contact;
    this.timeline = timeline;
    this.permissions = permissions;
    this.queries = queries;
    this.times = times;
  }

  /// Reads the options of a request. Reads about services may be stale by default, up to
  /// `discovery_max_stale`.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if a parameter is malformed, or two
  ///   contradict each other
  public ReadOptions options(ApiRequest request) {
    ReadOptions requested = ReadOptions.of(request);
    Duration maxStale =
        requested.consistency() == Consistency.DEFAULT ? maxStaleByDefault(request) : null;
    return maxStale == null ? requested : requested.staleForAtMost(maxStale);
  }

  private static @Nullable Duration maxStaleByDefault(ApiRequest request) {
    Duration maxStale = request.head().settings().discoveryMaxStale();
    return maxStale.isZero()
            || !request.route().has(Route.Trait.REPORTS_CONSISTENCY)
            || (!request.query().isEmpty() && request.query().has("leader"))
        ? null
        : maxStale;
  }

  /// Estimated memory of a query: its text and the compiled filter.
  public static long queryBytes(ApiRequest request) {
    return (long) request.head().target().length() * COMPILED_BYTES;
  }

  /// Answers a read with the options of the request.
  public <T> void answer(ApiRequest request, Read<T> read, ResponseFormat<T> format) {
    answer(request, options(request), read, format);
  }

  /// Answers a read.
  ///
  /// @param format a constant or a record, so that equal requests share their response
  public <T> void answer(
      ApiRequest request, ReadOptions options, Read<T> read, ResponseFormat<T> format) {
    answer(request, options, query(request, options), read, format);
  }

  /// As [#answer(ApiRequest, ReadOptions, Read, ResponseFormat)], with changed options for the
  /// gateway.
  public <T> void answer(
      ApiRequest request,
      ReadOptions options,
      QueryOptions query,
      Read<T> read,
      ResponseFormat<T> format) {
    var encoder = new Formatter<>(format, request.head().pretty(), !selectsByContent(request));
    queries.add(1);
    if (ViewedRequests.includes(request.head())
        && read instanceof ViewRead<?, T> viewed
        && viewed.subject().filter(subject -> ViewedRead.applies(options, subject)).isPresent()) {
      new ViewedRead<T>(this, request, options, withinServerLimit(options, query))
          .start(views, viewed, encoder);
      return;
    }
    Reader<ReadResult<T>> reader =
        query.blocks()
            ? new BlockedRead<>(this, request, options)
            : new ImmediateRead<>(request, options);
    request.api().gateway().run(request.passes().admitted(), read, query, encoder, reader);
  }

  public WaitTimes times() {
    return times;
  }

  /// A query that the cache answers waits no longer than it would on a server.
  private QueryOptions withinServerLimit(ReadOptions options, QueryOptions query) {
    if (!query.blocks()) {
      return query;
    }
    return serverLimit
        .apply(options.maxWait())
        .filter(limit -> limit.toNanos() < query.waitNanos())
        .map(limit -> Duration.ofNanos(Math.min(query.waitNanos(), times.withExtra(limit))))
        .map(wait -> query.blocking(query.index(), wait))
        .orElse(query);
  }

  /// The options for the gateway, with the wait of a blocking query.
  private QueryOptions query(ApiRequest request, ReadOptions options) {
    return options.query(
        queryBytes(request), options.blocks() ? Math.max(1, waitNanos(options.maxWait())) : 0);
  }

  /// Runs a read without blocking, for an endpoint that builds its response itself.
  ///
  /// @param then gets the result, and the options as the headers must report them
  public <T> void read(
      ApiRequest request, ReadOptions options, Read<T> read, BiConsumer<T, ReadOptions> then) {
    Admitted admitted = request.passes().admitted();
    request.whenAnswered(
        request.api().gateway().run(admitted, read, options.query(queryBytes(request))),
        found -> then.accept(found.value().value(), answered(options, found.freshness())));
  }

  /// As [#read], for an action that is a query.
  public <R> void run(
      ApiRequest request, ReadOptions options, Action<R> action, BiConsumer<R, ReadOptions> then) {
    if (ViewedRequests.includes(request.head())
        && action instanceof ResultSubject.Whole<?> subject
        && ViewedRead.applies(options, subject)) {
      @SuppressWarnings("unchecked") // both types are that of the action's result
      var cacheable = (ResultSubject.Whole<R>) subject;
      ViewedRead.run(views.views(), request, options, cacheable, then);
      return;
    }
    Admitted admitted = request.passes().admitted();
    request.whenAnswered(
        request.api().gateway().run(admitted, action, options.query(0)),
        result -> then.accept(result.value(), answered(options, result.freshness())));
  }

  /// The options as the headers of a read that has not waited report them.
  private ReadOptions answered(ReadOptions options, Freshness freshness) {
    ReadOptions answered = options.answered(freshness);
    return freshness.lacksLeader() ? answered.reporting(contact.get().withoutLeader()) : answered;
  }

  /// Whether the permissions of a blocking query have changed on its way to this server's wait.
  boolean hasMissedPermissions(ApiRequest request, long index) {
    return permissions.isPresent()
        && permissions
            .get()
            .haveChanged(request.passes().admitted().caller(), index, request.passes().age());
  }

  /// These parameters are applied before the permissions.
  private static boolean selectsByContent(ApiRequest request) {
    QueryString query = request.query();
    return !query.isEmpty() && (query.has("filter") || query.has("node-meta") || query.has("tag"));
  }

  private record Formatter<T>(ResponseFormat<T> format, boolean pretty, boolean reportsRemoval)
      implements ResultEncoder<T, ReadResult<T>> {
    @Override
    public ReadResult<T> encode(T value, boolean filtered) {
      return new ReadResult<>(value, format, pretty, filtered);
    }

    @Override
    public ReadResult<T> belowThreshold(ReadResult<T> response) {
      return response.asBelowThreshold();
    }
  }

  /// Answers a read of the caller's own token, on a route that is open to everybody. Only a token
  /// that exists can wait for changes, and its deletion ends the wait, whatever the index.
  public <T> void answerOwnToken(
      ApiRequest request, Read<Optional<T>> token, ResponseFormat<Optional<T>> format) {

    ReadOptions options = options(request);
    if (!options.blocks()) {
      answer(request, options, token, format);
      return;
    }
    read(
        request,
        options,
        token,
        (found, _) -> {
          if (found.isEmpty()) {
            answer(request, options, options.query(0), token, format);
          } else {
            request.passes().authenticate(() -> answer(request, options, token, format));
          }
        });
  }

  /// Adds to the options whether the response counts as cached, if the client sent `?cached`.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if `Cache-Control` is malformed
  public ReadOptions cached(ApiRequest request, ReadOptions options, Object query) {
    return cachedReads.cached(request, options, query);
  }

  /// Options for a read that behaves as if the client had sent `?cached`.
  ///
  /// @param subject distinguishes the reads of one route
  public ReadOptions alwaysCached(ApiRequest request, String subject) {
    String key = request.route().path() + " " + subject;
    return cachedReads.alwaysCached(request, ReadOptions.PLAIN, key, 2L * key.length());
  }

  /// The actual wait of a blocking query, with a random extra.
  ///
  /// @param maxWait the requested wait; zero or less for the default
  public long waitNanos(Duration maxWait) {
    return times.nanos(maxWait);
  }

  /// Sends the result of a read that does not block.
  ///
  /// Threading: the request's event loop.
  private final class ImmediateRead<T> implements Reader<ReadResult<T>> {
    private final ApiRequest request;
    private final ReadOptions options;

    ImmediateRead(ApiRequest request, ReadOptions options) {
      this.request = request;
      this.options = options;
    }

    @Override
    public void answer(Indexed<ReadResult<T>> result, Freshness freshness) {
      try {
        ReadResult<T> found = result.value();
        Response reply =
            head(
                request.reply(found.status()),
                request.route(),
                answered(options, freshness),
                result,
                found.isFiltered() && request.passes().hasToken());
        if (wantsTimeline(request)) {
          addTimeline(reply);
        }
        request.send(found.addTo(reply, request.exchange().allocator()));
      } catch (RuntimeException failure) {
        fail(failure);
      }
    }

    @Override
    public void redirected(Redirect redirect) {
      request.passes().redirected(redirect);
    }

    @Override
    public void fail(RuntimeException failure) {
      request.fail(failure);
    }

    @Override
    public Indexed<ReadResult<T>> cached(
        Object query, Object version, Supplier<Indexed<ReadResult<T>>> evaluation) {
      return cachedResult(request, query, version, evaluation);
    }

    @Override
    public void waiting(ParkedQuery wait) {
      request
          .exchange()
          .setPending(
              new PendingResponse() {
                @Override
                public boolean isForChange() {
                  return false;
                }

                @Override
                public void onClientDisconnected() {
                  wait.cancel();
                }

                // The response follows by itself.
                @Override
                public void answerNow() {}
              });
    }
  }

  <T> Indexed<ReadResult<T>> cachedResult(
      ApiRequest request,
      Object query,
      Object version,
      Supplier<Indexed<ReadResult<T>>> evaluation) {
    return responseCache.get(
        query, queryBytes(request), version, request.exchange().allocator(), evaluation);
  }

  /// Adds the headers of a read's response.
  ///
  /// @param hasToken whether the caller sent a token, and is therefore informed about filtered
  ///   results
  <T> Response head(
      Response reply,
      Route route,
      ReadOptions options,
      Indexed<ReadResult<T>> result,
      boolean hasToken) {
    queryHeaders(reply, options, result.index());
    if (hasToken && result.value().isFiltered()) {
      reply.header(Headers.FILTERED, "true");
    }
    if (result.value().isBelowThreshold()) {
      reply.header(Headers.BELOW_THRESHOLD, "true");
    }
    if (route.has(Route.Trait.REPORTS_CONSISTENCY)) {
      reply.header(Headers.CONSISTENCY, options.effective());
    }
    return reply;
  }

  static boolean wantsTimeline(ApiRequest request) {
    return !request.header(Headers.WANTS_TIMELINE).isEmpty();
  }

  /// For a result from this server's state. A restore since the evaluation does no harm, because it
  /// lowers no index.
  void addTimeline(Response reply) {
    addTimeline(reply, timeline.getAsLong());
  }

  static void addTimeline(Response reply, long id) {
    if (id != 0) {
      reply.header(Headers.TIMELINE, Long.toHexString(id));
    }
  }

  /// Adds the headers with the index and the state of the leader, and those of [#cacheHeaders].
  public Response queryHeaders(Response reply, ReadOptions options, long index) {

    reply.index(index);
    var _ = cacheHeaders(reply, options);
    if (options.streams()) {
      return reply.headerLines(Headers.STREAMED);
    }
    return leaderHeaders(reply, options).headerLines(Headers.QUERY_BACKEND);
  }

  /// Adds `X-Cache` and `Age` if the client sent `?cached`.
  public Response cacheHeaders(Response reply, ReadOptions options) {

    return switch (options.cached()) {
      case NO -> reply;
      case MISS -> reply.cacheMiss();
      case HIT -> reply.cacheHit(age(options));
    };
  }

  private long age(ReadOptions options) {
    boolean hasAge = options.ofView() != null || options.consistency() == Consistency.STALE;
    return hasAge ? contact(options).last().toSeconds() : 0;
  }

  private ReplicaStatus.Contact contact(ReadOptions options) {
    return options.ofView() != null ? options.ofView() : contact.get();
  }

  /// Adds `X-Consul-KnownLeader` and `X-Consul-LastContact`.
  public Response leaderHeaders(Response reply, ReadOptions options) {

    if (options.consistency() != Consistency.STALE) {
      return reply.headerLines(Headers.LEADER_IS_HERE);
    }
    ReplicaStatus.Contact leader = contact(options);
    if (leader.isCurrent()) {
      return reply.headerLines(Headers.LEADER_IS_HERE);
    }
    return reply
        .header(Headers.KNOWN_LEADER, String.valueOf(leader.knownLeader()))
        .header(Headers.LAST_CONTACT, TimeUnit.NANOSECONDS.toMillis(leader.last().toNanos()));
  }
}
