package org.consulkv.supervisor;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.process.Signal;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Waves;
import org.jspecify.annotations.Nullable;

/// Keeps a folder of keys as files for a program, and gives it each change in its turn.
///
/// A change passes these steps, and a newer one replaces it up to the third:
///
/// 1. The [Preparation] waits for the turn, and writes and validates the files aside.
/// 2. For a [Restart], the instance leaves discovery.
/// 3. The instance publishes the new version. That comes before the program can fail of it, and
///    nothing is loaded unless it succeeds: others must never take its failure for an older one.
/// 4. The files are switched, and the program is signalled or restarted.
/// 5. The change is on probation until the program has run for the bake time. If it exits or never
///    listens, it gets the former files back, and the instance publishes a refusal. A change that
///    withdraws one on probation has no former files: the program only starts once more.
///
/// Threading: confined to the command's thread, which must notice the end of the program at once.
/// So the waiting is left to two virtual threads, one for the keys and one for the preparation.
public final class Configuration implements AutoCloseable {

  private static final Duration BUSY_POLL = Duration.ofMillis(50);
  private static final Duration IDLE_POLL = Duration.ofSeconds(1);

  /// The probation if the bake time is shorter.
  private static final Duration MIN_PROBATION = Duration.ofSeconds(10);

  /// The folder, and how its changes reach the program.
  ///
  /// @param prefix empty, or ends with a slash
  /// @param validation null if there is none
  /// @param reload the signal after a change; null for a restart
  public record Options(
      String prefix,
      Path directory,
      int fileMode,
      @Nullable Validator validation,
      @Nullable Signal reload,
      Duration bake,
      boolean takesTurns) {}

  /// The files to go back to.
  private record Fallback(AtomicDirectory.Generation files, Revision revision) {}

  /// A change that is being prepared, or is ready.
  private record Pending(
      Revision revision,
      Thread thread,
      CompletableFuture<Void> ended,
      FutureTask<Preparation.Outcome> outcome) {}

  private final Options options;
  private final Restart.Timing timing;
  private final ServiceRegistration registration;
  private final Output output;
  private final ClientClock clock;
  private final FileStore directory;
  private final FolderWatch watch;
  private final Preparation preparation;

  /// Completes when the command's thread has something to look at. That replaces it before it
  /// looks.
  private volatile CompletableFuture<Void> news = new CompletableFuture<>();

  private volatile FolderWatch.@Nullable Keys newest;
  private @Nullable Revision handled;
  private @Nullable Pending pending;
  private AtomicDirectory.@Nullable Generation running;
  private @Nullable Fallback fallback;

  /// Since when the program on probation is ready; null if it is not.
  private @Nullable Long readyNanos;

  private Publication publication;
  private boolean isPublished = true;
  private boolean hasReportedError;

  private Configuration(
      Options options,
      Restart.Timing timing,
      ServiceRegistration registration,
      Transport client,
      ClientClock clock,
      FileStore directory,
      Output output) {
    this.options = options;
    this.timing = timing;
    this.registration = registration;
    this.output = output;
    this.clock = clock;
    this.directory = directory;
    watch =
        new FolderWatch(client, options.prefix(), new Exclusions(false, List.of()), output::error);
    preparation = new Preparation(options, directory, client, registration.name(), output);
    publication =
        Publication.of(
            options.prefix(),
            Long.toHexString((long) (clock.random() * Long.MAX_VALUE)),
            options.takesTurns(),
            new Revision("", 0),
            Waves.NONE);
  }

  /// Provides the files for the start of the program, and adds their version to the definition of
  /// the instance. They are the newest, whatever the waves say, unless those cannot be read or are
  /// refused: then those of an earlier process serve. Without any, it waits out an outage.
  ///
  /// @throws CommandError if there are no files that the program could start with
  public static Configuration load(
      Options options,
      Restart.Timing timing,
      ServiceRegistration registration,
      Transport client,
      Output output)
      throws InterruptedException {
    try {
      var files = new DirectoryStore(options.directory(), options.fileMode());
      var clock = new VirtualThreadClock(client.clock());
      return load(new Configuration(options, timing, registration, client, clock, files, output));
    } catch (IOException e) {
      throw new CommandError("Cannot keep the files of -config: " + e);
    }
  }

  /// As the other `load`, but with any files, and with the threads of the client's clock.
  public static Configuration load(
      Options options,
      Restart.Timing timing,
      ServiceRegistration registration,
      Transport client,
      FileStore files,
      Output output)
      throws InterruptedException {
    return load(
        new Configuration(options, timing, registration, client, client.clock(), files, output));
  }

  private static Configuration load(Configuration configuration) throws InterruptedException {
    try {
      try {
        configuration.loadFirst();
      } catch (IOException | InterruptedException | RuntimeException e) {
        configuration.close();
        throw e;
      }
      return configuration;
    } catch (IOException e) {
      throw new CommandError("Cannot keep the files of -config: " + e);
    }
  }

  private void loadFirst() throws IOException, InterruptedException {
    running = directory.current().orElse(null);
    if (running != null) {
      publication = publication.loading(new Revision(running.version(), 0), Waves.NONE);
    }
    FolderWatch.Keys keys = readFirst();
    if (keys != null) {
      newest = keys;
      handled = keys.revision();
      Preparation.Outcome outcome = preparation.now(keys, Waves.NONE, Set.of());
      if (outcome instanceof Preparation.Ready ready) {
        Fallback former = running == null || runs(keys.revision()) ? null : current();
        directory.activate(ready.files());
        fallback = former;
        running = ready.files();
        publication = publication.loading(keys.revision(), Waves.NONE);
      } else if (outcome instanceof Preparation.Refused refused) {
        if (running == null) {
          throw new CommandError("The keys of -config are refused: " + refused.reason());
        }
        refuse(keys.revision(), Waves.NONE, refused.reason());
      }
    }
    registration.addPublication(publication.toNotes());
    isPublished = true;
  }

  /// Returns null to start with the files of an earlier process.
  private FolderWatch.@Nullable Keys readFirst() throws InterruptedException {
    try {
      return watch.read();
    } catch (ClientError | CommandError e) {
      if (running != null) {
        output.error("Starting with the files of the last run: " + e.getMessage());
        return null;
      } else if (e instanceof ClientError error && (error.isTransient() || error.isRefusal())) {
        output.error("The program starts when the keys of -config can be read");
        return watch.next();
      }
      throw new CommandError("Cannot read the keys of -config: " + e.getMessage());
    }
  }

  /// Gives the program each change, until a stop is requested or it has ended for good.
  ///
  /// @throws IOException if it cannot be started again, or the files cannot be restored
  @SuppressWarnings("FutureReturnValueIgnored") // the action cannot fail
  public void supervise(SupervisedProgram program, CompletableFuture<Void> stopRequest)
      throws IOException, InterruptedException {
    var restart = new Restart(registration, timing, program, clock);
    stopRequest.thenRun(this::wake);
    Thread keys = clock.start("keys", this::followKeys);
    try {
      while (!program.isStopRequested()) {
        if (program.ended().isDone() && fallback == null) {
          return;
        }
        step(program, restart);
        boolean isBusy = restart.isInProgress() || (fallback != null && readyNanos == null);
        Duration poll = isBusy && !hasReportedError ? BUSY_POLL : IDLE_POLL;
        boolean _ = clock.await(CompletableFuture.anyOf(news, program.ended()), poll);
        if (news.isDone()) {
          news = new CompletableFuture<>();
        }
      }
    } finally {
      keys.interrupt();
      cancelPending();
    }
  }

  private void wake() {
    news.complete(null);
  }

  private void followKeys() {
    try {
      while (true) {
        newest = watch.next();
        wake();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the supervision has ended
    }
  }

  private void step(SupervisedProgram program, Restart restart)
      throws IOException, InterruptedException {
    judgeProbation(program, restart);
    takeNewest();
    try {
      if (pending != null && pending.outcome().isDone() && !program.ended().isDone()) {
        conclude(pending, program, restart);
      }
      if (!isPublished) {
        publish(publication);
      }
      if (!program.ended().isDone()) {
        restart.finishWhenReady();
      }
      hasReportedError = false;
    } catch (ClientError e) {
      report(e);
    }
  }

  private void report(ClientError error) {
    if (!hasReportedError) {
      output.error("A request for the change of configuration failed, will retry: " + error.text());
    }
    hasReportedError = true;
  }

  /// Starts to prepare the newest keys, in place of any earlier ones.
  private void takeNewest() throws InterruptedException {
    FolderWatch.Keys keys = newest;
    if (keys == null || keys.revision().equals(handled)) {
      return;
    }
    cancelPending();
    handled = keys.revision();
    if (runs(keys.revision())) {
      revise(publication.keeping(keys.revision()));
      return;
    }
    Publication own = publication;
    Set<AtomicDirectory.Generation> keep = fallback == null ? Set.of() : Set.of(fallback.files());
    var outcome = new FutureTask<>(() -> preparation.inTurn(keys, own, keep));
    var ended = new CompletableFuture<Void>();
    Thread thread =
        clock.start(
            "preparation",
            () -> {
              outcome.run();
              ended.complete(null);
              wake();
            });
    pending = new Pending(keys.revision(), thread, ended, outcome);
  }

  /// Waits for the thread, so that two never write the directory.
  private void cancelPending() throws InterruptedException {
    if (pending != null) {
      pending.thread().interrupt();
      while (!clock.await(pending.ended(), IDLE_POLL)) {
        pending.thread().interrupt();
      }
      pending = null;
    }
  }

  private void conclude(Pending change, SupervisedProgram program, Restart restart)
      throws IOException, InterruptedException {
    Revision revision = change.revision();
    Preparation.Outcome outcome =
        change.outcome().state() == Future.State.SUCCESS
            ? change.outcome().resultNow()
            : new Preparation.Refused(change.outcome().exceptionNow().toString(), Waves.NONE);
    switch (outcome) {
      case Preparation.Ready ready -> apply(revision, ready, program, restart);
      case Preparation.Refused refused -> refuse(revision, refused.wave(), refused.reason());
      case Preparation.Stopped stopped -> {
        say(revision, "is not loaded, because " + stopped.stop().reason());
        revise(publication.stopping(stopped.stop()));
      }
    }
    pending = null;
  }

  /// A program that is still starting is restarted too, because it may not handle the signal yet.
  ///
  /// @throws ClientError if the program has not got the change, which stays ready
  private void apply(
      Revision revision, Preparation.Ready ready, SupervisedProgram program, Restart restart)
      throws IOException, InterruptedException {
    boolean wasReady = restart.listens();
    Signal signal = wasReady ? options.reload() : null;
    if (signal == null) {
      restart.drain();
    }
    Publication before = publication;
    Fallback former = current();
    publish(before.loading(revision, ready.wave()));
    if (signal == null && !drainAndStop(program, wasReady)) {
      return;
    }
    try {
      directory.activate(ready.files());
      running = ready.files();
      if (fallback != null && fallback.revision().version().equals(revision.version())) {
        // The change on probation is withdrawn. It may still kill the program, but must not return.
        fallback = current();
      } else if (wasReady || fallback == null) {
        fallback = former;
      }
      readyNanos = null;
      say(revision, signal == null ? "is loaded by a restart" : "is loaded by a signal");
    } catch (IOException e) {
      directory.activate(former.files());
      publication = before;
      refuse(revision, ready.wave(), "the files cannot be switched: " + e);
    }
    if (signal == null) {
      program.start();
      restart.started();
    } else {
      program.send(signal);
    }
  }

  /// Returns false if a stop of the command was requested meanwhile.
  private boolean drainAndStop(SupervisedProgram program, boolean hasCallers)
      throws InterruptedException {
    long endNanos = clock.nanos() + (hasCallers ? timing.drain().toNanos() : 0);
    while (clock.nanos() - endNanos < 0 && !clock.await(program.ended(), BUSY_POLL)) {
      if (program.isStopRequested()) {
        return false;
      }
    }
    program.stop(timing.killAfter());
    return !program.isStopRequested();
  }

  private void judgeProbation(SupervisedProgram program, Restart restart)
      throws IOException, InterruptedException {
    if (fallback == null) {
      if (restart.hasFailed()) { // the maintenance would hide that for good
        program.stop(timing.killAfter());
        throw new IOException("it does not listen with its former files either");
      }
      return;
    }
    if (program.ended().isDone()) {
      String reason = "the program exited with " + program.exitStatus();
      rollBack(fallback, reason, program, restart);
    } else if (restart.listens()) {
      readyNanos = Objects.requireNonNullElse(readyNanos, clock.nanos());
      Duration probation = Collections.max(List.of(options.bake(), MIN_PROBATION));
      fallback = clock.nanos() - readyNanos > probation.toNanos() ? null : fallback;
    } else if (restart.isOverdue()) {
      String reason = "the program did not listen within " + GoDuration.format(timing.grace());
      rollBack(fallback, reason, program, restart);
    }
  }

  /// An outage does not hold it up: the former files are the best that the program can get.
  private void rollBack(Fallback former, String reason, SupervisedProgram program, Restart restart)
      throws IOException, InterruptedException {
    Revision refused = publication.loaded();
    int wave = publication.wave();
    if (runs(former.revision())) {
      say(refused, "is started once more: " + reason);
    } else {
      publication = publication.loading(former.revision(), Waves.NONE);
      refuse(refused, wave, reason);
    }
    try {
      restart.drain();
      publish(publication);
    } catch (ClientError e) {
      report(e);
    }
    cancelPending();
    handled = refused; // a newer change is prepared again
    program.stop(timing.killAfter());
    directory.activate(former.files());
    running = former.files();
    fallback = null;
    if (!program.isStopRequested()) {
      program.start();
      restart.started();
    }
  }

  private void refuse(Revision revision, int wave, String reason) {
    say(revision, "is refused, and " + publication.loaded().version() + " stays: " + reason);
    revise(
        publication.refusing(
            new Publication.Refusal(revision, wave, Publication.shortened(reason))));
  }

  private void say(Revision revision, String text) {
    output.error("Configuration " + revision.version() + " " + Quoting.printable(text));
  }

  private boolean runs(Revision revision) {
    return publication.loaded().version().equals(revision.version());
  }

  private Fallback current() {
    return new Fallback(Objects.requireNonNull(running), publication.loaded());
  }

  /// Changes the publication, which the next step sends.
  private void revise(Publication newer) {
    publication = newer;
    isPublished = false;
  }

  /// Changes the publication only if the agent has accepted it.
  private void publish(Publication newer) {
    isPublished = false;
    registration.publish(newer.toNotes());
    publication = newer;
    isPublished = true;
  }

  @Override
  public void close() {
    try {
      directory.close();
    } catch (IOException e) {
      output.error("Error unlocking the directory of -config: " + e.getMessage());
    }
  }
}
