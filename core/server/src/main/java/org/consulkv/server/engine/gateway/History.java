package org.consulkv.server.engine.gateway;

import static java.util.stream.Collectors.toMap;

import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.server.engine.log.Freshness;
import org.jspecify.annotations.Nullable;

/// The earlier passes of a request, as far as its next pass must know them. The first pass has
/// [#NONE]; whatever starts a request again passes a new value. The remedies that are recorded here
/// are tried once each. [Pass] describes the wait that is not.
///
/// @param barrier the result of the read barrier; null until the request has passed it
record History(Set<Event> events, @Nullable Freshness barrier) {
  static final History NONE = new History(Set.of(), null);

  /// Saves an allocation in each read that has not waited.
  private static final Map<Freshness, History> ONLY_BARRIER =
      Stream.of(Freshness.values()).collect(toMap(it -> it, it -> new History(Set.of(), it)));

  enum Event {
    /// The request has waited, and so has left the thread that its front end chose.
    WAITED,

    /// Other servers were asked about its token. A further denial is final.
    TOKEN_REFRESHED,

    /// Its front end has been waiting for the answer of this server, and cannot forward it any
    /// more.
    PARKED,

    /// It waits for no change any more, as after a change of its caller's permissions.
    ANSWERS_NOW
  }

  boolean has(Event event) {
    return events.contains(event);
  }

  History with(Event event) {
    Set<Event> all = EnumSet.of(event);
    all.addAll(events);
    return new History(all, barrier);
  }

  History withBarrier(@Nullable Freshness passed) {
    return events.isEmpty() && passed != null
        ? Objects.requireNonNull(ONLY_BARRIER.get(passed))
        : new History(events, passed);
  }

  /// The part that an operation inherits from the admission of its request.
  History inherited() {
    return has(Event.TOKEN_REFRESHED) ? NONE.with(Event.TOKEN_REFRESHED) : NONE;
  }
}
