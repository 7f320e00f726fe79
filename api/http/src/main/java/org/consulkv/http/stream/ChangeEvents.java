package org.consulkv.http.stream;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSequence;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvEntry;

/// Writes a [ChangeSequence] as events: its changes, or else `reset`, all entries and `sync`.
record ChangeEvents(ChangeSequence set, EventFormat format) implements Json.Content {
  /// The id of a reset and its entries: a client that resumes from it gets another reset.
  private static final String INCOMPLETE = ChangeId.INCOMPLETE.text();

  @Override
  public void write(JsonGenerator json) throws IOException {
    if (set.changes().isEmpty()) {
      writeReset(json);
      return;
    }
    if (set.threshold().isPresent()) {
      writeThreshold(json, set.changes().get().isEmpty() ? set.end().text() : INCOMPLETE);
    }
    for (KvChange change : set.changes().get()) {
      format.write(
          json,
          change.entry() == null ? "delete" : "put",
          set.after(change).text(),
          fields -> writeFields(fields, change));
    }
  }

  private void writeReset(JsonGenerator json) throws IOException {
    ChangeId end = set.end();
    Json.Content index = fields -> fields.writeNumberField("Index", end.index());
    format.write(json, "reset", INCOMPLETE, index);
    for (KvEntry entry : set.entries()) {
      format.write(
          json,
          "put",
          INCOMPLETE,
          fields -> {
            index.write(fields);
            KvJson.fields(fields, entry);
          });
    }
    if (set.threshold().isPresent()) {
      writeThreshold(json, INCOMPLETE);
    }
    format.write(json, "sync", end.text(), index);
  }

  private void writeThreshold(JsonGenerator json, String id) throws IOException {
    boolean below = set.threshold().orElseThrow();
    format.write(
        json, "threshold", id, fields -> fields.writeBooleanField("BelowThreshold", below));
  }

  private static void writeFields(JsonGenerator json, KvChange change) throws IOException {
    json.writeNumberField("Index", change.index());
    json.writeNumberField("Position", change.position());
    json.writeBooleanField("Last", change.last());
    json.writeNumberField("PrevIndex", change.previousIndex());
    if (change.entry() == null) {
      json.writeFieldName("Key");
      Json.text(json, change.key().encoded().shared());
    } else {
      KvJson.fields(json, change.entry());
    }
  }
}
