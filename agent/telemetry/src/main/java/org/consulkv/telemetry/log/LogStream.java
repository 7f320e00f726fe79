package org.consulkv.telemetry.log;

import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.server.engine.permission.ReadScope;

/// Live streams of log lines, for `consul monitor`.
public interface LogStream {
  /// Receives lines. Called on the thread that logs, so it must be fast and must not log.
  interface Sink {
    /// Receives one line with its line feed. Returns false if the line was dropped.
    boolean offer(String line);

    /// The present permissions of the reader. Lines have nothing that these do not cover.
    ReadScope reader();
  }

  /// Ends the stream. Repeated calls have no effect.
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }

  /// Streams all lines of at least this level, regardless of the level of the agent's own log.
  Subscription subscribe(LogLevel level, boolean json, Sink sink);
}
