package org.consulkv.client;

import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;

/// How current the result of a read must be.
public enum Consistency {
  /// A read needs a leader. Without one, a [Watch] uses stale data.
  DEFAULT,
  /// The leader confirms its leadership for each read. A [Watch] does not start without a leader.
  CONSISTENT,
  /// Any server answers, also without a leader, and a client agent may serve a stale answer from
  /// its cache. A stream treats this as [#DEFAULT].
  STALE;

  /// Returns a copy of a read with this consistency.
  Request apply(Request read, Transport agents) {
    Request copy = read.via(agents);
    return switch (this) {
      case DEFAULT -> copy;
      case CONSISTENT -> copy.flag("consistent");
      case STALE -> copy.flag("stale");
    };
  }
}
