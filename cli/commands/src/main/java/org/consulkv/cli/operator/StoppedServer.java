package org.consulkv.cli.operator;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The files of a stopped server. `app` implements it, because the command line must not depend on
/// the log's format.
public interface StoppedServer {
  /// The position of a log entry.
  ///
  /// @param index starts at 1
  record Entry(long term, long index) {}

  /// Returns the last entry of the log, or nothing if the log is empty. Changes nothing.
  ///
  /// @param raft the directory of the log
  Optional<Entry> lastEntry(Path raft) throws IOException;

  /// Describes the first entry of the log that cannot be read, if any. Changes nothing.
  ///
  /// @param raft the directory of the log
  Optional<String> logDamage(Path raft) throws IOException;

  /// Replaces a file durably: when this method returns, the file survives a power failure.
  void write(Path file, String text) throws IOException;
}
