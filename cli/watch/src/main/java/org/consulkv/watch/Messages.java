package org.consulkv.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;

/// Makes the messages of a [Delivery].
public final class Messages {
  /// Mattermost splits a text after 16,383 characters, and Slack cuts it after 40,000.
  private static final int MAX_TEXT_CHARS = 16_000;

  /// Common web frameworks refuse larger bodies.
  private static final int MAX_BODY_BYTES = 100_000;

  private static final int MAX_FIELD_CHARS = 1024;
  private static final int MAX_SUBJECT_CHARS = 200;

  /// Keeps the IDs of these notices apart from those of others, and exact in JavaScript.
  private static final long NOTICE_IDS = 1L << 52;

  private Messages() {}

  /// Returns as many of the first rows as fit into a message, and at least one.
  static List<JsonObject> fitting(List<JsonObject> rows, int limit) {
    List<JsonObject> message = new ArrayList<>();
    int chars = 0;
    int bytes = 0;
    for (JsonObject row : rows.subList(0, Math.min(limit, rows.size()))) {
      byte[] alone = ActivityText.handlerInput(List.of(row), true).getBytes(UTF_8);
      bytes += alone.length;
      if (JsonReader.read(alone) instanceof JsonObject json) {
        chars += json.text("text").length() + 1;
      }
      if (chars > MAX_TEXT_CHARS || bytes > MAX_BODY_BYTES) {
        return message.isEmpty() ? List.of(abbreviated(row)) : message;
      }
      message.add(row);
    }
    return message;
  }

  /// Returns a copy whose long texts are cut.
  public static JsonObject abbreviated(JsonObject row) {
    var copy = new JsonObject();
    for (String name : row.names()) {
      JsonObject _ =
          copy.put(
              name,
              row.get(name) instanceof String text
                  ? Quoting.abbreviate(text, MAX_FIELD_CHARS)
                  : row.get(name));
    }
    return copy;
  }

  /// Returns the notice for a row that the receiver refuses.
  static JsonObject undelivered(JsonObject row, boolean withSubject) {
    long id = row.number("ID");
    String subject = withSubject ? ActivityText.of(abbreviated(row).put("Reason", "")) : "";
    return ActivityPage.row(ActivityText.UNDELIVERED, row.number("Index"), row.text("Time"))
        .put("ID", JsonNumber.signed(-NOTICE_IDS - Math.abs(id)))
        .put("From", row.text("Kind"))
        .put("To", Long.toString(id))
        .put("Failure", row.isTrue("Failure"))
        .put("Reason", Quoting.abbreviate(subject, MAX_SUBJECT_CHARS));
  }
}
