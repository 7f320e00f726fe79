package org.consulkv.login.server;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Caches the public keys that auth methods fetch from URLs. Each URL has at most one fetch in
/// progress, whatever the number of logins. While its provider fails or hangs, the last keys stay
/// in use.
///
/// Threading: thread-safe. Fetches run on their own threads, and callers block for them.
final class KeyCache {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  /// The age at which keys are fetched again.
  private static final Duration REFRESH_AGE = Duration.ofMinutes(1);

  /// The least time between two early fetches, which any caller can cause.
  private static final Duration EARLY_FETCH_INTERVAL = Duration.ofSeconds(2);

  /// Bounds the time for which a revoked key is accepted while its provider is unreachable.
  private static final Duration MAX_AGE = Duration.ofHours(1);

  /// How long a fetch can delay the logins for which there are older keys.
  private static final long REFRESH_WAIT_MILLIS = 1_000;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final int MAX_WAITING = 256;
  private static final int MAX_SETS = 1_000;

  private final Clock clock;
  private final BoundedCache<Source, KeySet> sets =
      new BoundedCache<>(() -> Long.MAX_VALUE, MAX_SETS);

  KeyCache(Clock clock) {
    this.clock = clock;
  }

  /// @param discovers whether the URL is that of an OpenID provider, whose discovery document
  ///   contains the URL of the keys
  private record Source(String url, boolean discovers, String certificates) {}

  /// @param metadata the discovery document; missing for a plain key set
  private record Fetched(List<JwtKey> keys, JsonNode metadata, long nanos) {}

  /// Checks the signature of a JWT. If no cached key has signed it, the provider may have a new
  /// one, so the keys are fetched early.
  ///
  /// @throws IOException if the keys cannot be fetched
  void requireSignature(JwtConfig config, Jwt jwt) throws IOException, LoginException {
    boolean signed =
        config.keys().isEmpty()
            ? jwt.isSignedBy(config, keySet(config).get().keys())
                || jwt.isSignedBy(config, keySet(config).getLatest().keys())
            : jwt.isSignedBy(config, config.keys());
    if (!signed) {
      throw new LoginException("no known key signed the JWT");
    }
  }

  /// The discovery document of the OpenID provider.
  ///
  /// @throws IOException if it cannot be fetched
  JsonNode metadata(JwtConfig config) throws IOException {
    return keySet(config).get().metadata();
  }

  private KeySet keySet(JwtConfig config) {
    boolean discovers = !config.discoveryUrl().isEmpty();
    Source source =
        new Source(
            discovers ? config.discoveryUrl() : config.jwksUrl(), discovers, config.certificates());
    return sets.computeIfAbsent(source, 0, KeySet::new);
  }

  /// The keys of one source.
  ///
  /// Threading: guarded by its own lock, which is not held while waiting.
  private final class KeySet {
    private final Source source;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private @Nullable Fetched last;
    private @Nullable IOException failure;
    private long endedNanos;
    private long nextEarlyFetchNanos = clock.nanos();
    private CompletableFuture<Void> fetching = CompletableFuture.completedFuture(null);

    /// Completes with `fetching`, or when that has become slow.
    private CompletableFuture<Void> fetchingBriefly = fetching;

    KeySet(Source source) {
      this.source = source;
    }

    Fetched get() throws IOException {
      return after(refreshIfDue());
    }

    Fetched getLatest() throws IOException {
      return after(refreshEarly());
    }

    private Fetched after(CompletableFuture<Void> awaited) throws IOException {
      if (!awaited.isDone() && waiting.tryAcquire()) {
        try {
          awaited.join();
        } finally {
          waiting.release();
        }
      }
      return current();
    }

    /// Returns what the caller should wait for.
    private synchronized CompletableFuture<Void> refreshIfDue() {
      return isYoungerThan(REFRESH_AGE) ? CompletableFuture.completedFuture(null) : startFetch();
    }

    private synchronized CompletableFuture<Void> refreshEarly() {
      if (clock.nanos() - nextEarlyFetchNanos < 0) {
        return fetchingBriefly;
      }
      nextEarlyFetchNanos = clock.nanos() + EARLY_FETCH_INTERVAL.toNanos();
      return startFetch();
    }

    private synchronized CompletableFuture<Void> startFetch() {
      boolean pausing = failure != null && clock.nanos() - endedNanos < RETRY_PAUSE.toNanos();
      if (fetching.isDone() && !pausing) {
        fetching = CompletableFuture.runAsync(this::refresh, Thread::startVirtualThread);
        fetchingBriefly =
            fetching.copy().completeOnTimeout(null, REFRESH_WAIT_MILLIS, TimeUnit.MILLISECONDS);
      }
      return isYoungerThan(MAX_AGE) ? fetchingBriefly : fetching;
    }

    private void refresh() {
      try {
        Fetched fetched = fetch(source);
        synchronized (this) {
          last = fetched;
          failure = null;
        }
      } catch (IOException e) {
        failed(e);
      }
    }

    private synchronized void failed(IOException cause) {
      if (failure == null) {
        LOG.atWarn()
            .addKeyValue("error", cause.getMessage())
            .log("failed to fetch the keys of an auth method, will retry at later logins");
      }
      failure = cause;
      endedNanos = clock.nanos();
    }

    private synchronized Fetched current() throws IOException {
      if (last != null && isYoungerThan(MAX_AGE)) {
        return last;
      }
      throw failure == null
          ? new IOException("too many logins are waiting for " + source.url())
          : new IOException(failure.getMessage(), failure);
    }

    private synchronized boolean isYoungerThan(Duration age) {
      return last != null && clock.nanos() - last.nanos() < age.toNanos();
    }
  }

  private Fetched fetch(Source source) throws IOException {
    JsonClient client = new JsonClient(source.certificates());
    String url = source.url();
    if (!source.discovers()) {
      JsonNode keys = client.getPublic(ProviderUrl.parse(url));
      return new Fetched(
          JwtKey.fromKeySet(keys), JsonNodeFactory.instance.missingNode(), clock.nanos());
    }
    URI discovery = ProviderUrl.parse(ProviderUrl.base(url) + "/.well-known/openid-configuration");
    JsonNode provider = client.getPublic(discovery);
    if (!provider.path("issuer").asString("").equals(url)) {
      throw new IOException(
          "the OpenID provider at " + ProviderUrl.parse(url) + " has another issuer");
    }
    String keysUrl = provider.path("jwks_uri").asString("");
    if (keysUrl.isEmpty()) {
      throw new IOException(discovery + " has no jwks_uri");
    }
    JsonNode keys = client.getPublic(ProviderUrl.follow(discovery, keysUrl));
    return new Fetched(JwtKey.fromKeySet(keys), provider, clock.nanos());
  }
}
