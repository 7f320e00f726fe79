package org.consulkv.supervisor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.Transport;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Turn;
import org.consulkv.rollout.TurnWatch;
import org.consulkv.rollout.Waves;

/// Takes one change up to the point where the program can get it: waits for the turn of the
/// instance, writes the files aside, and validates them. Validation comes after the turn, so that
/// even a value that harms the validating command reaches only one instance.
///
/// Threading: one thread at a time calls it. It must be virtual to be interrupted in a request.
final class Preparation {

  /// The end of a preparation.
  sealed interface Outcome {}

  /// The files can be activated.
  record Ready(AtomicDirectory.Generation files, int wave) implements Outcome {}

  /// The files cannot be written, or are invalid.
  record Refused(String reason, int wave) implements Outcome {}

  /// The turn will not come.
  record Stopped(Publication.Stop stop) implements Outcome {}

  private final Configuration.Options options;
  private final FileStore directory;
  private final Transport client;
  private final String service;
  private final Output output;

  Preparation(
      Configuration.Options options,
      FileStore directory,
      Transport client,
      String service,
      Output output) {
    this.options = options;
    this.directory = directory;
    this.client = client;
    this.service = service;
    this.output = output;
  }

  /// @param own what the instance has published
  /// @param keep files that may be needed again
  Outcome inTurn(FolderWatch.Keys keys, Publication own, Set<AtomicDirectory.Generation> keep)
      throws InterruptedException {
    if (!options.takesTurns() || keys.isUrgent()) {
      return now(keys, Waves.NONE, keep);
    }
    var turn = new Turn(own, keys.revision(), options.bake());
    Consumer<String> reasons =
        reason -> output.error("Configuration " + keys.revision().version() + " waits: " + reason);
    return switch (TurnWatch.await(turn, client, service, reasons)) {
      case Turn.Go go -> now(keys, go.wave(), keep);
      case Turn.Halt halt -> new Stopped(halt.stop());
    };
  }

  /// Writes and validates the files without waiting for anybody.
  Outcome now(FolderWatch.Keys keys, int wave, Set<AtomicDirectory.Generation> keep)
      throws InterruptedException {
    AtomicDirectory.Generation files;
    try {
      files = directory.stage(keys.revision().version(), keys.files(), keep);
    } catch (CommandError e) {
      return new Refused(e.text().replaceFirst("^Error! ", ""), wave);
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      return new Refused("the files cannot be written: " + e.getMessage(), wave);
    }
    Validator validation = options.validation();
    try {
      Optional<String> problem =
          validation == null
              ? Optional.empty()
              : validation
                  .check(files.path())
                  .map(it -> it.reason() + (it.output().isEmpty() ? "" : ": " + it.output()));
      return problem.isPresent() ? new Refused(problem.get(), wave) : new Ready(files, wave);
    } catch (IOException e) {
      return new Refused("-validate cannot be started: " + e.getMessage(), wave);
    }
  }
}
