package org.consulkv.http.read;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.http.listener.Response;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RequestRouting;
import org.consulkv.http.route.Route;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.metrics.Metrics.Counter;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.blocking.QueryEvaluator.Place;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.operation.PreparedRead;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.consulkv.state.radix.RowMeter;
import org.jspecify.annotations.Nullable;

/// Answers reads: immediately, or as blocking queries. Handles consistency, access control, caching
/// and headers for all endpoints.
///
/// Threading: thread-safe; each read belongs to its connection's event loop.
public final class ReadHandler {
  /// Largest memory of a compiled filter per character of its text.
  private static final int COMPILED_BYTES = 16;

  private final Supplier<ReadBarrier.Contact> contact;
  private final RequestRouting routing;
  private final WaitTimes times;
  private final Counter queries;
  private final ResponseCache responseCache = new ResponseCache(HeapShare.ANSWERS.bytes());
  private final CachedReadHistory cachedReads =
      new CachedReadHistory(HeapShare.QUESTIONS_ASKED.bytes());

  /// Whether a leader has confirmed once that the state was up to date.
  private volatile boolean wasCurrent;

  /// @param contact reports when this agent last heard from the leader
  public ReadHandler(
      Supplier<ReadBarrier.Contact> contact,
      RequestRouting routing,
      RandomSource randomSource,
      Duration defaultWait,
      Duration maxWait,
      Counter queries) {

    this.contact = contact;
    this.routing = routing;
    this.queries = queries;
    times = new WaitTimes(randomSource, defaultWait, maxWait);
  }

  /// Reads the options of a request. If a stale read is allowed but this server is further behind
  /// than `max_stale`, the leader is asked instead. Reads about services may be stale by default,
  /// up to `discovery_max_stale`.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if a parameter is malformed, or two
  ///   contradict each other
  public ReadOptions options(ApiRequest request) {
    ReadOptions requested = ReadOptions.of(request);
    Duration maxStale = requested.maxStale().orElse(null);
    if (maxStale == null && requested.consistency() == Consistency.DEFAULT) {
      maxStale = maxStaleByDefault(request);
    }
    if (maxStale == null) {
      return requested;
    }
    boolean tooOld = contact.get().last().compareTo(maxStale) > 0;
    return requested.with(tooOld ? Consistency.DEFAULT : Consistency.STALE);
  }

  private static @Nullable Duration maxStaleByDefault(ApiRequest request) {
    Duration maxStale = request.settings().discoveryMaxStale();
    return maxStale.isZero()
            || !request.route().has(Route.Trait.REPORTS_CONSISTENCY)
            || (!request.query().isEmpty() && request.query().has("leader"))
        ? null
        : maxStale;
  }

  /// Estimated memory of a query: its text and the compiled filter.
  public static long queryBytes(ApiRequest request) {
    return (long) request.target().length() * COMPILED_BYTES;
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
    var encoder = new Formatter<>(format, request.pretty(), !selectsByContent(request));
    routing.require(request);
    Supplier<PreparedRead<ReadResult<T>>> prepare =
        () -> request.api().operations().prepare(request.caller(), read, encoder);
    Caller first = request.caller();
    PreparedRead<ReadResult<T>> prepared = prepare.get();
    queries.add(1);
    afterBarrier(
        request,
        options,
        effective ->
            evaluate(
                request,
                effective,
                request.caller().hasSamePermissionsAs(first) ? prepared : prepare.get(),
                prepare));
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
  }

  /// Answers a read of the caller's own token, on a route that is open to everybody. Only a token
  /// that exists can wait for changes, and its deletion ends the wait, whatever the index.
  public <T> void answerOwnToken(
      ApiRequest request, Read<Optional<T>> token, ResponseFormat<Optional<T>> format) {
    routing.require(request);
    ReadOptions options = options(request);
    PreparedRead<ReadResult<Optional<T>>> read =
        request
            .api()
            .operations()
            .prepare(request.caller(), token, new Formatter<>(format, request.pretty(), false));
    afterBarrier(
        request,
        options,
        () -> {
          Indexed<ReadResult<Optional<T>>> now = read.pin().evaluate(Place.OWN_THREAD);
          if (options.blocks() && now.value().value().isPresent()) {
            queries.add(1);
            var parked = new BlockedRead<Optional<T>>(this, request, options);
            parked.ask(read, times.nanos(options.maxWait()));
            parked.watchPermissions(request, () -> read);
          } else {
            send(request, request.route(), options, now);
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

  /// Runs the step when the state is as recent as the client requires, which may be immediately.
  public void afterBarrier(ApiRequest request, ReadOptions options, Runnable step) {
    afterBarrier(request, options, _ -> step.run());
  }

  /// Runs the step when the state is as recent as the client requires. If there is no leader and
  /// the client accepts cached responses, the step runs with options that say so.
  public void afterBarrier(ApiRequest request, ReadOptions options, Consumer<ReadOptions> step) {
    if (allowsMissingLeader(options) && !contact.get().knownLeader()) {
      step.accept(options.withoutLeader());
      return;
    }
    CompletableFuture<Void> barrier = request.api().operations().barrier(options.consistency());
    if (barrier.isDone() && !barrier.isCompletedExceptionally()) {
      current(options, step);
      return;
    }
    request.follow(
        barrier.handle((_, failure) -> Optional.ofNullable(failure)),
        failure -> {
          if (failure.isEmpty()) {
            request.authorize(); // tokens and policies may have changed in the meantime
            current(options, step);
          } else if (allowsMissingLeader(options) && isLeaderMissing(failure.get())) {
            step.accept(options.withoutLeader());
          } else {
            request.fail(failure.get());
          }
        });
  }

  private void current(ReadOptions options, Consumer<ReadOptions> step) {
    if (!wasCurrent && options.consistency() != Consistency.STALE) {
      wasCurrent = true;
    }
    step.accept(options);
  }

  private static boolean isLeaderMissing(Throwable failure) {
    return ApiErrors.asApi(failure).kind() == ErrorKind.NO_LEADER
        && !UnusableStateException.caused(failure);
  }

  /// Whether the current state may be returned without a leader. A server that was never up to date
  /// may have an empty state.
  private boolean allowsMissingLeader(ReadOptions options) {
    return wasCurrent
        && !options.maxLeaderless().isNegative()
        && options.maxLeaderless().compareTo(contact.get().last()) >= 0;
  }

  /// @param again prepares the read for the caller's current permissions
  private <T> void evaluate(
      ApiRequest request,
      ReadOptions options,
      PreparedRead<ReadResult<T>> read,
      Supplier<PreparedRead<ReadResult<T>>> again) {
    if (options.blocks()) {
      var parked = new BlockedRead<T>(this, request, options);
      parked.ask(read, times.nanos(options.maxWait()));
      if (request.isAuthenticated()) {
        parked.watchPermissions(request, again);
      }
      return;
    }
    Indexed<ReadResult<T>> result;
    try {
      result = evaluate(request, read, read.pin(), Place.EVENT_LOOP);
    } catch (RowMeter.Exceeded isLong) {
      Caller caller = request.caller();
      var pending =
          new LongRead<T>(
              request,
              found -> sendIfStillPermitted(request, options, caller, found),
              request::fail);
      evaluateLater(request, read, read::pin, pending);
      request.exchange().setPending(pending);
      return;
    }
    send(request, request.route(), options, result);
  }

  /// The result is from a later state than the permissions that it was filtered with.
  private <T> void sendIfStillPermitted(
      ApiRequest request, ReadOptions options, Caller caller, Indexed<ReadResult<T>> result) {
    request.authorize();
    if (request.caller().hasSamePermissionsAs(caller)) {
      send(request, request.route(), options, result);
    } else {
      request.answerHere();
    }
  }

  /// Evaluates a read on another thread, unless its client has disconnected by then.
  ///
  /// @throws ApiException if too many are waiting for that
  <T> void evaluateLater(
      ApiRequest request,
      PreparedRead<ReadResult<T>> read,
      Supplier<PreparedRead.Pinned<ReadResult<T>>> state,
      LongRead<T> pending) {
    request
        .api()
        .operations()
        .evaluateLater(
            queryBytes(request),
            () -> pending.run(() -> evaluate(request, read, state.get(), Place.OWN_THREAD)));
  }

  <T> Indexed<ReadResult<T>> evaluate(
      ApiRequest request,
      PreparedRead<ReadResult<T>> read,
      PreparedRead.Pinned<ReadResult<T>> state,
      Place place) {
    Object version = state.version();
    return version == null
        ? state.evaluate(place)
        : responseCache.get(
            read,
            queryBytes(request),
            version,
            request.exchange().allocator(),
            () -> state.evaluate(place));
  }

  private <T> void send(
      ApiRequest request, Route route, ReadOptions options, Indexed<ReadResult<T>> result) {
    ReadResult<T> found = result.value();
    Response reply =
        head(
            request.reply(found.status()),
            route,
            options,
            result,
            found.isFiltered() && request.hasToken());
    request.send(found.addTo(reply, request.exchange().allocator()));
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
    if (route.has(Route.Trait.REPORTS_CONSISTENCY)) {
      reply.header(Headers.CONSISTENCY, options.effective());
    }
    return reply;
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
      case MISS -> reply.cache(Response.CacheStatus.MISS);
      case HIT -> reply.cache(new Response.CacheStatus(true, age(options)));
    };
  }

  private long age(ReadOptions options) {
    return options.consistency() == Consistency.STALE ? contact.get().last().toSeconds() : 0;
  }

  /// Adds `X-Consul-KnownLeader` and `X-Consul-LastContact`.
  public Response leaderHeaders(Response reply, ReadOptions options) {
    if (options.consistency() != Consistency.STALE) {
      return reply.headerLines(Headers.LEADER_IS_HERE);
    }
    ReadBarrier.Contact leader = contact.get();
    if (leader.isCurrent()) {
      return reply.headerLines(Headers.LEADER_IS_HERE);
    }
    return reply
        .header(Headers.KNOWN_LEADER, String.valueOf(leader.knownLeader()))
        .header(Headers.LAST_CONTACT, TimeUnit.NANOSECONDS.toMillis(leader.last().toNanos()));
  }
}
