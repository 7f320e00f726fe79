package org.consulkv.cache.view;

import java.time.Duration;
import org.consulkv.server.engine.log.ReplicaStatus;

/// A result from a view, and how recent that is.
///
/// @param contact when the leader last confirmed the view, through whichever server
/// @param wasKnown whether the agent had the view before the reader arrived
public record ViewAnswer<T>(
    T value, Source source, ReplicaStatus.Contact contact, boolean wasKnown) {
  static final ReplicaStatus.Contact IN_CONTACT = new ReplicaStatus.Contact(true, Duration.ZERO);

  public enum Source {
    /// The leader has confirmed the view after the reader arrived.
    LEADER,
    /// A server is in contact with the agent, but may be behind the leader.
    SERVER,
    /// No server has answered: the view is a stale one.
    LAST_KNOWN
  }

  public <R> ViewAnswer<R> with(R other) {
    return new ViewAnswer<>(other, source, contact, wasKnown);
  }
}
