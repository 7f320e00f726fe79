package org.consulkv.cli.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityText;

/// Replaces the changes of a key that is written all the time, such as a counter, by one row. They
/// would hide everything else.
///
/// Threading: confined to one thread.
final class BusyKeys {
  private static final int MAX_CHANGES = 10;
  private static final int MAX_KEYS = 10_000;

  /// How long changes count, from the end of the first list that has one.
  private static final Duration INTERVAL = Duration.ofMinutes(10);

  private final Map<String, Integer> counts = new HashMap<>();
  private final Set<String> reported = new HashSet<>();
  private Instant resetTime = Instant.MIN;

  /// Returns the rows to print of the next list.
  List<JsonObject> fold(List<JsonObject> rows) {
    List<JsonObject> changes = rows.stream().filter(BusyKeys::isChange).toList();
    if (changes.isEmpty()) {
      return rows;
    }
    Instant latest = Instant.parse(changes.getLast().text("Time"));
    if (latest.isAfter(resetTime) || counts.size() > MAX_KEYS) {
      counts.clear();
      reported.clear();
      resetTime = latest.plus(INTERVAL);
    }
    changes.forEach(change -> counts.merge(change.text("Key"), 1, Integer::sum));
    List<JsonObject> kept = new ArrayList<>();
    for (JsonObject row : rows) {
      String key = row.text("Key");
      if (!isChange(row) || counts.getOrDefault(key, 0) <= MAX_CHANGES) {
        kept.add(row);
      } else if (reported.add(key)) {
        kept.add(
            ActivityPage.row(ActivityText.BUSY_KEY, row.number("Index"), row.text("Time"))
                .put("Key", key));
      }
    }
    return kept;
  }

  private static boolean isChange(JsonObject row) {
    return row.text("Kind").equals(ActivityText.KEY_CHANGE);
  }
}
