package org.consulkv.node.cache;

import java.time.Duration;

/// A cached answer, as a reader gets it.
///
/// @param hit whether it was in the cache already
/// @param age for how long it may have been outdated
public record CachedResponse<A>(A answer, boolean hit, Duration age) {

  /// How old an answer may be that is not watched.
  ///
  /// @param maxAge an older one is fetched again
  /// @param ifError the maximum age of an old answer if the fetch fails
  public record Freshness(Duration maxAge, Duration ifError) {
    private static final Duration ANY = Duration.ofSeconds(Long.MAX_VALUE);

    /// Accepts no cached answer, so every read fetches a new one.
    public static final Duration NEW = Duration.ofNanos(-1);

    /// Accepts any cached answer.
    public static final Freshness ANY_AGE = new Freshness(ANY, Duration.ZERO);
  }
}
