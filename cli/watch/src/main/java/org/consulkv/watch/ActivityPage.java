package org.consulkv.watch;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// A response of `/v1/activity` (docs/reference/activity.md).
///
/// @param next the `after` of the next request
/// @param completeSince in RFC 3339 format; empty if the log has not begun
/// @param index that of the response, for a blocking query
public record ActivityPage(
    List<JsonObject> rows,
    long next,
    boolean hasMore,
    boolean hasGap,
    String completeSince,
    String index) {

  /// The `Kind` of the row that stands for those that may be missing.
  public static final String GAP = "gap";

  public ActivityPage {
    rows = List.copyOf(rows);
  }

  /// @throws ClientError also if the log is disabled, or the agent has none
  public static ActivityPage read(Request request) {
    return read(request.send());
  }

  static ActivityPage read(Response response) {
    try (response) {
      if (response.status() == 404) {
        throw new ClientError(
            "the agent has no activity log; it needs consul-kv", response.status());
      }
      response.expect(200);
      JsonObject page = response.requiredObject();
      if (page.list("Rows").isEmpty()) {
        response.recordEmpty();
      }
      return of(page, response.header("X-Consul-Index"));
    }
  }

  public static ActivityPage of(JsonObject body, String index) {
    return new ActivityPage(
        body.objects("Rows"),
        body.number("Next"),
        body.isTrue("More"),
        body.isTrue("Gap"),
        body.text("CompleteSince"),
        index);
  }

  /// Returns the rows, after one of the kind `gap` if some may be missing. That one counts as a
  /// failure, because it may hide one.
  ///
  /// @param previous the page before this one. A gap may span many pages, and is reported once
  public List<JsonObject> rowsAfter(@Nullable ActivityPage previous) {
    boolean continuesGap =
        previous != null
            && previous.hasGap
            && previous.hasMore
            && previous.completeSince.equals(completeSince);
    List<JsonObject> all = new ArrayList<>(rows);
    if (hasGap && !continuesGap) {
      all.addFirst(row(GAP, 0, completeSince).put("Failure", true));
    }
    return all;
  }

  /// Returns a row that is not in the log, with all the fields of one that is.
  public static JsonObject row(String kind, long index, String time) {
    JsonObject row =
        new JsonObject().put("ID", 0).put("Index", index).put("Time", time).put("Kind", kind);
    for (String name :
        List.of("Node", "ServiceName", "ServiceID", "CheckID", "Key", "From", "To")) {
      JsonObject _ = row.put(name, "");
    }
    return row.put("Failure", false).put("Reason", "");
  }
}
