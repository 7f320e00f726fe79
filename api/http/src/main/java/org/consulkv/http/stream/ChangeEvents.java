package org.consulkv.http.stream;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.state.kv.KvChange;

/// Writes a [ChangeSet] as events: its changes, or else `reset`, all entries and `sync`.
record ChangeEvents(ChangeSet set, EventFormat format) implements Json.Content {

  @Override
  public void write(JsonGenerator json) throws IOException {
    if (set.changes().isEmpty()) {
      format.writeReset(json, set.end(), set.entries(), KvJson::fields, _ -> {});
      return;
    }
    for (KvChange change : set.changes().get()) {
      format.write(
          json,
          change.entry() == null ? "delete" : "put",
          set.after(change).text(),
          fields -> writeFields(fields, change));
    }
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
