package org.consulkv.client;

/// How current the result of a read must be.
public enum Consistency {
  /// A read needs a leader. Without one, a [Watch] uses stale data.
  DEFAULT,
  /// The leader confirms its leadership for each read. A [Watch] does not start without a leader.
  CONSISTENT,
  /// Any server answers, also without a leader, and a client agent may serve a stale answer from
  /// its cache. A stream treats this as [#DEFAULT].
  STALE;

  String apply(String target) {
    return switch (this) {
      case DEFAULT -> target;
      case CONSISTENT -> Targets.withQuery(target, "consistent");
      case STALE -> Targets.withQuery(target, "stale");
    };
  }
}
