package org.consulkv.folder;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.consulkv.base.file.FileErrors;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.directory.Exclusions;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.Transport;
import org.jspecify.annotations.Nullable;

/// Keeps a directory current with a folder of keys, for `consul kv sync -to-files -watch`.
///
/// Threading: confined to one thread, except for the notices of the thread that reads the keys.
public final class WatchedFiles {
  private static final Duration RETRY = Duration.ofSeconds(2);

  private final Transport client;
  private final String prefix;
  private final Exclusions exclusions;
  private final Output output;

  /// The version that this process has written last; empty before the first, and after a failure.
  private String written = "";

  /// The version whose failure has been reported, so that retries stay silent.
  private @Nullable String failed;

  /// The version whose keys cannot be files; empty if there is none.
  private String invalid = "";

  private volatile boolean announcesWait;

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
      return follow(directory, path);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// Looks after the files while another thread waits for the keys.
  private int follow(AtomicDirectory directory, Path path) throws InterruptedException {
    var watch = new FolderWatch(client, prefix, exclusions, notice -> report(notice, path));
    FolderWatch.Keys keys = null;
    while (true) {
      var next = new FutureTask<>(watch::next);
      var ended = new CompletableFuture<Void>();
      Thread reader =
          Thread.ofVirtual()
              .name("keys")
              .start(() -> {
                next.run();
                ended.complete(null);
              });
      try {
        while (!client.clock().await(ended, RETRY)) {
          update(keys, directory, path);
        }
        keys = next.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("The keys cannot be followed", e.getCause());
      } finally {
        reader.interrupt();
      }
      announcesWait = false;
      update(keys, directory, path);
    }
  }

  /// @param keys the newest; null before the first
  private void update(FolderWatch.@Nullable Keys keys, AtomicDirectory directory, Path path) {
    String version = keys == null ? "" : keys.revision().version();
    try {
      if (keys != null && !version.equals(invalid)) {
        write(keys, directory);
      }
      if (directory.repair()) {
        output.log("Restored deleted files in " + path);
      }
      failed = null;
    } catch (CommandError e) {
      invalid = version;
      written = "";
      output.error(e.text() + ". The files stay as they are until the keys change.");
    } catch (IOException e) {
      reportFailure(version, path, e);
    } catch (UncheckedIOException e) {
      reportFailure(version, path, Objects.requireNonNull(e.getCause()));
    }
  }

  private void write(FolderWatch.Keys keys, AtomicDirectory directory) throws IOException {
    String version = keys.revision().version();
    if (!version.equals(written)) {
      directory.replace(version, keys.files());
      written = version;
      invalid = "";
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

  private void reportFailure(String version, Path path, IOException error) {
    written = "";
    if (!version.equals(failed)) {
      failed = version;
      output.error(
          "Error! Cannot write the files in "
              + path
              + ", will retry: "
              + FileErrors.describe(error)
              + ". The files stay as they are.");
    }
  }
}
