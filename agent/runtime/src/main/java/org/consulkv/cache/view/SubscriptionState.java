package org.consulkv.cache.view;

import org.consulkv.server.engine.view.View;
import org.consulkv.state.radix.ChangeSignal;
import org.jspecify.annotations.Nullable;

/// What a [Subscription] has of its view, and whether anything keeps that current.
sealed interface SubscriptionState<E> {
  /// Fires when the view or [#isLive] changes.
  ChangeSignal replaced();

  default @Nullable ViewCopy<E> copy() {
    return null;
  }

  /// Whether the loop runs, and has a server that has a leader.
  default boolean isLive() {
    return this instanceof Live;
  }

  /// The number of this agent's writes that the view includes; -1 if that is unknown.
  default long writes() {
    return -1;
  }

  default @Nullable View<E> view() {
    ViewCopy<E> copy = copy();
    return copy == null ? null : copy.view();
  }

  default boolean isEmpty() {
    View<E> view = view();
    return view == null || view.isEmpty();
  }

  /// There is no copy. The first answer makes the view idle or live.
  record Empty<E>(ChangeSignal replaced) implements SubscriptionState<E> {}

  /// Nothing keeps the copy current, so it ages. A successful poll makes it live, and so does a
  /// reader's call to a server with a leader while the view is followed.
  record Idle<E>(ViewCopy<E> copy, long writes, ChangeSignal replaced)
      implements SubscriptionState<E> {}

  /// The loop keeps the copy current. It becomes idle when a poll fails or following ends.
  record Live<E>(ViewCopy<E> copy, long writes, ChangeSignal replaced)
      implements SubscriptionState<E> {}

  /// [Subscription#invalidate] found the copy outdated. Blocking queries keep waiting on a live
  /// one, but new readers need an answer from a server. The state ends when an answer replaces the
  /// copy.
  record Unconfirmed<E>(ViewCopy<E> copy, boolean isLive, long writes, ChangeSignal replaced)
      implements SubscriptionState<E> {}

  /// Final, after eviction, expiry, shutdown, or a denied or deleted token.
  record Closed<E>(ChangeSignal replaced) implements SubscriptionState<E> {}
}
