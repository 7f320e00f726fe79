package org.consulkv.node.view;

import java.time.Duration;

/// How recent a view must be for a reader.
///
/// @param maxStale for a stale reader: beyond this age, it needs the leader's confirmation
/// @param follows whether the reader is likely to return, so that the agent subscribes
/// @param timeout how long to wait for a server. After that, the reader gets the last known view if
///   it accepts one
public record Demand(Level level, Duration maxStale, boolean follows, Duration timeout) {
  public enum Level {
    /// Has every write that was acknowledged before the reader arrived. Never the last known view.
    LINEARIZABLE,
    /// Is as recent as some server was after the reader arrived.
    STALE,
    /// Is being followed, and has the writes of this agent.
    FOLLOWED,
    /// As `FOLLOWED`, for a reader that has asked for a cached answer. It gets the last known view
    /// at any age, also if the [LastKnownPolicy] is off.
    CACHED
  }
}
