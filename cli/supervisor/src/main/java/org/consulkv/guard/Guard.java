package org.consulkv.guard;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.Quoting;
import org.consulkv.guard.GuardedWrite.Entry;
import org.consulkv.guard.GuardedWrite.Stored;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.rollout.FolderRollout;
import org.jspecify.annotations.Nullable;

/// Writes keys, watches services, and undoes the write unless it has baked. It installs no signal
/// handler, and takes time only from the clock of its transport.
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
  public static final String CAS_HINT =
      "-modify-index must be the key's current ModifyIndex, which \"consul kv get -detailed KEY\""
          + " shows.";

  /// Leaves room within the 1,024 bytes of a message in the history.
  private static final int MAX_REASON_BYTES = 900;

  private final GuardedWrite write;
  private final SortedSet<String> keys;
  private final Transport client;
  private final @Nullable KvCommandLines lines;
  private final Options options;
  private final Output output;

  private final CompletableFuture<?> interrupt;
  private final Persistence persistence;

  /// What the guard watches.
  ///
  /// @param allowsEmpty whether a service may have no instances
  public record Options(List<String> services, Duration bake, boolean allowsEmpty) {}

  /// @param lines for the commands with which a person undoes the write, which may need a temporary
  ///   file; null for none
  /// @param interrupt completes when the guard must undo the write and end
  public Guard(
      GuardedWrite write,
      Options options,
      Transport client,
      @Nullable KvCommandLines lines,
      CompletableFuture<?> interrupt,
      Output output) {
    this.options = options;
    this.write = write;
    this.keys = write.keys();
    this.client = client;
    this.lines = lines;
    this.interrupt = interrupt;
    this.output = output;
    persistence = new Persistence(client.clock(), interrupt, output);
  }

  /// Returns the index of the write when it has baked. Call it once.
  ///
  /// @throws CommandError otherwise; it says what the keys hold now
  /// @throws ClientError if a request has failed, and nothing was written
  public long run() {
    var services = new GuardedServices(client, options, watchedKeys(), interrupt, output);
    Stored before = write.read(client);
    if (write instanceof GuardedWrite.OfKey single && single.isOutdated(before)) {
      throw new CommandError(
          "Error! Did not write to " + write.path() + ": CAS failed", List.of(CAS_HINT));
    }
    if (write instanceof GuardedWrite.OfFolder sync && isWritten(before) != sync.plan().isEmpty()) {
      throw conflict();
    }
    if (isWritten(before)) {
      confirm(services, before);
      return Math.max(before.index(), services.lastRetry());
    }
    before.pairs().forEach(this::requireRestorable);
    write.requireReversible(client);
    try (var manual = new ManualUndo(write, before, client, lines)) {
      if (interrupt.isDone()) {
        throw new CommandError("Error! Nothing was written: the guard was interrupted");
      }
      output.log("Ctrl-C undoes the change. " + manual.instruction());
      long index = apply(before, manual);
      output.log("Written at index " + index);
      judge(services, before, index, manual);
      return index;
    }
  }

  /// A deletion that is repeated finds no key, but the readers may not run the first one yet.
  private List<String> watchedKeys() {
    return keys.isEmpty() && !write.path().isEmpty() ? List.of(write.path()) : List.copyOf(keys);
  }

  /// Keys that have their values already may be left from a run that was killed or has failed.
  private void confirm(GuardedServices services, Stored before) {
    if (services.areSettled()) {
      if (write instanceof GuardedWrite.OfKey) {
        output.log("The key already has this value, so there is no change to guard.");
      }
      return;
    }
    output.log("The keys have these values already. Checking that the instances run them.");
    Optional<String> failure;
    try {
      failure = services.watchAgain(prefix -> lastWrite(before, prefix));
      if (failure.isEmpty()) {
        Stored current = persistence.repeat(() -> Optional.of(write.read(client)));
        failure = findReplaced(current).map(key -> "Somebody else has changed " + Quoting.go(key));
      }
    } catch (ClientError e) {
      failure = Optional.of(e.text());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      failure = Optional.of("The guard was interrupted");
    }
    if (failure.isPresent()) {
      throw new CommandError(
          "Error! "
              + Quoting.printable(failure.get())
              + "\nNothing was undone, because the keys had these values before this run."
              + services.findRefused().map(this::wayBack).orElse(""));
    }
  }

  /// Readers may ignore a write to a hidden name.
  private static long lastWrite(Stored stored, String prefix) {
    return stored.pairs().entrySet().stream()
        .filter(it -> it.getKey().startsWith(prefix) && !("/" + it.getKey()).contains("/."))
        .mapToLong(it -> it.getValue().modifyIndex())
        .max()
        .orElse(0);
  }

  private void requireRestorable(String key, Entry entry) {
    if (entry.hasTtl() || (entry.isBound() && write.isResult(key, null))) {
      throw new CommandError(
          "Error! Nothing was written: -guard could not restore the "
              + (entry.hasTtl() ? "TTL" : "lock or health checks")
              + " of "
              + Quoting.go(key));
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
      return persistence.repeat(() -> Optional.of(applyAgain(before)));
    } catch (ClientError | InterruptedException e) {
      throw manual.needed("Error! The change may have been written, and could not be undone", e);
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
        .mapToLong(Entry::modifyIndex)
        .min()
        .orElse(before.index() + 1);
  }

  private CommandError conflict() {
    return new CommandError(
        "Error! Nothing was written: " + Quoting.go(write.path()) + " has changed meanwhile");
  }

  private void judge(GuardedServices services, Stored before, long index, ManualUndo manual) {
    try {
      Optional<String> failure = watch(services, index);
      if (failure.isPresent()) {
        // The cause is printed at once, because the undo may have to wait for the cluster.
        output.error("Error! " + Quoting.printable(failure.get()));
        requireAcceptedBefore(services);
        String message =
            "Guard undid the change at index "
                + index
                + ": "
                + Quoting.head(failure.get(), MAX_REASON_BYTES);
        String outcome = persistence.repeat(() -> tryUndo(before, message));
        services.awaitRecovery().ifPresent(line -> output.error("Warning! " + line));
        throw new CommandError(outcome);
      }
    } catch (ClientError | InterruptedException e) {
      throw manual.needed("Error! The change could not be undone", e);
    }
  }

  /// Returns why the write must be undone, or empty if it has baked.
  private Optional<String> watch(GuardedServices services, long index) throws InterruptedException {
    try {
      Optional<String> failure = services.watch(index);
      if (failure.isPresent()) {
        return failure;
      }
      Optional<String> replaced =
          findReplaced(persistence.repeat(() -> Optional.of(write.read(client))));
      if (replaced.isPresent()) {
        throw new CommandError(
            "Error! Somebody else has changed "
                + Quoting.go(replaced.get())
                + " before this change had baked. Their change stays, and nothing was undone.");
      }
      return Optional.empty();
    } catch (ClientError e) {
      return Optional.of("The change could not be guarded: " + e.text());
    }
  }

  /// An undo to refused files would give them another canary, or a new instance.
  private void requireAcceptedBefore(GuardedServices services) {
    Optional<FolderRollout> refused = services.findRefused();
    if (refused.isPresent()) {
      throw new CommandError(
          "The change was not undone, because it has replaced files that were refused."
              + wayBack(refused.get()));
    }
  }

  private String wayBack(FolderRollout rollout) {
    long index = rollout.lastGoodIndex();
    return lines == null || index == 0
        ? "\nWrite files that work."
        : "\nWrite files that work. To get the last such files from the history, "
            + lines.rollback("-recurse -at=" + index, rollout.prefix());
  }

  /// Returns the outcome for the user, or empty if the keys must be read again.
  private Optional<String> tryUndo(Stored before, String message) {
    String restored = "The change was undone: the former values are restored.";
    Stored current = write.read(client);
    if (keys.stream()
        .allMatch(key -> hasSameContent(before.pairs().get(key), current.pairs().get(key)))) {
      return Optional.of(restored);
    }
    Optional<String> replaced = findReplaced(current);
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

  private static boolean hasSameContent(@Nullable Entry one, @Nullable Entry other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return Arrays.equals(one.value(), other.value()) && one.flags() == other.flags();
  }

  private boolean isWritten(Stored stored) {
    return findReplaced(stored).isEmpty();
  }

  /// Returns a key that does not have the content of the write. Its index says nothing, because a
  /// lock changes that too.
  private Optional<String> findReplaced(Stored current) {
    return keys.stream().filter(key -> !write.isResult(key, current.pairs().get(key))).findFirst();
  }
}
