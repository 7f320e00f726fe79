package org.consulkv.state.outage;

import java.time.Duration;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Subject;

/// A service or a health-checked key that is down because it was removed while a check had failed.
///
/// @param removal the row of the activity log, with the failed check as its reason
public record Outage(Activity removal) {
  /// The time after which an outage ends by itself. Rows with priority are kept as long.
  public static final Duration MAX_AGE = Duration.ofHours(24);

  public Subject subject() {
    return removal.transition().subject();
  }

  public boolean isOfKey() {
    return subject().kind() == Subject.Kind.KEY;
  }

  /// Identifies the subject: its kind, and the name on which permissions are granted.
  public Bytes name() {
    return isOfKey() ? nameOfKey(subject().key()) : nameOfService(subject().service());
  }

  public static Bytes nameOfService(String service) {
    return Bytes.utf8("s" + FoldedName.fold(service));
  }

  public static Bytes nameOfKey(Bytes key) {
    return Bytes.utf8("k").concat(key);
  }

  /// When it ends by itself, since 1970.
  public long endMillis() {
    return removal.timeMillis() + MAX_AGE.toMillis();
  }

  /// Whether a row is from a later command than the removal.
  boolean isBefore(Activity row) {
    return precedes(row) && row.index() != removal.index();
  }

  /// Whether a row is later than the removal. Both the id and the time count, because a restore may
  /// bring a dismissal with the ids of another cluster, and clocks of leaders differ.
  boolean precedes(Activity row) {
    return row.id() > removal.id() || row.timeMillis() > removal.timeMillis();
  }
}
