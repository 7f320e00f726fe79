package org.consulkv.cache.view;

import java.time.Duration;

/// The requirements of a reader for a view. [CachePolicy] decides from it.
///
/// @param maxStale for a stale reader: beyond this age, it needs the leader's confirmation
/// @param maxAge for a `CACHED` reader: beyond this age, a result that cannot be followed is
///   fetched again; negative if it always is
/// @param maxAgeInOutage the greatest age of a stale view; negative for none
/// @param follows whether the reader is likely to return, so that the agent subscribes
/// @param timeout how long to wait for a server. After that, the reader gets the stale view if it
///   accepts one
/// @param isDns whether the view belongs to the memory that is reserved for DNS
public record Demand(
    Level level,
    Duration maxStale,
    Duration maxAge,
    Duration maxAgeInOutage,
    boolean follows,
    Duration timeout,
    boolean isDns) {

  public enum Level {
    /// Has every write that was acknowledged before the reader arrived. Never the stale view.
    LINEARIZABLE,
    /// Is as recent as some server was after the reader arrived.
    STALE,
    /// Is being followed, and has the writes of this agent. Otherwise as `STALE`.
    FOLLOWED,
    /// As `FOLLOWED`, for a reader that has asked for a cached answer. It also gets a result that
    /// cannot be followed, and the stale view whatever `last_known` says.
    CACHED
  }

  /// A reader whose only limit of the age is `maxStale`.
  public Demand(Level level, Duration maxStale, boolean follows, Duration timeout) {
    this(level, maxStale, maxStale, maxStale, follows, timeout, false);
  }

  public Demand forDns() {
    return new Demand(level, maxStale, maxAge, maxAgeInOutage, follows, timeout, true);
  }
}
