package org.consulkv.server.engine.log;

import static org.consulkv.ports.RequestTrace.propagating;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.store.KeyScope;
import org.jspecify.annotations.Nullable;

/// Admits commands to the log with fair queuing among their callers (ADR 0640). The log itself is
/// first in, first out, so it gets only a short window of cheap commands, and one costly command at
/// a time.
///
/// Threading: thread-safe.
public final class CommandQueue {
  /// The sum of the [CommandCost]s in the log. It fills the entries in flight several times.
  static final int WINDOW = 4096;

  /// So many bytes of a command count like one row.
  private static final int ROW_BYTES = 512;

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /// A costly command that took at least this long is followed by a pause.
  private static final long LONG_NANOS = Duration.ofMillis(20).toNanos();

  private static final long MAX_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  private final Function<Bytes, CompletableFuture<Outcome>> log;
  private final Clock clock;
  private final Timers timers;
  private final FairQueue cheap;
  private final FairQueue costly;

  /// Held by a command that the store may apply in the background, until it has ended.
  private final FairQueue scoped;

  /// Held while keys are reserved. Commands that depend on them wait here, because in the log they
  /// would delay all later ones. They all proceed before the next reservation.
  private final FairQueue dependent;

  private volatile @Nullable Reservation reserved;

  /// The keys of the command that holds [#scoped], and its slot of [#dependent].
  private record Reservation(KeyScope keys, FairQueue.Slot slot) {}

  /// @param memory counts the commands that wait
  public CommandQueue(
      Function<Bytes, CompletableFuture<Outcome>> log, Account memory, Clock clock, Timers timers) {
    this.log = log;
    this.clock = clock;
    this.timers = timers;
    cheap =
        FairQueue.forWork(WINDOW, new QueueLimits(memory, MAX_WAIT, timers, Overload.of("writes")));
    var costlyLimits = new QueueLimits(memory, MAX_WAIT, timers, Overload.of("costly writes"));
    costly = FairQueue.forWork(1, costlyLimits);
    scoped = FairQueue.forWork(1, costlyLimits);
    dependent = FairQueue.forWork(1, costlyLimits);
  }

  /// Proposes a command in the turn of its caller. The server's own cheap commands do not wait.
  CompletableFuture<Outcome> propose(CallerId caller, int cost, Command command, Bytes encoded) {
    KeyScope scope = KeyScope.of(command);
    if (scope != null) {
      Supplier<CompletableFuture<Outcome>> proposal =
          propagating(() -> proposeScoped(caller, scope, encoded));
      return CommandCost.isStaged(command)
          ? scoped.runSoon(caller, encoded.length(), proposal)
          : scoped.run(caller, 1, encoded.length(), proposal);
    }
    if (cost < CommandCost.COSTLY) {
      return proposeCheap(caller, cost, command, encoded);
    }
    return proposeCostly(
        work -> costly.run(caller, 1, encoded.length(), work),
        () -> isAffected(command) ? detached(betweenScoped(caller, encoded)) : log.apply(encoded));
  }

  boolean isAffected(Command command) {
    Reservation current = reserved;
    return current != null && current.keys().affects(command);
  }

  CompletableFuture<Outcome> afterReservation(
      CallerId caller, Bytes command, Supplier<CompletableFuture<Outcome>> proposal) {
    return dependent
        .run(caller, 1, command.length(), propagating(() -> detached(proposal.get())))
        .thenCompose(CommandQueue::resolved);
  }

  /// Proposes a costly command that depends on reserved keys, at a time when none are reserved.
  private CompletableFuture<Outcome> betweenScoped(CallerId caller, Bytes command) {
    return scoped.run(
        caller, 1, command.length(), propagating(() -> proposeScoped(caller, null, command)));
  }

  /// Proposes the command that holds [#scoped]. It uses a turn of its caller, so that a flood gets
  /// no further share, but overtakes the backlog, which would delay all that wait for [#scoped].
  ///
  /// @param scope null if it reserves no keys
  private CompletableFuture<Outcome> proposeScoped(
      CallerId caller, @Nullable KeyScope scope, Bytes command) {
    return proposeCostly(
            work -> costly.runSoon(caller, command.length(), work),
            () -> reserveAndPropose(scope, command))
        .whenComplete((_, _) -> endReservation());
  }

  /// Reserves the keys only now, so that no other command waits while this one is in a queue.
  private CompletableFuture<Outcome> reserveAndPropose(@Nullable KeyScope scope, Bytes command) {
    if (scope == null) {
      return log.apply(command);
    }
    Supplier<CompletableFuture<Outcome>> proposal = propagating(() -> log.apply(command));
    return dependent
        .acquire(CallerId.SYSTEM)
        .thenCompose(slot -> {
          Invariant.check(reserved == null, "two commands reserve keys at the same time");
          reserved = new Reservation(scope, slot);
          return proposal.get();
        });
  }

  private void endReservation() {
    Reservation ended = reserved;
    reserved = null;
    if (ended != null) {
      ended.slot().close();
    }
  }

  /// Ends a turn before the outcome is known.
  private record Detached(CompletableFuture<Outcome> outcome) implements Outcome {}

  private static CompletableFuture<Outcome> detached(CompletableFuture<Outcome> outcome) {
    return CompletableFuture.completedFuture(new Detached(outcome));
  }

  private static CompletableFuture<Outcome> resolved(Outcome outcome) {
    var result = new CompletableFuture<Outcome>();
    switch (outcome) {
      case Detached(var later) -> {
        return later;
      }
      case Outcome.Pending pending -> pending.whenDone(result::complete);
      default -> result.complete(outcome);
    }
    return result;
  }

  private CompletableFuture<Outcome> proposeCheap(
      CallerId caller, int cost, Command command, Bytes encoded) {
    if (isAffected(command)) {
      return afterReservation(caller, encoded, () -> proposeCheap(caller, cost, command, encoded));
    }
    if (caller.kind() == CallerId.Kind.SYSTEM) {
      return log.apply(encoded);
    }
    // Its keys may have been reserved while it waited.
    Supplier<CompletableFuture<Outcome>> proposal =
        () ->
            isAffected(command)
                ? detached(proposeCheap(caller, cost, command, encoded))
                : log.apply(encoded);
    int length = encoded.length();
    return cheap
        .run(caller, cost + length / ROW_BYTES, length, propagating(proposal))
        .thenCompose(CommandQueue::resolved);
  }

  /// A place in the queue of [#costly].
  private interface Place {
    CompletableFuture<Boolean> run(Supplier<CompletableFuture<Boolean>> work);
  }

  private CompletableFuture<Outcome> proposeCostly(
      Place place, Supplier<CompletableFuture<Outcome>> proposal) {
    var outcome = new CompletableFuture<Outcome>();
    var _ =
        place
            .run(propagating(() -> proposeAndPause(proposal, outcome)))
            .exceptionally(outcome::completeExceptionally);
    return outcome.thenCompose(CommandQueue::resolved);
  }

  /// Holds the turn for a quarter longer than the command took. The requests that have waited for
  /// it then end before the next one begins, and slower followers catch up.
  private CompletableFuture<Boolean> proposeAndPause(
      Supplier<CompletableFuture<Outcome>> proposal, CompletableFuture<Outcome> outcome) {
    long startNanos = clock.nanos();
    return proposal
        .get()
        .thenCompose(applied -> {
          long nanos = clock.nanos() - startNanos;
          outcome.complete(applied);
          var paused = new CompletableFuture<Boolean>();
          if (nanos < LONG_NANOS) {
            paused.complete(true);
          } else {
            Duration pause = Duration.ofNanos(Math.min(nanos / 4, MAX_PAUSE_NANOS));
            timers.after(pause, () -> paused.complete(true));
          }
          return paused;
        });
  }
}
