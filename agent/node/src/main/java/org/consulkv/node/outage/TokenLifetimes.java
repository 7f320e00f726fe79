package org.consulkv.node.outage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.node.acl.RemoteTokens;
import org.consulkv.node.outage.LastKnownCodec.SavedToken;
import org.consulkv.ports.AsyncErrors;
import org.jspecify.annotations.Nullable;

/// Learns from the servers whether tokens exist and when they expire, and keeps that by the hash of
/// their secret. Last known answers are given only for such tokens.
///
/// Threading: thread-safe. Concurrent callers may ask a server twice about a token.
final class TokenLifetimes {
  /// A secret can be deleted, and then created again with another time of expiry.
  private static final Duration REFRESH = Duration.ofMinutes(10);

  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final int MAX_TOKENS = 4096;
  private static final Bytes ANONYMOUS = Bytes.owning(Sha256.of(new byte[0]));

  private final Function<String, CompletableFuture<Optional<Duration>>> servers;
  private final LongSupplier nanos;
  private final BoundedCache<Bytes, Lifetime> known =
      new BoundedCache<>(() -> Long.MAX_VALUE, MAX_TOKENS);

  /// @param left at `sinceNanos`; zero if the token does not exist, or no server has said so yet
  /// @param askNanos when to ask a server again
  private record Lifetime(Bytes hash, Duration left, long sinceNanos, long askNanos) {
    Duration leftAt(long nowNanos) {
      return left.equals(RemoteTokens.FOREVER) ? left : left.minusNanos(nowNanos - sinceNanos);
    }
  }

  /// @param servers as [RemoteTokens#lifeLeft]
  TokenLifetimes(
      Function<String, CompletableFuture<Optional<Duration>>> servers, LongSupplier nanos) {
    this.servers = servers;
    this.nanos = nanos;
  }

  static Bytes hash(String secret) {
    return secret.isEmpty() ? ANONYMOUS : Bytes.owning(Sha256.of(secret.getBytes(UTF_8)));
  }

  boolean isValid(Bytes hash) {
    Lifetime token = known.get(hash);
    return hash.equals(ANONYMOUS)
        || (token != null && token.leftAt(nanos.getAsLong()).isPositive());
  }

  /// Learns the lifetime of a token that a server has just accepted, unless it is known.
  void accepted(String secret, Bytes hash) {
    Lifetime token = known.get(hash);
    if (!secret.isEmpty() && (token == null || nanos.getAsLong() - token.askNanos() >= 0)) {
      ask(secret, hash, token);
    }
  }

  /// Finds out whether a token still exists, after a server has denied one of its requests.
  void denied(String secret, Bytes hash) {
    Lifetime token = known.peek(hash);
    if (token != null && token.left().isPositive()) {
      ask(secret, hash, token);
    }
  }

  private void ask(String secret, Bytes hash, @Nullable Lifetime before) {
    long sentNanos = nanos.getAsLong();
    long retryNanos = sentNanos + RETRY.toNanos();
    put(
        before == null
            ? new Lifetime(hash, Duration.ZERO, sentNanos, retryNanos)
            : new Lifetime(hash, before.left(), before.sinceNanos(), retryNanos));
    // After a failure, a later answer for this token repeats the call.
    var _ =
        AsyncErrors.attempt(() -> servers.apply(secret))
            .thenAccept(left ->
                put(
                    new Lifetime(
                        hash,
                        left.orElse(Duration.ZERO),
                        sentNanos,
                        left.isPresent() ? sentNanos + REFRESH.toNanos() : retryNanos)));
  }

  private void put(Lifetime token) {
    known.put(token.hash(), token, 0);
  }

  List<SavedToken> save() {
    long nowNanos = nanos.getAsLong();
    return known.values().stream()
        .filter(token -> token.leftAt(nowNanos).isPositive())
        .map(token ->
            token.left().equals(RemoteTokens.FOREVER)
                ? new SavedToken(token.hash(), false, Duration.ZERO)
                : new SavedToken(token.hash(), true, token.leftAt(nowNanos)))
        .toList();
  }

  /// @param elapsed since the token was saved
  void restore(SavedToken token, Duration elapsed) {
    long nowNanos = nanos.getAsLong();
    Duration left = token.expires() ? token.lifeLeft().minus(elapsed) : RemoteTokens.FOREVER;
    put(new Lifetime(token.hash(), left, nowNanos, nowNanos));
  }
}
