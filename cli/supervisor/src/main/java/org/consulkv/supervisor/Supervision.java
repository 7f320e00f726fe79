package org.consulkv.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.Signal;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Waves;
import org.consulkv.supervisor.Probation.Life;
import org.consulkv.supervisor.Probation.Observed;
import org.consulkv.supervisor.Probation.Standing;
import org.jspecify.annotations.Nullable;

/// Drives the [Change] that is on its way, and the [Probation] of the files that the program runs.
///
/// A change passes these steps, and a newer one replaces it up to the third:
///
/// 1. It waits for its turn, and its files are written aside and validated.
/// 2. For a [Restart], the instance leaves discovery.
/// 3. The instance publishes the new version. That comes before the program can fail of it, and
///    nothing is loaded unless it succeeds: others must never take its failure for an older one.
/// 4. The files are switched, and the program is signalled or restarted.
///
/// Threading: confined to the command's thread. Another one waits for the keys.
final class Supervision {
  private static final Duration BUSY_POLL = Duration.ofMillis(50);
  private static final Duration CHECK_POLL = Duration.ofMillis(500);
  private static final Duration IDLE_POLL = Duration.ofSeconds(1);
  private static final Duration PEER_POLL = Duration.ofSeconds(5);

  private final Configuration.Parts parts;
  private final Preparation preparation;
  private final ClientClock clock;
  private final SupervisedProgram program;
  private final KeptFiles files;
  private final Restart restart;
  private final Probation probation;
  private final Change change;

  /// Completes when there is something to look at. The loop replaces it before it looks.
  private volatile CompletableFuture<Void> news = new CompletableFuture<>();

  /// The keys that have not been looked at yet.
  private final AtomicReference<FolderWatch.@Nullable Keys> arrived = new AtomicReference<>();

  private Optional<FolderWatch.Keys> newest = Optional.empty();
  private Probation.Phase phase;
  private Publication publication;

  /// The notes that the agent has accepted; empty while that is unknown.
  private Optional<String> published;

  private Suspicion suspicion = new Suspicion.None();

  /// Whether a check failed when the program got its files, or while it had postponed them.
  private boolean wasFailing;

  private long peersReadNanos;
  private long generation;
  private boolean hasReportedError;

  Supervision(Configuration.Parts parts, FirstLoad.Result first, SupervisedProgram program) {
    this.parts = parts;
    this.program = program;
    preparation = parts.preparation();
    clock = parts.clock();
    files = first.files();
    publication = first.publication();
    published = Optional.of(preparation.notes(publication));
    restart = new Restart(parts.registration(), parts.timing(), program, clock);
    probation = new Probation(parts.options().bake(), parts.timing().grace());
    change = new Change(preparation, files, clock, this::wake);
    peersReadNanos = clock.nanos();
    phase =
        publication.isOnProbation()
            ? new Probation.Starting(clock.nanos(), false)
            : new Probation.Resuming(clock.nanos());
    first.newest().ifPresent(arrived::set);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the action cannot fail
  void run(CompletableFuture<Void> stopRequest) throws IOException, InterruptedException {
    stopRequest.thenRun(this::wake);
    wakeAtEnd();
    Thread keys = clock.start("keys", this::followKeys);
    try {
      while (!program.isStopRequested() && step()) {
        if (clock.await(news, poll())) {
          news = new CompletableFuture<>();
        }
      }
    } finally {
      keys.interrupt();
      change.drop();
    }
  }

  private Duration poll() {
    if (hasReportedError) {
      return IDLE_POLL;
    } else if (restart.isInProgress()) {
      return BUSY_POLL;
    }
    return phase instanceof Probation.Settled ? IDLE_POLL : CHECK_POLL;
  }

  private void wake() {
    news.complete(null);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the action cannot fail
  private void wakeAtEnd() {
    program.ended().thenRun(this::wake);
  }

  private void followKeys() {
    try {
      while (true) {
        arrived.set(preparation.secret().next(parts.watch()));
        wake();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the supervision has ended
    }
  }

  /// Returns false if the program has ended for good.
  private boolean step() throws IOException, InterruptedException {
    FolderWatch.Keys keys = arrived.getAndSet(null);
    if (keys != null) {
      take(keys);
    }
    String fault = "";
    boolean lackedFiles = true;
    try {
      lackedFiles = files.repair();
    } catch (IOException e) {
      fault = "the files cannot be restored: " + e.getMessage();
    }
    if (!judge(lackedFiles)) {
      return false;
    }
    Optional<ClientError> error = attempt(this::advanceChange);
    record(fault.isEmpty() ? change.fault() + suspicion.fault() : fault);
    if (error.isEmpty()) {
      error = attempt(this::report);
    }
    if (error.isPresent() && !hasReportedError) {
      String text = error.get().text();
      parts.output().error("A request for the change of configuration failed, will retry: " + text);
    }
    hasReportedError = error.isPresent();
    return true;
  }

  /// Work that needs the agent.
  private interface Requests {
    void send() throws IOException, InterruptedException;
  }

  private static Optional<ClientError> attempt(Requests requests)
      throws IOException, InterruptedException {
    try {
      requests.send();
      return Optional.empty();
    } catch (ClientError e) {
      return Optional.of(e);
    }
  }

  /// Starts to prepare keys, in place of any earlier ones.
  private void take(FolderWatch.Keys keys) throws InterruptedException {
    change.drop();
    newest = Optional.of(keys);
    Revision revision = keys.revision();
    if (!keys.cluster().isEmpty() && !keys.cluster().equals(publication.cluster())) {
      restart.restored();
      phase = probation.afterLostResults(phase, clock.nanos());
    }
    publication = publication.inCluster(keys.cluster()).retrying(keys.retry());
    if (suspicion instanceof Suspicion.Postponed && !suspicion.holdsBack(revision)) {
      suspicion = new Suspicion.None();
      wasFailing = false;
    }
    if (publication.loaded().version().equals(revision.version())) {
      publication = publication.keeping(revision);
      files.keep(revision);
    } else if (suspicion.holdsBack(revision)
        && !publication.isRefused(revision.version(), keys.retry())) {
      publication = publication.stopping(null);
    } else if (!KeptFiles.isProven(publication, revision)
        && publication.isRefused(revision.version(), keys.retry())) {
      Publication.Refusal refusal = publication.refusal();
      if (refusal == null || !refusal.revision().equals(revision)) {
        String reason = "this version was refused before";
        stop(revision, new Publication.Stop(revision.version(), revision.index(), reason, true));
      }
    } else {
      publication = publication.stopping(null);
      change.begin(keys, publication);
    }
  }

  private void stop(Revision revision, Publication.Stop stop) {
    preparation.say(revision, "is not loaded, because " + stop.reason());
    publication = publication.stopping(stop);
  }

  /// Takes a step of the probation, and returns false if the program has ended for good.
  ///
  /// @param lackedFiles whether the program may have failed because its files were deleted
  private boolean judge(boolean lackedFiles) throws IOException, InterruptedException {
    Observed seen =
        observe(
            !(phase instanceof Probation.Settled)
                || publication.isHarmed()
                || !(suspicion instanceof Suspicion.None));
    resolveSuspicion(seen);
    long registered = parts.registration().generation();
    if (registered != generation) {
      generation = registered;
      phase = probation.afterLostResults(phase, clock.nanos());
    }
    if (seen.passes() && files.runsFallback()) {
      publication = publication.recovering();
    }
    switch (probation.next(phase, seen, clock.nanos())) {
      case Probation.Continue it -> {
        phase = it.phase();
        if (change.isHeldUp()
            && restart.isInProgress()
            && publication.wave() != Waves.NONE
            && probation.yieldsToChange(phase, seen.files())) {
          withdraw();
        } else if (publication.wave() != Waves.NONE
            && !publication.isHarmed()
            && probation.isUndecided(phase, seen, clock.nanos())) {
          postpone("it fails with the former files too", seen);
        }
      }
      case Probation.Prove _ -> {
        wasFailing = false;
        files.prove();
        publication = publication.proving(publication.loaded());
        phase = new Probation.Settled();
      }
      case Probation.RollBack it -> rollBack(it, seen, lackedFiles);
      case Probation.StartAgain it -> {
        preparation.say(publication.loaded(), "is started once more: " + it.reason());
        recover(null);
      }
      case Probation.GiveUp _ -> {
        program.stop(parts.timing().killAfter()); // the maintenance would hide it for good
        excuse();
        throw new IOException("it does not listen with its former files either");
      }
      case Probation.End _ -> {
        excuse();
        return false;
      }
    }
    return true;
  }

  private void resolveSuspicion(Observed seen) throws InterruptedException {
    switch (suspicion) {
      case Suspicion.Pending it when probation.hasStarted(phase, seen, clock.nanos()) -> refuse(it);
      case Suspicion.Postponed it -> {
        wasFailing |= seen.fails() && !(phase instanceof Probation.Recovering);
        Duration pause = Suspicion.Postponed.PAUSE.plus(parts.options().bake());
        if (clock.since(it.sinceNanos()).compareTo(pause) < 0) {
          return;
        } else if (isInMaintenance()) {
          suspicion = new Suspicion.Postponed(it.revision(), it.reason(), clock.nanos());
        } else {
          suspicion = new Suspicion.None();
          takeNewest();
        }
      }
      case Suspicion.None _, Suspicion.Pending _ -> {}
    }
  }

  private void refuse(Suspicion.Pending pending) {
    suspicion = new Suspicion.None();
    // A write that has left the files as they are must not look like one after the refusal.
    Revision revision =
        newest
            .map(FolderWatch.Keys::revision)
            .filter(pending::holdsBack)
            .orElse(pending.revision());
    publication = preparation.refuse(publication, revision, pending.refused());
  }

  /// Ends a suspicion when the program cannot start with its fallback either. The next instance
  /// becomes the canary. If that ends in the same way, the version damages machines and is refused.
  private void excuse() throws IOException, InterruptedException {
    if (suspicion instanceof Suspicion.Pending it) {
      String fault =
          "the program starts neither with "
              + preparation.name(it.revision())
              + " nor with its former files";
      if (preparation.isFaultOfPeer(fault, publication)) {
        refuse(it);
      } else {
        preparation.say(it.revision(), "is not refused, because " + fault);
        publication = publication.recovering();
      }
      change.drop();
      publication = publication.faulting(fault);
      record(fault);
      Optional<ClientError> _ = attempt(() -> publish(publication)); // so does the last report
    }
  }

  /// During an outage it counts as not in maintenance.
  private boolean isInMaintenance() {
    try {
      return preparation.isInMaintenance(publication);
    } catch (ClientError _) {
      return false;
    }
  }

  private Observed observe(boolean needsChecks) {
    if (program.ended().isDone()) {
      return new Observed(
          Life.EXITED,
          program.exitStatus(),
          new OwnChecks.Unknown(),
          standing(),
          change.isOnItsWay());
    }
    Life life = restart.listens() ? Life.LISTENING : Life.NOT_LISTENING;
    OwnChecks checks = needsChecks ? readChecks() : new OwnChecks.Unknown();
    return new Observed(life, 0, checks, standing(), change.isOnItsWay());
  }

  /// During a restart, they may still be about the former process.
  private OwnChecks readChecks() {
    try {
      return restart.isInProgress() && !restart.isOverdue()
          ? new OwnChecks.Unknown()
          : OwnChecks.of(parts.registration().checks());
    } catch (ClientError _) {
      return new OwnChecks.Unknown(); // the heartbeats report an outage
    }
  }

  private Standing standing() {
    if (files.runsFallback()) {
      return publication.isOnProbation() ? Standing.ONLY : Standing.PROVEN;
    } else if (phase instanceof Probation.Starting it
        && it.failedBefore()
        && clock.since(peersReadNanos).compareTo(PEER_POLL) > 0) {
      peersReadNanos = clock.nanos();
      Publication informed = preparation.peers().adoptedBy(publication, retry());
      if (informed.isRefused(publication.loaded().version(), retry())) {
        return Standing.REFUSED_ELSEWHERE;
      }
    }
    return Standing.NEW;
  }

  private Revision retry() {
    return newest.map(FolderWatch.Keys::retry).orElse(Revision.NONE);
  }

  private void rollBack(Probation.RollBack verdict, Observed seen, boolean lackedFiles)
      throws IOException, InterruptedException {
    Revision failed = publication.loaded();
    var refused = new Preparation.Refused(verdict.reason(), verdict.output(), publication.wave());
    boolean runs = seen.life() == Life.LISTENING;
    boolean failedAnyway = wasFailing;
    wasFailing = false;
    if (lackedFiles) {
      publication = withFallback();
      preparation.say(failed, "is tried again, because its files were missing");
    } else if (seen.files() != Standing.REFUSED_ELSEWHERE && runs && failedAnyway) {
      postpone(verdict.reason() + ", as it did with the former files", seen);
      return;
    } else if (seen.files() != Standing.REFUSED_ELSEWHERE && isInMaintenance()) {
      postpone(verdict.reason() + " in maintenance mode", seen);
      return;
    } else if (runs) {
      publication = preparation.refuse(withFallback(), failed, refused);
    } else {
      preparation.say(failed, "is given up: " + refused.forLog());
      suspicion = new Suspicion.Pending(failed, refused);
      publication = withFallback().withHarm(publication.isHarmed() || refused.wave() != Waves.NONE);
    }
    fallBack(runs ? parts.options().reload() : null);
  }

  /// Returns to the fallback without a refusal.
  private void postpone(String reason, Observed seen) throws IOException, InterruptedException {
    preparation.say(publication.loaded(), "is tried again later, because " + reason);
    suspicion = new Suspicion.Postponed(publication.loaded(), reason, clock.nanos());
    wasFailing = false;
    boolean wasHarmed = publication.isHarmed();
    // The next canary must wait until the program has its fallback.
    publication = withFallback().faulting(reason).withHarm(true);
    fallBack(seen.life() == Life.LISTENING ? parts.options().reload() : null);
    publication = publication.withHarm(wasHarmed);
  }

  /// The files may be good, so they are not refused. The instance stays the only canary until it
  /// passes.
  private void withdraw() throws IOException, InterruptedException {
    preparation.say(publication.loaded(), "is withdrawn, because it was replaced before it passed");
    publication = withFallback().withHarm(true);
    fallBack(null);
  }

  private Publication withFallback() {
    Revision proven = Objects.requireNonNullElse(publication.proven(), Revision.NONE);
    Revision fallback =
        KeptFiles.isProven(publication, files.fallback()) ? proven : files.fallback();
    return publication.loading(fallback, Waves.NONE);
  }

  /// @param signal null for a restart
  private void fallBack(@Nullable Signal signal) throws IOException, InterruptedException {
    record(publication.fault());
    recover(signal);
    takeNewest(); // a newer change needs a new turn
  }

  private void takeNewest() throws InterruptedException {
    if (newest.isPresent()) {
      take(newest.get());
    }
  }

  /// Gives the program its fallback. An outage does not hold that up.
  ///
  /// @param signal null for a restart
  private void recover(@Nullable Signal signal) throws IOException, InterruptedException {
    // The step repeats the publication, and reports its failure.
    Optional<ClientError> _ =
        attempt(() -> {
          if (signal == null) {
            restart.drain();
          }
          publish(publication);
        });
    if (signal == null) {
      program.stop(parts.timing().killAfter());
    }
    files.fallBack();
    hand(signal);
    phase = new Probation.Recovering(clock.nanos(), signal != null);
  }

  /// Makes the program read its files.
  private void hand(@Nullable Signal signal) throws IOException {
    if (signal != null) {
      program.send(signal);
    } else if (!program.isStopRequested()) {
      program.start();
      restart.started();
      wakeAtEnd();
    }
  }

  private void advanceChange() throws IOException, InterruptedException {
    Optional<Preparation.Outcome> outcome = change.advance(publication);
    if (outcome.isEmpty()) {
      return;
    }
    Revision revision = newest.orElseThrow().revision();
    if (outcome.get() instanceof Preparation.Ready ready) {
      load(revision, ready);
      return;
    } else if (outcome.get() instanceof Preparation.Refused refused) {
      publication = preparation.refuse(publication, revision, refused);
    } else if (outcome.get() instanceof Preparation.Stopped stopped) {
      publication = stopped.peers().adoptedBy(publication, retry());
      stop(revision, stopped.stop());
    }
    change.drop();
  }

  /// A program that is still starting is restarted too, because it may not handle the signal yet.
  ///
  /// @throws ClientError if the program has not got the change, which stays ready
  private void load(Revision revision, Preparation.Ready ready)
      throws IOException, InterruptedException {
    Observed seen = observe(true);
    if (!(probation.next(phase, seen, clock.nanos()) instanceof Probation.Continue)) {
      wake(); // the verdict on the running files comes first
      return;
    }
    if (suspicion instanceof Suspicion.Pending) {
      return; // so does that on the files before them
    }
    boolean serves = seen.life() == Life.LISTENING;
    Signal signal = serves ? parts.options().reload() : null;
    if (signal == null) {
      restart.drain();
    }
    Publication before = publication;
    publish(before.loading(revision, ready.wave()));
    if (signal == null && !drainAndStop(serves && restart.wasListed())) {
      return;
    }
    try {
      files.activate(new KeptFiles.Copy(ready.files(), revision));
      if (KeptFiles.isProven(publication, revision)) {
        publication = publication.proving(revision);
      }
      phase =
          probation.afterLoading(phase, seen, files.runsFallback(), signal != null, clock.nanos());
      wasFailing |= phase instanceof Probation.Starting it && it.failedBefore();
      change.drop();
      preparation.say(
          revision, signal == null ? "is loaded by a restart" : "is loaded by a signal");
    } catch (IOException e) {
      publication = before;
      change.fail("the files cannot be switched: " + e);
      files.showRunning();
    }
    hand(signal);
  }

  /// Returns false if a stop of the command was requested meanwhile.
  private boolean drainAndStop(boolean hasCallers) throws InterruptedException {
    long endNanos = clock.nanos() + (hasCallers ? parts.timing().drain().toNanos() : 0);
    while (clock.nanos() - endNanos < 0 && !clock.await(program.ended(), BUSY_POLL)) {
      if (program.isStopRequested()) {
        return false;
      }
    }
    program.stop(parts.timing().killAfter());
    return !program.isStopRequested();
  }

  /// Keeps the publication for the next process, and adds a local fault and the claim to it.
  private void record(String fault) {
    String problem = fault;
    try {
      files.remember(publication);
    } catch (IOException e) {
      problem = fault.isEmpty() ? "its state cannot be written: " + e.getMessage() : fault;
    }
    if (!problem.isEmpty() && publication.fault().isEmpty()) {
      parts.output().error("The directory of -config has a fault, will retry: " + problem);
    }
    publication = publication.faulting(problem).claiming(change.claim());
  }

  private void report() {
    if (!published.equals(Optional.of(preparation.notes(publication)))) {
      publish(publication);
    }
    if (program.ended().isDone()) {
      if (phase instanceof Probation.Resuming && !restart.isInProgress()) {
        restart.drain(); // it waits for a change
      }
    } else {
      restart.finishWhenReady();
    }
  }

  /// Changes the publication only if the agent has accepted it.
  private void publish(Publication newer) {
    published = Optional.empty();
    String notes = preparation.notes(newer);
    parts.registration().publish(notes);
    publication = newer;
    published = Optional.of(notes);
  }
}
