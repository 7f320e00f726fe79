package org.consulkv.server.engine.blocking;

/// How many rows an evaluation may visit.
public enum QueryLength {
  /// As many as an event loop has time for if their caller floods it. Use it like [#SHORT].
  BRIEF,
  /// As many as an event loop has time for. Use it inside [QueryEvaluator#ifShort].
  SHORT,
  /// As many as fit into memory. A longer query fails with an `ApiException`.
  LONG
}
