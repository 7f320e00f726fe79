package org.consulkv.http.stream;

import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.state.kv.KvChange;
import tools.jackson.core.JsonGenerator;

/// Writes a [ChangeSet] as events: its changes, or else `reset`, all entries and `sync`.
record ChangeEvents(ChangeSet set, EventFormat format) implements Json.Content {

  @Override
  public void write(JsonGenerator json) {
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

  private static void writeFields(JsonGenerator json, KvChange change) {
    json.writeNumberProperty("Index", change.index());
    json.writeNumberProperty("Position", change.position());
    json.writeBooleanProperty("Last", change.last());
    json.writeNumberProperty("PrevIndex", change.previousIndex());
    if (change.entry() == null) {
      json.writeName("Key");
      Json.text(json, change.key().encoded().shared());
    } else {
      KvJson.fields(json, change.entry());
    }
  }
}
