package org.consulkv.faults.discovery;

import org.consulkv.faults.node.Node;

/// The ways of asking for the passing instances.
enum Lookup {
  DEFAULT_READ(""),
  STALE_READ("&stale"),
  CACHED_READ("&cached"),
  PREPARED_QUERY(""),
  DNS(""),
  DNS_PREPARED_QUERY(""),
  ALIAS_CHECKS(""),
  BLOCKING_QUERY(""),
  CONSISTENT_BLOCKING_QUERY("&consistent"),
  STALE_BLOCKING_QUERY("&stale"),
  CACHED_BLOCKING_QUERY("&cached"),
  RESULT_STREAM(""),
  CHANGE_STREAM(""),
  JAVA_BALANCER(""),
  JAVA_STREAM("");

  private final String parameters;

  Lookup(String parameters) {
    this.parameters = parameters;
  }

  /// The parameters that select the consistency mode.
  String parameters() {
    return parameters;
  }

  boolean isAvailable(Subject subject, Node agent) {
    return switch (this) {
      case PREPARED_QUERY, DNS, DNS_PREPARED_QUERY, RESULT_STREAM, JAVA_BALANCER ->
          subject != Subject.KEYS;
      case ALIAS_CHECKS -> subject != Subject.KEYS && subject.isLocalTo(agent);
      default -> true;
    };
  }

  /// Whether the observer keeps a request open, instead of asking when it is judged.
  boolean waits() {
    return compareTo(BLOCKING_QUERY) >= 0;
  }
}
