package org.consulkv.cli.activity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityQuery;
import org.consulkv.watch.ActivityText;
import org.jspecify.annotations.Nullable;

/// Reads the key history as rows like those of the activity log, without the values.
///
/// The history has no parameter for a time or an index: it lists the latest changes, newest first.
/// So this class asks for a few, and for more only if those do not reach back far enough.
///
/// Threading: confined to one thread. Any thread may send the request of [#nextChange].
final class KeyChanges {
  /// The limits of successive requests.
  private static final List<Integer> LIMITS = List.of(20, 1000, 20_000);

  private final Client client;
  private final String prefix;
  private final Consumer<String> notices;
  private final QueryCursor cursor = new QueryCursor();
  private boolean isAvailable = true;

  /// The newest change that was read.
  private Moment newest = new Moment(0, Instant.MIN);

  private String responseIndex = "";

  private record Moment(long index, Instant time) {
    /// A cluster that has replaced the former one repeats its indexes, but not its times.
    boolean isAfter(Moment other) {
      return index > other.index || time.isAfter(other.time);
    }
  }

  /// @param notices receives what the reader must know about changes that are not listed
  KeyChanges(Client client, String prefix, Consumer<String> notices) {
    // A history that is empty or denied must not affect the hints about the activity log.
    this.client = client.forHints().withTimeout(ActivityQuery.TIMEOUT);
    this.prefix = prefix;
    this.notices = notices;
  }

  /// False once the history has turned out to be disabled or denied.
  boolean isAvailable() {
    return isAvailable;
  }

  /// Returns a request that waits until there may be something to read.
  Request nextChange() {
    return cursor
        .after(responseIndex, client, ActivityQuery.WAIT)
        .apply(request(client.withTimeout(ActivityQuery.WAIT_TIMEOUT), 1));
  }

  private Request request(Transport through, int limit) {
    return KvCalls.history(through, "/" + prefix)
        .param("recurse", "")
        .param("limit", Integer.toString(limit));
  }

  /// Returns the latest changes in the range that no earlier call has passed, the oldest first.
  List<JsonObject> read(TimeRange range, long limit) {
    var scan = new Scan(range, limit);
    for (int i = 0; i < LIMITS.size() && isAvailable && !scan.hasEnded; i++) {
      scan = new Scan(range, limit);
      try (Response response = request(client, LIMITS.get(i)).send()) {
        scan.read(response, LIMITS.get(i));
      }
    }
    if (isAvailable && (scan.isTruncated || !scan.hasEnded)) {
      notices.accept(
          "Earlier changes of keys are left out, because there are too many. Select fewer with"
              + " -key, or raise -limit.");
    }
    newest = scan.first == null ? newest : scan.first;
    scan.rows.sort(Comparator.comparingLong(row -> row.number("Index")));
    return scan.rows;
  }

  /// One pass over a response.
  private final class Scan {
    private final TimeRange range;
    private final long limit;
    private final List<JsonObject> rows = new ArrayList<>();

    /// The newest change; null unless it is after those of earlier calls.
    private @Nullable Moment first;

    private boolean isTruncated;

    /// Whether a longer response would add no row.
    private boolean hasEnded;

    Scan(TimeRange range, long limit) {
      this.range = range;
      this.limit = limit;
    }

    void read(Response response, int requested) {
      response.expect(200, 404, 400, 403);
      responseIndex = response.header("X-Consul-Index");
      if (response.status() == 400 || response.status() == 403) {
        isAvailable = false;
        notices.accept(
            "Changes of keys are not shown, because "
                + (response.status() == 400
                    ? "the servers do not have kv_history enabled."
                    : "the token may not read their history."));
      }
      int count = 0;
      while (response.status() == 200
          && !hasEnded
          && response.nextElement() instanceof JsonObject change) {
        count++;
        add(change);
      }
      hasEnded |= count < requested;
    }

    private void add(JsonObject change) {
      long index = change.number("Index");
      Instant time = change.has("Time") ? Instant.parse(change.text("Time")) : Instant.MIN;
      var position = new Moment(index, time);
      if (first == null && position.isAfter(newest)) {
        first = position;
      }
      if (!position.isAfter(newest) || time.isBefore(range.since())) {
        hasEnded = true;
        return;
      }
      if (rows.size() == limit) {
        hasEnded = true;
        isTruncated = true;
      } else if (!range.endsBefore(time)) {
        rows.add(
            ActivityPage.row(ActivityText.KEY_CHANGE, index, change.text("Time"))
                .put("Key", change.text("Key"))
                .put("To", change.text("Change"))
                .put("Reason", change.text("Message"))
                .put("AccessorID", change.text("AccessorID"))
                .put("Author", change.text("Author")));
      }
    }
  }
}
