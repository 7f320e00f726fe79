package org.consulkv.folder;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.consulkv.base.file.FileErrors;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.directory.Exclusions;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.Transport;

/// Keeps a directory current with a folder of keys, for `consul kv sync -to-files -watch`.
///
/// Threading: confined to one thread.
public final class WatchedFiles {
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final Transport client;
  private final String prefix;
  private final Exclusions exclusions;
  private final Output output;

  /// The version that this process has written last; empty before the first, and after a failure.
  private String written = "";

  /// The version whose failure has been reported, so that retries stay silent.
  private String failed = "";

  private boolean announcesWait;

  public WatchedFiles(Transport client, String prefix, Exclusions exclusions, Output output) {
    this.client = client;
    this.prefix = prefix;
    this.exclusions = exclusions;
    this.output = output;
  }

  /// Runs until it is interrupted, and returns the exit code.
  ///
  /// @throws IOException if the directory cannot be opened
  public int keep(Path path, int fileMode) throws IOException {
    try (AtomicDirectory directory = AtomicDirectory.open(path, fileMode);
        InterruptHandler _ = InterruptHandler.exitsWith(ExitCode.OK)) {
      announcesWait = directory.current().isEmpty();
      while (true) {
        followUntilDiskFails(directory, path);
        client.clock().pause(RETRY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// Each call starts with the newest keys, so a retry never writes outdated ones.
  private void followUntilDiskFails(AtomicDirectory directory, Path path)
      throws InterruptedException {
    var watch = new FolderWatch(client, prefix, exclusions, notice -> report(notice, path));
    while (true) {
      FolderWatch.Keys keys = watch.next();
      announcesWait = false;
      try {
        write(keys, directory);
      } catch (CommandError e) {
        reportFailure(keys, e.text() + ". The files stay as they are until the keys change.");
      } catch (IOException e) {
        reportFailure(
            keys,
            "Error! Cannot write the files in "
                + path
                + ", will retry: "
                + FileErrors.describe(e)
                + ". The files stay as they are.");
        return;
      }
    }
  }

  private void write(FolderWatch.Keys keys, AtomicDirectory directory) throws IOException {
    String version = keys.revision().version();
    if (!version.equals(written)) {
      directory.activate(directory.stage(version, keys.files(), Set.of()));
      written = version;
      failed = "";
      output.log(
          "Synced at index "
              + keys.revision().index()
              + ": version="
              + version
              + " files="
              + keys.files().size());
    }
  }

  private void report(String notice, Path path) {
    output.error(notice);
    if (announcesWait) {
      announcesWait = false;
      output.error(path + " has no files yet. Waiting for the keys; press Ctrl-C to stop.");
    }
  }

  private void reportFailure(FolderWatch.Keys keys, String message) {
    written = "";
    if (!keys.revision().version().equals(failed)) {
      failed = keys.revision().version();
      output.error(message);
    }
  }
}
