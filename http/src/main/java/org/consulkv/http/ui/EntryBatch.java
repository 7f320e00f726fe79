package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Duration;
import org.consulkv.base.text.GoDuration;
import org.consulkv.http.read.ReadResult;
import org.consulkv.runtime.Bytes;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.WatchSet;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;

/// `GET /v1/internal/ui/entries`: the next entries below a prefix with their values, so that a
/// browser can copy or export a folder of any size in parts. An empty list is the end.
///
/// @param after the last key of the previous batch; empty for the first
record EntryBatch(Key prefix, Key after) implements BlockingQuery<ReadResult<CallerView>> {
  private static final int MAX_ENTRIES = 2000;
  private static final long MAX_BYTES = 2L << 20;

  @Override
  public Indexed<ReadResult<CallerView>> evaluate(Snapshot snapshot, WatchSet watches) {
    return snapshot.indexed(
        KvQueries.watch(snapshot, watches, prefix), CallerView.result(snapshot, this::write));
  }

  private void write(JsonGenerator json, CallerView view) throws IOException {
    TreeScan<KvEntry> scan = view.snapshot().prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    scan.skipTo(after.encoded().concat(Bytes.owning(new byte[1])));
    json.writeStartArray();
    long bytes = 0;
    for (int count = 0; count < MAX_ENTRIES && bytes < MAX_BYTES; count++) {
      KvEntry entry = view.nextReadable(scan);
      if (entry == null) {
        break;
      }
      bytes += entry.value().length();
      json.writeStartObject();
      json.writeStringField("Key", entry.key().text());
      json.writeBinaryField("Value", entry.value().shared());
      // A string, because the numbers of JavaScript have only 53 bits.
      json.writeStringField("Flags", Long.toUnsignedString(entry.flags()));
      json.writeNumberField("ModifyIndex", entry.modifyIndex());
      json.writeBooleanField("Locked", entry.session().isPresent());
      Duration ttl = KvQueries.details(view.snapshot(), entry.key()).ttl();
      if (!ttl.isZero()) {
        json.writeStringField("TTL", GoDuration.format(ttl));
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
