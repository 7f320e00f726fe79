package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileTrees;
import org.consulkv.ports.Clock;

/// The directory `damaged`, with one folder for each repair. The latest has the damaged files for
/// examination, until it is a day old or a key is purged. The others are empty, and count the
/// repairs of the last day.
///
/// Threading: guarded by its own lock.
public final class Quarantine {
  public static final int REPAIRS_PER_DAY = 5;

  private final Path directory;
  private final Clock clock;

  Quarantine(Path logDirectory, Clock clock) {
    this.directory = logDirectory.resolve("damaged");
    this.clock = clock;
  }

  /// Returns why no further repair may start; empty if one may.
  public synchronized Optional<String> refusal() throws IOException {
    int recent = 0;
    for (Path folder : folders()) {
      recent += isRecent(folder) ? 1 : 0;
    }
    return recent < REPAIRS_PER_DAY
        ? Optional.empty()
        : Optional.of(
            "this server was repaired "
                + recent
                + " times within a day: replace it, or delete "
                + directory
                + " to allow another repair");
  }

  /// Deletes the files of earlier repairs.
  public synchronized void empty() throws IOException {
    for (Path folder : folders()) {
      if (isRecent(folder)) {
        try (Stream<Path> files = Files.list(folder)) {
          for (Path file : files.toList()) {
            FileTrees.delete(file);
          }
        }
      } else {
        FileTrees.delete(folder);
      }
    }
  }

  /// Deletes the folders that are more than a day old.
  public synchronized void expire() throws IOException {
    for (Path folder : folders()) {
      if (!isRecent(folder)) {
        FileTrees.delete(folder);
      }
    }
  }

  /// Returns a new folder, and empties the others.
  public synchronized Path newFolder() throws IOException {
    empty();
    Path folder = directory.resolve(Long.toString(clock.now().toEpochMilli()));
    DurableFiles.createDirectories(folder);
    return folder;
  }

  private boolean isRecent(Path folder) {
    Instant time = Instant.ofEpochMilli(Long.parseLong(String.valueOf(folder.getFileName())));
    return Duration.between(time, clock.now()).toDays() == 0;
  }

  private List<Path> folders() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file ->
              String.valueOf(file.getFileName()).matches("\\d{1,18}") && Files.isDirectory(file))
          .toList();
    }
  }
}
