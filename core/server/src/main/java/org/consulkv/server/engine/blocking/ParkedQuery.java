package org.consulkv.server.engine.blocking;

/// A waiting blocking query. The first of the result, `expire` and `cancel` ends the wait; the
/// others have no effect.
///
/// Threading: thread-safe.
public interface ParkedQuery {
  /// A query that was answered immediately.
  ParkedQuery ANSWERED =
      new ParkedQuery() {
        @Override
        public void expire() {}

        @Override
        public void cancel() {}
      };

  /// Ends the wait and delivers the current result on the calling thread, or later if the query is
  /// long.
  void expire();

  /// Ends the wait without a result, because the client has disconnected. O(1).
  void cancel();
}
