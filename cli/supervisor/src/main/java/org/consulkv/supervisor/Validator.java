package org.consulkv.supervisor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// Judges files before the program gets them.
///
/// Threading: called on a thread of its own, which is interrupted if the answer is not needed.
public interface Validator {

  /// Why files are invalid.
  ///
  /// @param reason is published, so it has nothing from the files
  /// @param output is only for the instance's own log; may be empty
  record Rejection(String reason, String output) {}

  /// Returns empty if it accepts the files.
  ///
  /// @throws IOException if it cannot judge them, which is no fault of theirs
  Optional<Rejection> check(Path folder) throws IOException, InterruptedException;
}
