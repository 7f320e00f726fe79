package org.consulkv.supervisor;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.consulkv.base.text.GoDuration;

/// Decides whether the files that a program runs are good: a step function without clock or I/O.
///
/// A version is on probation until the program has passed its checks with it for the bake time. If
/// it ends the program or fails a check before that, the program gets its fallback.
///
/// @param grace the time that the program has for a start
record Probation(Duration bake, Duration grace) {

  /// Without any, a signal would prove files before the program has read them.
  private static final Duration MIN_BAKE = Duration.ofSeconds(1);

  /// The least time for which files that were taken away may still end the program.
  private static final Duration MIN_RECOVERY = Duration.ofSeconds(10);

  /// Where the program is with its files.
  sealed interface Phase {}

  /// The process has begun with its proven files, and the program has not passed yet.
  record Resuming(long sinceNanos) implements Phase {}

  /// The files are on probation, and the program has not passed with them yet.
  ///
  /// @param failedBefore whether it failed without them too, so that a check says nothing of them
  record Starting(long sinceNanos, boolean failedBefore) implements Phase {}

  /// The files are on probation, and no check has failed since that time.
  record Baking(long sinceNanos) implements Phase {}

  /// The program has its fallback again.
  ///
  /// @param bySignal whether the process is still the one that has run the other files
  record Recovering(long sinceNanos, boolean bySignal) implements Phase {}

  /// The files are proven, so a failure is not theirs.
  record Settled() implements Phase {}

  /// The state of the process.
  enum Life {
    EXITED,
    NOT_LISTENING,
    LISTENING
  }

  /// How the files that the program runs relate to its fallback.
  enum Standing {
    PROVEN,

    /// They are the first, and there are none to return to.
    ONLY,
    NEW,

    /// They are new, and a peer has refused them.
    REFUSED_ELSEWHERE
  }

  /// What the driver sees.
  ///
  /// @param exitStatus only if the program has exited
  /// @param expectsChange whether other files are being prepared
  record Observed(
      Life life, int exitStatus, OwnChecks checks, Standing files, boolean expectsChange) {

    boolean hasFallback() {
      return files == Standing.NEW || files == Standing.REFUSED_ELSEWHERE;
    }

    boolean passes() {
      return life == Life.LISTENING && checks instanceof OwnChecks.Passing;
    }

    boolean fails() {
      return checks instanceof OwnChecks.Failing;
    }
  }

  /// What the driver does next.
  sealed interface Step {}

  /// It goes on in this phase.
  record Continue(Phase phase) implements Step {}

  /// The files become the fallback, and the phase is [Settled].
  record Prove() implements Step {}

  /// It refuses the files, and gives the program its fallback.
  ///
  /// @param reason is published
  /// @param output is only for the instance's own log
  record RollBack(String reason, String output) implements Step {}

  /// It restarts the program with the same files.
  record StartAgain(String reason) implements Step {}

  /// The program has ended for good.
  record End() implements Step {}

  /// The program runs, but does not listen with its fallback either.
  record GiveUp() implements Step {}

  Step next(Phase phase, Observed seen, long nowNanos) {
    if (seen.life() == Life.EXITED) {
      return afterExit(phase, seen, nowNanos);
    }
    return switch (phase) {
      case Resuming it when seen.passes() || isOver(grace, it.sinceNanos(), nowNanos) ->
          new Continue(new Settled());
      case Starting _ when seen.passes() -> new Continue(new Baking(nowNanos));
      case Starting it when seen.hasFallback() && isOver(grace, it.sinceNanos(), nowNanos) ->
          overdue(it, seen);
      case Baking it -> baking(it, seen, nowNanos);
      case Recovering it -> recovering(it, seen, nowNanos);
      case Resuming _, Starting _, Settled _ -> new Continue(phase);
    };
  }

  /// Whether the program gives up its files, without a refusal, for a change that waits for its
  /// turn. That turn may depend on the end of this probation, and so on the whole grace. A program
  /// that failed before has nothing to return to.
  boolean yieldsToChange(Phase phase, Standing files) {
    return phase instanceof Starting it && !it.failedBefore() && files == Standing.NEW;
  }

  /// Whether a program that failed before has had its time, and says nothing about its files.
  boolean isUndecided(Phase phase, Observed seen, long nowNanos) {
    return phase instanceof Starting it
        && it.failedBefore()
        && seen.fails()
        && seen.hasFallback()
        && isOver(grace, it.sinceNanos(), nowNanos);
  }

  /// Whether a program that was restarted with its fallback has shown that it can start.
  boolean hasStarted(Phase phase, Observed seen, long nowNanos) {
    return seen.passes()
        || (seen.life() == Life.LISTENING
            && (!(phase instanceof Recovering it) || isOver(grace, it.sinceNanos(), nowNanos)));
  }

  /// Returns the phase after a registration or a restore. The checks then have no result or an old
  /// one, which says nothing of the files.
  Phase afterLostResults(Phase phase, long nowNanos) {
    return phase instanceof Baking ? new Starting(nowNanos, false) : phase;
  }

  /// Returns the phase after the program has got other files.
  ///
  /// @param seen just before that
  /// @param isFallback whether the new files are its fallback
  Phase afterLoading(
      Phase phase, Observed seen, boolean isFallback, boolean bySignal, long nowNanos) {
    if (isFallback) {
      return new Recovering(nowNanos, bySignal);
    } else if (bySignal && seen.passes()) {
      return new Baking(nowNanos);
    }
    boolean isUnexplained =
        switch (phase) {
          case Settled _ -> true;
          case Starting it -> it.failedBefore() || !seen.hasFallback();
          case Resuming _, Baking _, Recovering _ -> false;
        };
    return new Starting(nowNanos, isUnexplained && seen.fails());
  }

  /// A new release of the program may be unable to start with the files of the former one. So a
  /// first start that fails waits for the change that is on its way.
  private Step afterExit(Phase phase, Observed seen, long nowNanos) {
    String reason = "the program exited with " + seen.exitStatus();
    boolean mayWait = seen.expectsChange() && seen.exitStatus() != 0;
    return switch (phase) {
      case Starting _, Baking _ when seen.hasFallback() -> new RollBack(reason, "");
      case Recovering it when it.bySignal() -> new StartAgain(reason);
      case Resuming it when mayWait && !isOver(grace, it.sinceNanos(), nowNanos) ->
          new Continue(phase);
      case Starting it when mayWait && !isOver(grace, it.sinceNanos(), nowNanos) ->
          new Continue(phase);
      case Resuming _, Starting _, Baking _, Recovering _, Settled _ -> new End();
    };
  }

  /// An instance that is broken for another reason must not refuse each version for its service.
  private Step overdue(Starting phase, Observed seen) {
    if (seen.life() == Life.NOT_LISTENING) {
      return new RollBack(doesNotListen(), "");
    }
    return seen.checks() instanceof OwnChecks.Failing check
            && (!phase.failedBefore() || seen.files() == Standing.REFUSED_ELSEWHERE)
        ? new RollBack(check.reason(), check.output())
        : new Continue(phase);
  }

  private Step baking(Baking phase, Observed seen, long nowNanos) {
    return switch (seen.checks()) {
      case OwnChecks.Failing check when seen.hasFallback() ->
          new RollBack(check.reason(), check.output());
      case OwnChecks.Failing _ -> new Continue(new Starting(nowNanos, false));
      case OwnChecks.Unknown _ -> new Continue(new Baking(nowNanos));
      case OwnChecks.Passing _ ->
          isOver(bakeAtLeast(MIN_BAKE), phase.sinceNanos(), nowNanos)
              ? new Prove()
              : new Continue(phase);
    };
  }

  private Step recovering(Recovering phase, Observed seen, long nowNanos) {
    boolean isOverdue = isOver(grace, phase.sinceNanos(), nowNanos);
    if (isOverdue && seen.life() == Life.NOT_LISTENING) {
      return phase.bySignal() ? new StartAgain(doesNotListen()) : new GiveUp();
    } else if (isOverdue && phase.bySignal() && seen.checks() instanceof OwnChecks.Failing check) {
      return new StartAgain(check.reason());
    } else if ((isOverdue || seen.passes())
        && isOver(bakeAtLeast(MIN_RECOVERY), phase.sinceNanos(), nowNanos)) {
      return new Continue(
          seen.files() == Standing.PROVEN ? new Settled() : new Starting(nowNanos, false));
    }
    return new Continue(phase);
  }

  private String doesNotListen() {
    return "the program did not listen within " + GoDuration.format(grace);
  }

  private Duration bakeAtLeast(Duration least) {
    return Collections.max(List.of(bake, least));
  }

  private static boolean isOver(Duration time, long sinceNanos, long nowNanos) {
    return Duration.ofNanos(nowNanos - sinceNanos).compareTo(time) >= 0;
  }
}
