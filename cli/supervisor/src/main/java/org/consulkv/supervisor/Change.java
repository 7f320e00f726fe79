package org.consulkv.supervisor;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.consulkv.directory.AtomicDirectory.Generation;
import org.consulkv.folder.FolderWatch;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.Durations;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Waves;
import org.consulkv.supervisor.Preparation.Outcome;
import org.consulkv.supervisor.Preparation.Place;

/// The one change that is on its way to the program. A newer one replaces it.
///
/// Threading: confined to the command's thread, which must notice the end of the program at once.
/// So another thread waits for the turn and for the validation.
final class Change {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  /// The time for a validation that is not needed to kill its processes.
  private static final Duration CLEANUP = Duration.ofSeconds(5);

  /// How long a turn holds without another look at the instances.
  private static final Duration TURN_LIFE = Duration.ofSeconds(1);

  private sealed interface Phase {}

  private record Idle() implements Phase {}

  private record AwaitingTurn(Place place, Task task) implements Phase {}

  private record Validating(Place place, Task task) implements Phase {}

  /// The driver has yet to act on the outcome.
  private record Prepared(Place place, Outcome outcome) implements Phase {}

  /// It stands aside until the files can be written, and then waits for a new turn.
  private record Faulted(FolderWatch.Keys keys, String reason, long sinceNanos) implements Phase {}

  private record Task(Thread thread, Future<Outcome> outcome, CompletableFuture<Void> ended) {
    Outcome result() {
      return outcome.state() == Future.State.SUCCESS
          ? outcome.resultNow()
          : new Preparation.Faulted(outcome.exceptionNow().toString());
    }
  }

  private final Preparation preparation;
  private final KeptFiles files;
  private final ClientClock clock;
  private final Runnable wake;
  private Phase phase = new Idle();

  private long turnNanos;

  /// It grows while a fault returns, because each attempt may restart the program.
  private Duration pause = FIRST_PAUSE;

  /// @param wake is called when there is a reason to [#advance]
  Change(Preparation preparation, KeptFiles files, ClientClock clock, Runnable wake) {
    this.preparation = preparation;
    this.files = files;
    this.clock = clock;
    this.wake = wake;
  }

  void begin(FolderWatch.Keys keys, Publication own) throws InterruptedException {
    drop();
    phase = awaitTurn(keys, own);
  }

  /// Returns what the driver must act on, until it calls [#drop] or [#fail].
  Optional<Outcome> advance(Publication own) {
    phase =
        switch (phase) {
          case AwaitingTurn it when it.task().outcome().isDone() -> {
            turnNanos = clock.nanos();
            yield after(it.place(), it.task().result(), own);
          }
          case Validating it when it.task().outcome().isDone() ->
              after(it.place(), it.task().result(), own);
          case Faulted it when clock.since(it.sinceNanos()).compareTo(pause) >= 0 -> retry(it, own);
          case Idle _, AwaitingTurn _, Validating _, Prepared _, Faulted _ -> phase;
        };
    if (phase instanceof Prepared(Place place, Preparation.Ready ready)
        && ready.wave() != Waves.NONE
        && clock.since(turnNanos).compareTo(TURN_LIFE) > 0) {
      phase = new AwaitingTurn(place, start(() -> place.confirm(ready)));
    }
    return phase instanceof Prepared it ? Optional.of(it.outcome()) : Optional.empty();
  }

  /// The proven files need no second validation.
  private Phase after(Place place, Outcome outcome, Publication own) {
    FolderWatch.Keys keys = place.keys();
    return switch (outcome) {
      case Preparation.Allowed it ->
          after(place, preparation.stage(keys, it.wave(), files.needed()), own);
      case Preparation.Staged it when KeptFiles.isProven(own, keys.revision()) ->
          new Prepared(place, new Preparation.Ready(it.files(), it.wave()));
      case Preparation.Staged it -> {
        Generation fallback = files.fallbackFiles();
        yield new Validating(place, start(() -> preparation.validate(it, fallback)));
      }
      case Preparation.Faulted it -> faulted(keys, it.reason());
      case Preparation.Ready _, Preparation.Refused _, Preparation.Stopped _ ->
          new Prepared(place, outcome);
    };
  }

  private Phase retry(Faulted fault, Publication own) {
    if (preparation.stage(fault.keys(), Waves.NONE, files.needed())
        instanceof Preparation.Faulted again) {
      return faulted(fault.keys(), again.reason());
    }
    pause = Durations.min(pause.multipliedBy(2), MAX_PAUSE);
    return awaitTurn(fault.keys(), own);
  }

  private Phase awaitTurn(FolderWatch.Keys keys, Publication own) {
    Place place = preparation.place(keys, own.faulting(""), wake);
    return new AwaitingTurn(place, start(place::await));
  }

  private Phase faulted(FolderWatch.Keys keys, String reason) {
    return new Faulted(keys, reason, clock.nanos());
  }

  private Task start(Callable<Outcome> work) {
    var outcome = new FutureTask<>(work);
    var ended = new CompletableFuture<Void>();
    Runnable task =
        () -> {
          outcome.run();
          ended.complete(null);
          wake.run();
        };
    return new Task(clock.start("preparation", task), outcome, ended);
  }

  /// Tells that a local fault has kept the program from getting the prepared files.
  void fail(String reason) {
    if (phase instanceof Prepared it) {
      phase = faulted(it.place().keys(), reason);
    }
  }

  /// Forgets the change, because it is done or replaced.
  void drop() throws InterruptedException {
    Phase dropped = phase;
    phase = new Idle();
    pause = FIRST_PAUSE;
    if (dropped instanceof AwaitingTurn it) {
      it.task().thread().interrupt();
    } else if (dropped instanceof Validating it) {
      it.task().thread().interrupt();
      boolean _ = clock.await(it.task().ended(), CLEANUP);
    }
  }

  boolean isOnItsWay() {
    return !(phase instanceof Idle);
  }

  /// Whether its turn has not started at once, and has not started since.
  boolean isHeldUp() {
    return phase instanceof AwaitingTurn it && it.place().isHeldUp();
  }

  /// What the instance must publish as its claim.
  String claim() {
    return switch (phase) {
      case AwaitingTurn it -> it.place().claim();
      case Validating it -> it.place().claim();
      case Prepared it -> it.place().claim();
      case Idle _, Faulted _ -> "";
    };
  }

  /// Empty without one.
  String fault() {
    return phase instanceof Faulted it ? it.reason() : "";
  }
}
