package org.consulkv.supervisor;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.directory.AtomicDirectory.Generation;

/// What an instance keeps on its disk, beyond the life of its process. An `IOException` is a local
/// fault, and says nothing about the files.
///
/// Threading: one thread at a time.
public interface FileStore extends AutoCloseable {

  /// The files that the program sees; empty if there are none, or they were deleted.
  Optional<Generation> current() throws IOException;

  /// Returns the generation whose path has this last name; empty if it is gone.
  Optional<Generation> find(String name) throws IOException;

  /// Writes files that the program does not see yet, at a path with a new last name. It deletes all
  /// other generations, except for the current one and those to keep.
  ///
  /// @throws org.consulkv.process.CommandError if the keys cannot be files on any machine
  Generation stage(String version, Map<String, byte[]> files, Set<Generation> keep)
      throws IOException;

  /// Shows the files to the program, all at once.
  void activate(Generation files) throws IOException;

  /// Brings back single files that were deleted from the current ones, and returns whether any
  /// were. A store that can lose only all of them has nothing to do.
  default boolean repair() throws IOException {
    return false;
  }

  /// Returns the last text of [#remember], also that of an earlier process; empty without one.
  String recall() throws IOException;

  void remember(String text) throws IOException;

  @Override
  void close() throws IOException;
}
