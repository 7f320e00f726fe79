package org.consulkv.state.outage;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityApply;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryApply;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;

/// How state version 4 stores dismissals and restarts for a change. Old logs and snapshots depend
/// on every text here (ADR 0930).
///
/// A note is an unnamed prepared query with a [reserved id][QueryId#isReserved], whose tags are its
/// fields.
public final class Version4 {
  private static final String DISMISSAL = "dismissal";
  private static final int FIELDS = 9;

  private Version4() {}

  /// Whether a maintenance mode is that of a restart for a change.
  public static boolean isRestart(Check maintenance) {
    return maintenance.notes().equals("Restarting for a change of configuration");
  }

  /// Whether a later version has notes in this form: after it was raised, after a restore, or after
  /// a dismissal that the raise has overtaken.
  public static boolean needsConversion(StateView state) {
    return state.version() >= StateVersion.DISMISSALS && !QueryQueries.reserved(state).isEmpty();
  }

  /// Moves the dismissals to their table, and drops all other notes.
  public static void convert(Transaction txn) {
    for (PreparedQuery query : QueryQueries.reserved(txn)) {
      dismissedRemoval(query)
          .map(ActivityCommand.Dismiss::new)
          .ifPresent(dismiss -> ActivityApply.apply(txn, dismiss));
      var _ = QueryApply.apply(txn, new QueryCommand.Delete(query.id()));
    }
  }

  /// Returns empty for a query that is no dismissal. An operator could edit one on a server of 2.1.
  private static Optional<Activity> dismissedRemoval(PreparedQuery query) {
    List<String> fields = query.service().tags();
    if (fields == null
        || fields.size() != FIELDS
        || !fields.getFirst().equals(DISMISSAL)
        || !fields.subList(1, 4).stream().allMatch(number -> number.matches("[0-9]{1,18}"))
        || fields.get(7).length() % 2 != 0
        || !fields.get(7).chars().allMatch(HexFormat::isHexDigit)) {
      return Optional.empty();
    }
    Bytes key = Bytes.owning(HexFormat.of().parseHex(fields.get(7)));
    Subject.Kind kind = key.isEmpty() ? Subject.Kind.INSTANCE : Subject.Kind.KEY;
    var subject = new Subject(kind, fields.get(4), fields.get(5), fields.get(6), "", key);
    return Optional.of(
        new Activity(
            Long.parseLong(fields.get(1)),
            Long.parseLong(fields.get(2)),
            Long.parseLong(fields.get(3)),
            false,
            Transition.of(subject, "", Transition.REMOVED).because(fields.get(8))));
  }
}
