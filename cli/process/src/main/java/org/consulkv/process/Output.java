package org.consulkv.process;

/// Where a tool writes its lines. The command line passes its terminal.
///
/// Threading: thread-safe.
public interface Output {
  /// Writes a result to standard output.
  void print(String line);

  /// Writes a line about the progress of the work.
  void log(String line);

  void error(String line);
}
