package org.consulkv.supervisor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.directory.AtomicDirectory.Generation;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.InstanceList;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Turn;
import org.consulkv.rollout.TurnWatch;
import org.consulkv.rollout.Waves;

/// The work that takes a [Change] up to the point where the program can get it: waiting for the
/// turn of the instance, writing the files aside, and validating them. Validation comes after the
/// turn, so that even a value that harms the validating command reaches only one instance.
///
/// Threading: thread-safe, except that only the command's thread writes files.
final class Preparation {

  /// The end of one piece of the work.
  sealed interface Outcome {}

  /// The files can be written.
  record Allowed(int wave) implements Outcome {}

  /// The files can be validated.
  record Staged(Generation files, int wave) implements Outcome {}

  /// The files can be activated.
  record Ready(Generation files, int wave) implements Outcome {}

  /// The version is bad, wherever it runs.
  ///
  /// @param reason is published
  /// @param output is only for the instance's own log
  record Refused(String reason, String output, int wave) implements Outcome {
    String forLog() {
      return output.isEmpty() ? reason : reason + ": " + output;
    }
  }

  /// This machine cannot take the files at the moment.
  record Faulted(String reason) implements Outcome {}

  /// The turn will not come.
  record Stopped(Publication.Stop stop, Peers peers) implements Outcome {}

  private final Configuration.Options options;
  private final FileStore store;
  private final Transport client;
  private final String service;
  private final FolderSecret secret;
  private final Output output;

  Preparation(
      Configuration.Options options,
      FileStore store,
      Transport client,
      String service,
      Output output) {
    this.options = options;
    this.store = store;
    this.client = client;
    this.service = service;
    secret = new FolderSecret(client, options.prefix(), output);
    this.output = output;
  }

  /// The place of the instance in the waves of one change. One thread at a time may wait for it.
  final class Place {
    private final FolderWatch.Keys keys;
    private final Turn turn;
    private final Runnable wake;
    private volatile String claim = "";
    private volatile boolean isHeldUp;

    private Place(FolderWatch.Keys keys, Publication own, Runnable wake) {
      this.keys = keys;
      this.wake = wake;
      turn = new Turn(own, keys.revision(), keys.filesIndex(), keys.retry(), options.bake());
    }

    FolderWatch.Keys keys() {
      return keys;
    }

    /// What the instance must publish as its claim.
    String claim() {
      return claim;
    }

    Outcome await() throws InterruptedException {
      if (!options.takesTurns() || keys.isUrgent()) {
        return new Allowed(Waves.NONE);
      }
      Turn.Verdict verdict =
          TurnWatch.await(turn, client, service, secret::names, this::holdUp, this::setClaim);
      isHeldUp = false;
      return switch (verdict) {
        case Turn.Go go -> new Allowed(go.wave());
        case Turn.Halt halt -> new Stopped(halt.stop(), peers());
      };
    }

    /// Waits for the turn again, because others pass an instance while it seems to be absent.
    Outcome confirm(Ready ready) throws InterruptedException {
      Outcome outcome = await();
      return outcome instanceof Allowed it ? new Ready(ready.files(), it.wave()) : outcome;
    }

    /// Whether it waits for more than its own claim.
    boolean isHeldUp() {
      return isHeldUp && claim.isEmpty();
    }

    private void holdUp(String reason) {
      output.error("Configuration " + name(keys.revision()) + " waits: " + reason);
      isHeldUp = true;
      wake.run();
    }

    private void setClaim(String newer) {
      if (!newer.equals(claim)) {
        claim = newer;
        wake.run();
      }
    }
  }

  /// @param own what the instance has published
  /// @param wake is called when the claim changes, or the instance is held up
  Place place(FolderWatch.Keys keys, Publication own, Runnable wake) {
    return new Place(keys, own, wake);
  }

  FolderSecret secret() {
    return secret;
  }

  /// Returns the notes that carry a publication.
  String notes(Publication own) {
    return secret.names().notes(own);
  }

  String name(Revision revision) {
    return secret.names().name(revision.version());
  }

  /// @throws ClientError if the request fails
  Peers readPeers() {
    return Peers.of(
        InstanceList.read(client, service).withDigests(secret.names()), options.prefix());
  }

  /// Whether an operator has put the instance or its node into maintenance mode.
  ///
  /// @throws ClientError if the request fails
  boolean isInMaintenance(Publication own) {
    return InstanceList.read(client, service).instances().stream()
        .filter(it -> it.publication() != null && it.publication().process().equals(own.process()))
        .anyMatch(it -> it.state() == Instance.State.MAINTENANCE);
  }

  /// Whether another instance publishes this fault; false if the list cannot be read.
  boolean isFaultOfPeer(String fault, Publication own) {
    try {
      return InstanceList.read(client, service).instances().stream()
          .flatMap(it -> Stream.ofNullable(it.publication()))
          .filter(it -> it.prefix().equals(own.prefix()) && !it.process().equals(own.process()))
          .anyMatch(it -> it.fault().equals(fault));
    } catch (ClientError e) {
      output.error("Cannot read the faults of other instances: " + e.text());
      return false;
    }
  }

  /// Returns none if they cannot be read; they keep publishing what they know.
  Peers peers() {
    try {
      return readPeers();
    } catch (ClientError e) {
      output.error("Cannot read what other instances have refused: " + e.text());
      return Peers.NONE;
    }
  }

  /// @param keep files that may be needed again
  Outcome stage(FolderWatch.Keys keys, int wave, Set<Generation> keep) {
    try {
      return new Staged(store.stage(keys.revision().version(), keys.files(), keep), wave);
    } catch (CommandError e) {
      return new Refused(e.text().replaceFirst("^Error! ", ""), "", wave);
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      return new Faulted("the files cannot be written: " + e.getMessage());
    }
  }

  /// A validator that also rejects the files on which the instance falls back has a local fault.
  Outcome validate(Staged staged, Generation fallback) throws InterruptedException {
    Outcome outcome = validate(staged);
    return outcome instanceof Refused refused
            && validate(new Staged(fallback, staged.wave())) instanceof Refused
        ? new Faulted(refused.reason() + ", also for the former files")
        : outcome;
  }

  private Outcome validate(Staged staged) throws InterruptedException {
    Validator validator = options.validation();
    try {
      Optional<Validator.Rejection> rejection =
          validator == null ? Optional.empty() : validator.check(staged.files().path());
      if (!KeptFiles.exists(store, staged.files())) {
        return new Faulted("the files were deleted while they were validated");
      }
      return rejection
          .<Outcome>map(it -> new Refused(it.reason(), it.output(), staged.wave()))
          .orElse(new Ready(staged.files(), staged.wave()));
    } catch (IOException e) {
      return new Faulted("-validate cannot be started: " + e.getMessage());
    }
  }

  /// Writes and validates the files without waiting for anybody.
  Outcome now(FolderWatch.Keys keys, Set<Generation> keep) throws InterruptedException {
    Outcome outcome = stage(keys, Waves.NONE, keep);
    return outcome instanceof Staged staged ? validate(staged) : outcome;
  }

  /// Logs a refusal, and returns the publication with it.
  Publication refuse(Publication own, Revision revision, Refused refused) {
    say(revision, "is refused, and " + name(own.loaded()) + " stays: " + refused.forLog());
    return own.refusing(
        new Publication.Refusal(revision, refused.wave(), Publication.shortened(refused.reason())));
  }

  void say(Revision revision, String text) {
    output.error("Configuration " + name(revision) + " " + Quoting.printable(text));
  }
}
