package org.consulkv.guard;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.text.Quoting;
import org.consulkv.folder.KvPair;
import org.consulkv.folder.KvWrite;
import org.consulkv.guard.GuardedWrite.Stored;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.rollout.Bake;
import org.jspecify.annotations.Nullable;

/// Writes keys, watches services, and undoes the write if it harms them.
///
/// The write is a check-and-set on the values that were read, so the undo restores exactly what was
/// replaced. The undo is all or nothing: if somebody else has changed one of the keys, restoring
/// the others would give a mix that no writer chose. Such a write has not proved itself either, so
/// the command fails even if the services pass.
///
/// After a request with an unknown outcome, the keys show whether it was applied. If it was not, it
/// is sent again, and the comparison lets at most one of the two succeed.
///
/// Threading: confined to one thread.
public final class Guard {
  private static final Duration RETRY = Duration.ofMillis(250);

  /// Leaves room within the 1,024 bytes of a message in the history.
  private static final int MAX_REASON_BYTES = 900;

  private final GuardedWrite write;
  private final SortedSet<String> keys;
  private final Transport client;
  private final @Nullable KvCommandLines lines;
  private final Options options;
  private final Output output;

  /// What the guard watches.
  ///
  /// @param allowsEmpty whether a service may have no instances
  public record Options(List<String> services, Duration bake, boolean allowsEmpty) {}

  /// @param lines for the commands with which a person undoes the write, which may need a temporary
  ///   file; null for none
  public Guard(
      GuardedWrite write,
      Options options,
      Transport client,
      @Nullable KvCommandLines lines,
      Output output) {
    this.options = options;
    this.write = write;
    this.keys = write.keys();
    this.client = client;
    this.lines = lines;
    this.output = output;
  }

  /// Returns the index of the write when it has baked.
  ///
  /// @param interrupt completes when the guard must undo the write and end
  /// @throws CommandError otherwise; it says what the keys hold now
  /// @throws ClientError if a request has failed, and nothing was written
  public long run(CompletableFuture<?> interrupt) {
    var services =
        new GuardedServices(client, options.services(), options.bake(), interrupt, output);
    Stored before = write.read(client);
    if (write instanceof GuardedWrite.OfKey single && single.isOutdated(before)) {
      throw new CommandError(
          "Error! Did not write to " + write.path() + ": CAS failed", List.of(KvWrite.CAS_HINT));
    }
    if (write instanceof GuardedWrite.OfFolder && isWritten(before)) {
      throw conflict();
    }
    before.pairs().values().forEach(this::requireRestorable);
    if (isWritten(before)) {
      output.log("The key already has this value, so there is no change to guard.");
      return before.index();
    }
    services.warnAboutReaders(keys);
    try (var manual = new ManualUndo(write, before, client, lines)) {
      output.log("Ctrl-C undoes the change. " + manual.instruction());
      long index = apply(before, manual);
      output.log("Written at index " + index);
      judge(services, before, index, manual);
      return index;
    }
  }

  private void requireRestorable(KvPair pair) {
    boolean isDeleted = write.isResult(pair.key(), null);
    if (!pair.ttl().isEmpty()
        || (isDeleted && (pair.health() != null || !pair.session().isEmpty()))) {
      throw new CommandError(
          "Error! Nothing was written: -guard could not restore the "
              + (pair.ttl().isEmpty() ? "lock or health checks" : "TTL")
              + " of "
              + Quoting.go(pair.key()));
    }
  }

  private long apply(Stored before, ManualUndo manual) {
    try {
      return write.apply(client, before).orElseThrow(this::conflict);
    } catch (ClientError e) {
      if (!e.kind().isOutage()) {
        throw e;
      }
      output.error("Warning! The outcome of the write is unknown; checking: " + e.text());
    }
    try {
      return persistently(() -> Optional.of(applyAgain(before)));
    } catch (ClientError | InterruptedException e) {
      throw manual.needed("Error! The change may have been written, and is not guarded", e);
    }
  }

  private long applyAgain(Stored before) {
    OptionalLong index = write.apply(client, before);
    if (index.isPresent()) {
      return index.getAsLong();
    }
    Stored current = write.read(client);
    if (!isWritten(current)) {
      throw new CommandError(
          "Error! Somebody else has changed "
              + Quoting.go(write.path())
              + " meanwhile. This change was either not written, or has been replaced.");
    }
    // Deletions leave no index to read, so this takes the least that they can have had.
    return current.pairs().values().stream()
        .mapToLong(KvPair::modifyIndex)
        .min()
        .orElse(before.index() + 1);
  }

  private CommandError conflict() {
    return new CommandError(
        "Error! Nothing was written: " + Quoting.go(write.path()) + " has changed meanwhile");
  }

  private void judge(GuardedServices services, Stored before, long index, ManualUndo manual) {
    try {
      Optional<Bake.Verdict> end = services.watch(keys, index);
      if (end.orElse(null) instanceof Bake.Failed failed) {
        CommandError outcome = undo(failed.reason(), before, index, manual);
        services.awaitRecovery().ifPresent(line -> output.error("Warning! " + line));
        throw outcome;
      }
      Optional<String> replaced =
          findReplaced(persistently(() -> Optional.of(write.read(client))), index);
      if (replaced.isPresent()) {
        throw new CommandError(
            "Error! Somebody else has changed "
                + Quoting.go(replaced.get())
                + " before this change had baked. Their change stays, and nothing was undone.");
      }
      if (end.orElse(null) instanceof Bake.Stopped stopped) {
        throw manual.needed(stopped(stopped, index));
      }
    } catch (ClientError | InterruptedException e) {
      throw manual.needed("Error! The change stays in place, and has not baked", e);
    }
  }

  /// Readers start a new rollout after any write to their folder, and make no file of a hidden key.
  private String stopped(Bake.Stopped stopped, long index) {
    return "Error! The rollout has stopped: "
        + Quoting.printable(stopped.reason())
        + "\nThe change is not undone, and only some instances run it. Any write to the folder"
        + " resumes the rollout, such as:\n  "
        + (lines == null ? "consul kv put" : lines.start("put"))
        + " -- "
        + ShellWords.quote(stopped.prefix() + ".resume")
        + " "
        + index;
  }

  /// Returns the error with which the command ends. The cause is printed at once, because the undo
  /// may have to wait for the cluster.
  private CommandError undo(String reason, Stored before, long index, ManualUndo manual) {
    output.error("Error! " + Quoting.printable(reason));
    String message =
        "Guard undid the change at index " + index + ": " + Quoting.head(reason, MAX_REASON_BYTES);
    try {
      return new CommandError(persistently(() -> tryUndo(before, index, message)));
    } catch (ClientError | InterruptedException e) {
      return manual.needed("Error! The change could not be undone", e);
    }
  }

  /// Returns the outcome for the user, or empty if the keys must be read again.
  private Optional<String> tryUndo(Stored before, long index, String message) {
    String restored = "The change was undone: the former values are restored.";
    Stored current = write.read(client);
    if (keys.stream()
        .allMatch(key -> hasSameContent(before.pairs().get(key), current.pairs().get(key)))) {
      return Optional.of(restored);
    }
    Optional<String> replaced = findReplaced(current, index);
    if (replaced.isPresent()) {
      return Optional.of(
          "The change was not undone, because somebody else has changed "
              + Quoting.go(replaced.get())
              + " since. Their change stays.");
    }
    return write.restore(client, current, before, message)
        ? Optional.of(restored)
        : Optional.empty();
  }

  private static boolean hasSameContent(@Nullable KvPair one, @Nullable KvPair other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return one.base64().equals(other.base64()) && one.flags() == other.flags();
  }

  private boolean isWritten(Stored stored) {
    return keys.stream().allMatch(key -> write.isResult(key, stored.pairs().get(key)));
  }

  /// Returns a key that is no longer as the write at this index has left it.
  private Optional<String> findReplaced(Stored current, long index) {
    return keys.stream()
        .filter(key -> {
          KvPair pair = current.pairs().get(key);
          return !write.isResult(key, pair) || (pair != null && pair.modifyIndex() != index);
        })
        .findFirst();
  }

  /// Repeats an attempt through an outage, and while it returns empty.
  private <T> T persistently(Supplier<Optional<T>> attempt) throws InterruptedException {
    ClientClock clock = client.clock();
    long startNanos = clock.nanos();
    boolean hasWarned = false;
    while (true) {
      ClientError error = new ClientError("other keys of the folder keep changing");
      try {
        Optional<T> result = attempt.get();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (ClientError e) {
        if (!e.kind().isOutage()) {
          throw e;
        }
        if (!hasWarned) {
          output.error("Warning! Waiting for the cluster: " + e.text());
          hasWarned = true;
        }
        error = e;
      }
      if (clock.since(startNanos).compareTo(GuardedServices.OUTAGE_TIMEOUT) >= 0) {
        throw error;
      }
      clock.pause(Retries.pauseAfter(clock, RETRY, error));
    }
  }
}
