package org.consulkv.routing.retry;

/// **What happens after a failure.** The one decision of the [RetryLoop], for relayed requests and
/// remote operations alike (ADR 0710). The first row that matches applies:
///
/// | failure | request | agent | if | decision |
/// | --- | --- | --- | --- | --- |
/// | any | inquiry | later | | `RETURN` |
/// | `ERROR` | | | | `FAIL` |
/// | `WAITED_OUT` | | first | | `FAIL` |
/// | `WAITED_OUT` | | later | | `RETURN` |
/// | `LOST` | write | | | `FAIL` |
/// | `LOST` | attempt | first | | `ASK` |
/// | `LOST` | attempt | later | | `RETURN` |
/// | `REFUSED_ATTEMPT` | | later | | `RETURN` |
/// | all others | | | a try is left in this round | `TRY_NEXT` |
/// | | | | there is a fallback | `FALL_BACK` |
/// | | | later | | `RETURN` |
/// | | | first | time is left | `WAIT` |
/// | | | first | | `FAIL` |
///
/// **How often a request is sent.** In a round, the first agent sends it to each server at most
/// once for each attempt or inquiry. A round follows a pause, or the wait of a blocking query on a
/// server that then failed. A later agent passes it on at most once, and never waits.
///
/// **How long it waits.** For `rpc_hold_timeout`, and within its deadline. A blocking query's time
/// on a server does not count, and an inquiry gets at least 2 s. Once a server has said that no
/// outcome will come, 1 s is left: a leader that has just been elected may say so by mistake.
///
/// **At most one try of a write has an effect,** unless it is idempotent. After `LOST`, no row
/// sends it again. It is asked about instead, and only `REFUSED_ATTEMPT`, which proves that the
/// attempt had no effect and never will, leads to another attempt (ADR 0860).
final class RetryPolicy {
  private RetryPolicy() {}

  /// How a try has ended: a pass through this agent's gateway, or one call to another agent.
  enum Failure {
    /// No effect, and another agent or a later try may do better: the receiver is not the leader,
    /// knows none, cannot be reached, or has only a stale answer. So does an inquiry end that
    /// brings no outcome, for example because of a rate limit.
    NOT_HERE,
    /// No effect, and this server has waited for a leader already, at the read barrier.
    WAITED_OUT,
    /// No answer, so it may have had an effect.
    LOST,
    /// The attempt had no effect, because its term is over or the write is not retryable.
    REFUSED_ATTEMPT,
    /// An error that another try would have too.
    ERROR
  }

  /// What a second try could do.
  enum Kind {
    /// No harm: a query, or an idempotent write.
    REPEATABLE,
    /// It could apply the write twice.
    WRITE,
    /// The same, but the write has an ID by which it can be asked about. It gets one if its route
    /// is retryable, it stays in its datacenter, and that has several servers.
    ATTEMPT,
    /// No harm: the question of what became of an attempt.
    INQUIRY
  }

  enum Decision {
    /// Try at once: the next server of this round, or a new attempt in place of a refused one.
    TRY_NEXT,
    /// Use the second-best answer: a stale one, or that of this degraded server.
    FALL_BACK,
    /// Pause until a leader is ready or a short time has passed, and begin another round.
    WAIT,
    /// Send an inquiry in place of the attempt.
    ASK,
    /// Give the failure to the agent that has sent the request, which decides by this table too.
    RETURN,
    /// Answer with an error. Once a write was lost, that is "the outcome is unknown".
    FAIL
  }

  /// @param isFirst whether this agent is the one that waits: the client has called it, or its
  ///   sender cannot do the waiting. So is the server that calls another datacenter; it reports the
  ///   end of its wait as an `ERROR`, which the agents before it pass on
  /// @param hasNext whether a try is left in this round
  /// @param hasTimeLeft whether neither `rpc_hold_timeout` nor the deadline has passed
  record Situation(
      Kind kind, boolean isFirst, boolean hasNext, boolean hasFallback, boolean hasTimeLeft) {}

  static Decision after(Failure failure, Situation now) {
    if (now.kind() == Kind.INQUIRY && !now.isFirst()) {
      return Decision.RETURN;
    }
    return switch (failure) {
      case ERROR -> Decision.FAIL;
      case WAITED_OUT -> now.isFirst() ? Decision.FAIL : Decision.RETURN;
      case LOST ->
          switch (now.kind()) {
            case WRITE -> Decision.FAIL;
            case ATTEMPT -> now.isFirst() ? Decision.ASK : Decision.RETURN;
            case REPEATABLE, INQUIRY -> withoutHarm(now);
          };
      case REFUSED_ATTEMPT -> now.isFirst() ? withoutHarm(now) : Decision.RETURN;
      case NOT_HERE -> withoutHarm(now);
    };
  }

  private static Decision withoutHarm(Situation now) {
    if (now.hasNext()) {
      return Decision.TRY_NEXT;
    }
    if (now.hasFallback()) {
      return Decision.FALL_BACK;
    }
    if (!now.isFirst()) {
      return Decision.RETURN;
    }
    return now.hasTimeLeft() ? Decision.WAIT : Decision.FAIL;
  }
}
