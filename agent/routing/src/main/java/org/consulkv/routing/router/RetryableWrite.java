package org.consulkv.routing.router;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.AttemptReceipt;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.TermPosition;
import org.jspecify.annotations.Nullable;

/// Takes one write through a failover, on the agent that received it from its client (ADR 0860).
///
/// A write whose response is lost must not simply be repeated, because it may have been applied. So
/// this class asks first. The front end runs the request with the [#receipt], passes each failure
/// to [#recover], and runs the request again whenever that says so:
///
/// ```
/// attempt  ── refused: another term ──────────> a new attempt
///          ── refused: not retryable ─────────> an ordinary request, once
///          ── outcome unknown ────────────────> inquiry
/// inquiry  ── found ──────────────────────────> the response of the attempt
///          ── refused: lost for good ─────────> a new attempt
///          ── anything else ──────────────────> inquiry, then "the outcome is unknown"
/// ```
///
/// **At most one attempt has an effect,** because only an [AttemptRefusedException] starts another
/// one. A server sends it before it proposes anything, after the command was ignored, or after it
/// has seen the attempt's term end without it. All loops end with `rpc_hold_timeout`.
///
/// Threading: one step at a time, on any thread.
public final class RetryableWrite {
  /// After an election, one refusal is normal. Many mean that the servers disagree about the term.
  private static final int IMMEDIATE_REPETITIONS = 2;

  /// A server that was frozen for all of `rpc_hold_timeout` needs this time to catch up.
  private static final Duration MIN_INQUIRY = Duration.ofSeconds(2);

  private final RetryableWrites writes;
  private long sinceNanos;
  private volatile @Nullable AttemptReceipt receipt;

  /// The failure of the attempt that the inquiry is about.
  private @Nullable Throwable lost;

  private int refusals;

  RetryableWrite(RetryableWrites writes, TermPosition position, long sinceNanos) {
    this.writes = writes;
    this.sinceNanos = sinceNanos;
    attemptAfter(position);
  }

  /// The attempt or inquiry with which the request runs next; null for an ordinary request.
  public @Nullable AttemptReceipt receipt() {
    return receipt;
  }

  /// Records the position that came with another agent's response.
  public void answeredAt(TermPosition position) {
    writes.learn(position);
    writes.router.countWrite(); // the router takes an inquiry for a read
  }

  /// Decides what follows a failure of the request, and takes exactly one of the two steps.
  ///
  /// @param caller whose share the request uses while it waits
  /// @param again runs the request again; called on any thread
  /// @param fail receives the error for the client
  public void recover(
      Throwable failure, CallerId caller, Runnable again, Consumer<Throwable> fail) {
    AttemptReceipt failed = receipt;
    Throwable cause = AsyncErrors.cause(failure);
    if (failed == null) {
      fail.accept(failure);
    } else if (cause instanceof AttemptRefusedException refusal) {
      repeat(refusal.next(), caller, again, fail);
    } else if (failed.attempt().isInquiry()) {
      if (failed.isConclusive() || RpcErrors.isReported(cause)) {
        fail.accept(failure);
      } else {
        askAgain(failed, caller, again, fail);
      }
    } else if (LogErrors.translate(cause).kind() == ErrorKind.UNKNOWN_OUTCOME) {
      lost = failure;
      if (refusals == 0) {
        sinceNanos = writes.router.extendHold(sinceNanos, MIN_INQUIRY);
      }
      receipt = new AttemptReceipt(failed.attempt().inquiry());
      again.run();
    } else {
      fail.accept(failure);
    }
  }

  private void repeat(
      TermPosition next, CallerId caller, Runnable again, Consumer<Throwable> fail) {
    if (next.permitsAttempts()) {
      writes.learn(next);
    }
    attemptAfter(next);
    if (++refusals <= IMMEDIATE_REPETITIONS) {
      again.run();
    } else if (!writes.router.hold(caller, sinceNanos, again)) {
      receipt = null;
      fail.accept(new OutageException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER, null));
    }
  }

  /// A server waits until its own state decides. The call of a client agent has waited already.
  private void askAgain(
      AttemptReceipt inquiry, CallerId caller, Runnable again, Consumer<Throwable> fail) {
    receipt = new AttemptReceipt(inquiry.attempt());
    if (!writes.hasState()
        || inquiry.isWithheld()
        || !writes.router.hold(caller, sinceNanos, again)) {
      receipt = null;
      fail.accept(Objects.requireNonNull(lost));
    }
  }

  private void attemptAfter(TermPosition position) {
    receipt = position.permitsAttempts() ? new AttemptReceipt(writes.newAttempt(position)) : null;
  }
}
