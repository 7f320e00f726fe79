package org.consulkv.http.forward;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.CacheControl;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.Route;
import org.consulkv.node.acl.Authenticator;
import org.consulkv.node.cache.AgentCache;
import org.consulkv.node.cache.CacheKey;
import org.consulkv.node.cache.CacheLimits;
import org.consulkv.node.cache.CachedResponse;
import org.consulkv.node.cache.CachedResponse.Freshness;
import org.consulkv.node.cache.DeniedException;
import org.consulkv.node.cache.Fetcher;
import org.consulkv.node.cache.Fetcher.FetchResult;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.permission.Denial;

/// Caches responses of other agents for requests with `?cached`.
///
/// Threading: thread-safe.
final class CachingForwarder {
  /// Estimated memory of a cached response in addition to its content.
  private static final int OVERHEAD_BYTES = 1024;

  private static final int OK = 200;
  private static final int FORBIDDEN = 403;

  private final Router router;
  private final ForwardTimeouts timeouts;
  private final AgentCache<ForwardedResponse> cache;

  CachingForwarder(Router router, ForwardTimeouts timeouts, CacheLimits limits) {
    this.router = router;
    this.timeouts = timeouts;
    cache = router.cache(limits, CachingForwarder::fetched);
  }

  /// The key of a cached response: requests with equal keys get the same response.
  ///
  /// @param headers the token, and others that the response depends on
  /// @param origin includes the client's address only if the response depends on it
  private record CacheEntryKey(String target, List<String> headers, RequestOrigin origin)
      implements CacheKey {
    @Override
    public long bytes() {
      return target.length() + headers.stream().mapToLong(String::length).sum();
    }
  }

  /// An error response, or one that is too long. Neither is cached.
  private static final class ErrorResponseException extends RuntimeException {
    private final transient ForwardedResponse answer;

    ErrorResponseException(ForwardedResponse answer) {
      super("answered with status " + answer.status(), null, false, false);
      this.answer = answer;
    }
  }

  /// An answer with status 403. The cache then forgets earlier answers to the same request.
  private static final class ForbiddenException extends DeniedException {
    private final transient ForwardedResponse answer;

    ForbiddenException(ForwardedResponse answer) {
      super("answered with status " + answer.status());
      this.answer = answer;
    }
  }

  /// Whether the client accepts a cached response, and the route allows it.
  boolean handles(ApiRequest request) {
    if (request.query().isEmpty()
        || !request.query().has("cached")
        || request.origin().isPresent()
        || !request.methodName().equals("GET")
        || !(watches(request) || request.route().has(Route.Trait.CACHED))
        || !request.api().config().http().useCache()) {
      return false;
    }
    try {
      ReadOptions _ = ReadOptions.of(request.query());
      CacheControl _ = control(request);
      return true;
    } catch (ApiException e) {
      return false; // the other agent returns the error
    }
  }

  private static boolean watches(ApiRequest request) {
    return request.route().has(Route.Trait.CACHED_AND_REFRESHED);
  }

  private static CacheControl control(ApiRequest request) {
    return CacheControl.of(request.header("Cache-Control"));
  }

  /// Returns the cached response, or sends the request if there is none that is recent enough.
  ///
  /// @param sender sends a request to the agents that may answer it
  CompletableFuture<CachedResponse<ForwardedResponse>> forward(
      ApiRequest request, Function<RoutedCall, CompletableFuture<Bytes>> sender) {
    ReadOptions options = ReadOptions.of(request.query());
    boolean watches = watches(request);
    RequestOrigin origin = RequestOrigin.of(request, false);
    CacheEntryKey key =
        watches
            ? new CacheEntryKey(
                ForwardedRequest.withoutWaiting(request.target()),
                ForwardedHeaders.identity(request),
                origin.anonymous())
            : new CacheEntryKey(
                ForwardedRequest.withoutWaiting(request.target()),
                ForwardedHeaders.identityAndAddress(request),
                origin);
    Fetcher fetch = index -> sender.apply(routedCall(key, index));
    return watches
        ? cache.watched(
            key,
            fetch,
            options.index(),
            Duration.ofNanos(timeouts.waits().nanos(options.maxWait())))
        : cache.fresh(key, fetch, freshness(request));
  }

  /// With access control, cached answers are not used longer than cached permissions.
  private static Freshness freshness(ApiRequest request) {
    CacheControl control = control(request);
    Authenticator access = request.api().access();
    if (!access.isEnabled() && !control.mustRevalidate() && control.maxAge().isEmpty()) {
      return Freshness.ANY_AGE;
    }
    Duration maxAge =
        control.mustRevalidate() ? Freshness.NEW : control.maxAge().orElse(access.tokenTtl());
    Duration ifError = control.staleIfError().orElse(Duration.ZERO);
    return access.isEnabled()
        ? new Freshness(access.atMostTtl(maxAge), access.atMostTtl(ifError))
        : new Freshness(maxAge, ifError);
  }

  private RoutedCall routedCall(CacheEntryKey key, long index) {
    Duration wait = timeouts.waits().defaultWait();
    String target =
        index == 0
            ? key.target()
            : key.target() + "&index=" + index + "&wait=" + wait.toMillis() + "ms";
    ForwardedRequest forwarded =
        new ForwardedRequest("GET", target, key.headers(), Bytes.EMPTY, 0, key.origin(), false);
    Duration most = index == 0 ? timeouts.ofWrites() : timeouts.ofWait(wait);
    return new RoutedCall(
        ApiCalls.API.name(), ApiCalls.API.encodeRequest(forwarded), true, most, router.nanos());
  }

  private static FetchResult<ForwardedResponse> fetched(Bytes encoded) {
    ForwardedResponse answer = ForwardedResponse.decode(encoded);
    if (answer.status() == FORBIDDEN) {
      throw new ForbiddenException(answer);
    }
    if (answer.status() != OK || answer.isLong()) {
      throw new ErrorResponseException(answer);
    }
    return new FetchResult<>(
        answer,
        answer.index(),
        (long) OVERHEAD_BYTES + answer.lines().length() + answer.body().length());
  }

  /// Sends a response from the cache, unless the token has expired or `acl.down_policy` forbids it.
  /// A server has just authorized a miss, and [#freshness] has limited the age of responses that
  /// are not watched.
  static void relay(ApiRequest request, CachedResponse<ForwardedResponse> kept) {
    // Also for a miss, so that the agent learns the time of expiry while servers answer.
    boolean expired = request.api().access().hasExpired(request.effectiveToken());
    if (expired && kept.hit()) {
      request.sendError(new UnknownTokenException());
      return;
    }
    if (!kept.hit() || !watches(request)) {
      request.send(reply(kept));
      return;
    }
    request.follow(
        request.api().access().permitsCached(request.effectiveToken(), kept.age()),
        permitted -> {
          if (permitted) {
            request.send(reply(kept));
          } else {
            request.sendError(
                new ApiException(
                    ErrorKind.FORBIDDEN,
                    Denial.PHRASE
                        + ": acl.down_policy forbids this cached response while no server"
                        + " answers"));
          }
        });
  }

  /// The response to the client, with the headers `X-Cache` and `Age`.
  private static Response reply(CachedResponse<ForwardedResponse> kept) {
    return kept.answer()
        .reply()
        .cache(new Response.CacheStatus(kept.hit(), kept.age().toSeconds()));
  }

  /// Whether the request failed because its response is too long to be cached.
  static boolean isTooLong(Throwable failure) {
    return AsyncErrors.cause(failure) instanceof ErrorResponseException error
        && error.answer.isLong();
  }

  /// The error response of the other agent, if that is why the request failed.
  static Optional<Response> refusal(Throwable failure) {
    return switch (AsyncErrors.cause(failure)) {
      case ErrorResponseException refused -> Optional.of(refused.answer.reply());
      case ForbiddenException denied -> Optional.of(denied.answer.reply());
      default -> Optional.empty();
    };
  }
}
