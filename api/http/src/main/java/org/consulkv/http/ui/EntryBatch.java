package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.server.access.Resource;
import org.consulkv.server.json.Json;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// `GET /v1/internal/ui/entries`: the next entries below a prefix with their values, so that a
/// browser can copy or export a folder of any size in parts. An empty list is the end.
///
/// @param after the last key of the previous batch; empty for the first
record EntryBatch(Key prefix, Key after) implements CallerView.Source {
  private static final int MAX_ENTRIES = 2000;
  private static final long MAX_BYTES = 2L << 20;

  private record Row(KvEntry entry, Duration ttl) {}

  @Override
  public List<Resource> resources() {
    return List.of(Resource.KEY);
  }

  @Override
  public Indexed<Json.Content> evaluate(CallerView view, WatchSet watches) {
    Snapshot state = view.snapshot();
    TreeScan<KvEntry> scan = state.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    scan.skipTo(after.successor().encoded());
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    while (rows.size() < MAX_ENTRIES && bytes < MAX_BYTES) {
      KvEntry entry = view.caller().nextReadable(scan);
      if (entry == null) {
        break;
      }
      bytes += entry.value().length();
      rows.add(new Row(entry, KvQueries.details(state, entry.key()).ttl()));
    }
    return state.indexed(KvQueries.watch(state, watches, prefix), json -> write(json, rows));
  }

  private static void write(JsonGenerator json, List<Row> rows) throws IOException {
    json.writeStartArray();
    for (Row row : rows) {
      KvEntry entry = row.entry();
      json.writeStartObject();
      json.writeStringField("Key", entry.key().text());
      json.writeBinaryField("Value", entry.value().shared());
      // A string, because the numbers of JavaScript have only 53 bits.
      json.writeStringField("Flags", Long.toUnsignedString(entry.flags()));
      json.writeNumberField("ModifyIndex", entry.modifyIndex());
      json.writeBooleanField("Locked", entry.session().isPresent());
      if (!row.ttl().isZero()) {
        json.writeStringField("TTL", GoDuration.format(row.ttl()));
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
