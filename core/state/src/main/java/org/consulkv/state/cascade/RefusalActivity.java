package org.consulkv.state.cascade;

import java.util.Iterator;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Transaction;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityApply;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.StatusHistory;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Adds a row to the activity log when an instance publishes that it has refused a version of its
/// configuration. Only the field `Refused` counts: `AlsoRefused` has earlier and adopted ones.
///
/// The row has no reason, because that of some publishers quotes values, and rows travel to chats.
final class RefusalActivity {
  private static final String VERSION = "Refused.Version";
  private static final String KEY = "Refused.Key";

  /// Bounds the search for the row of an instance that registers again.
  private static final int RECENT_ROWS = 1000;

  private RefusalActivity() {}

  static void checkStored(Transaction txn, @Nullable Check old, Check check) {
    if (txn.version() < StateVersion.REFUSAL_ACTIVITY
        || check.notes().isEmpty()
        || (old != null && old.notes().equals(check.notes()))
        || check.serviceId().isEmpty()
        || !check.id().equals("service:" + check.serviceId() + ":config")) {
      return;
    }
    Map<String, String> now = PublishedNotes.fields(check.notes());
    if (!now.containsKey(VERSION) || !now.containsKey("Prefix")) {
      return;
    }
    boolean hasKey = txn.version() >= StateVersion.REFUSED_KEYS && now.containsKey(KEY);
    var subject =
        new Subject(
            Subject.Kind.REFUSAL,
            check.node(),
            check.serviceName(),
            check.serviceId(),
            check.id(),
            bounded(now, hasKey ? KEY : "Prefix"));
    Transition refusal = Transition.of(subject, "", bounded(now, VERSION).toUtf8()).asFailure(true);
    if (old == null ? !isRecent(txn, refusal) : isNew(PublishedNotes.fields(old.notes()), now)) {
      ActivityApply.record(txn, refusal);
    }
  }

  /// A supervisor, which names its `Process`, tries a version again after a retry. The Java
  /// libraries also raise the index of a refusal without another attempt.
  private static boolean isNew(Map<String, String> before, Map<String, String> now) {
    return !now.getOrDefault(VERSION, "").equals(before.get(VERSION))
        || (now.containsKey("Process") && index(now) > index(before));
  }

  private static long index(Map<String, String> fields) {
    String text = fields.getOrDefault("Refused.Index", "");
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  private static boolean isRecent(Transaction txn, Transition refusal) {
    long last = ActivityStatus.of(txn, WatchSet.NONE).last().id();
    Iterator<Activity> rows = Activity.after(txn, Math.max(0, last - RECENT_ROWS), WatchSet.NONE);
    while (rows.hasNext()) {
      if (rows.next().transition().equals(refusal)) {
        return true;
      }
    }
    return false;
  }

  /// As bytes, because an escape can name half a character, which a snapshot would not keep.
  private static Bytes bounded(Map<String, String> fields, String name) {
    return Bytes.utf8(StatusHistory.shortened(fields.getOrDefault(name, "")));
  }
}
