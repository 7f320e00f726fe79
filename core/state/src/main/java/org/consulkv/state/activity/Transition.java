package org.consulkv.state.activity;

import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.StatusHistory;

/// A change of a [Subject] from one state to another. States are the constants of this class, the
/// statuses of checks, for the cluster the names of servers, and for an overload its start and end
/// in RFC 3339 format.
///
/// @param from empty if the subject is new
/// @param isFailure whether somebody should be alerted
/// @param reason the middle of a long one is left out
/// @param leaderlessMillis for a new leader, how long there was none; 0 if that is unknown
public record Transition(
    Subject subject,
    String from,
    String to,
    boolean isFailure,
    String reason,
    long leaderlessMillis) {
  /// A check that is critical only because its program is not ready yet.
  public static final String STARTING = "starting";

  /// A check that was removed while it was failing or starting.
  public static final String REMOVED = "removed";

  public static final String REGISTERED = "registered";
  public static final String DEREGISTERED = "deregistered";
  public static final String ON = "on";
  public static final String OFF = "off";
  public static final String HELD = "held";
  public static final String RELEASED = "released";
  public static final String RESTORED = "restored";
  public static final String FULL = "full";
  public static final String AVAILABLE = "available";

  /// Ends the reason of a restore if each of its changes has a row. It must never change.
  public static final String ALL_CHANGES_FOLLOW = "; its changes follow";

  /// A transition that is no failure, and has no reason.
  public static Transition of(Subject subject, String from, String to) {
    return new Transition(subject, from, to, false, "", 0);
  }

  /// A change of the state of a check. The output of a passing one is not kept.
  public static Transition ofCheck(Subject subject, String from, String to, String output) {
    return of(subject, from, to)
        .because(to.equals(Check.PASSING) ? "" : output)
        .asFailure(to.equals(Check.CRITICAL));
  }

  public Transition because(String text) {
    return new Transition(
        subject, from, to, isFailure, StatusHistory.shortened(text), leaderlessMillis);
  }

  public Transition asFailure(boolean fails) {
    return new Transition(subject, from, to, fails, reason, leaderlessMillis);
  }

  /// Returns the state of a check. A status that the API does not define counts as critical.
  ///
  /// @param isStarting only counts for a check that would be critical
  public static String stateOf(String status, boolean isStarting) {
    if (status.equals(Check.PASSING) || status.equals(Check.WARNING)) {
      return status.equals(Check.PASSING) ? Check.PASSING : Check.WARNING; // shares the text
    }
    return isStarting ? STARTING : Check.CRITICAL;
  }

  /// Whether the output of a check says that its program is not ready yet.
  public static boolean reportsStart(String output) {
    return GraceOutput.matches(output) || StartingOutput.matches(output);
  }

  /// Whether a check in this state has reported a problem.
  public static boolean isFailing(String state) {
    return state.equals(Check.CRITICAL) || state.equals(Check.WARNING);
  }
}
