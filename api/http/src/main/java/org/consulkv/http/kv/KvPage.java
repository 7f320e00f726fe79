package org.consulkv.http.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.http.Headers;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.json.Json;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.jspecify.annotations.Nullable;

/// The result of a [KvListQuery].
sealed interface KvPage {
  record Count(long count) implements KvPage {}

  record Keys(List<Key> keys, boolean notFoundIfEmpty) implements KvPage {}

  /// @param details only of the keys that have some, so that a large export needs little memory
  record Entries(List<KvEntry> entries, Map<Key, KvDetails> details) implements KvPage {
    static Entries withDetails(List<KvEntry> entries, Snapshot snapshot) {
      Map<Key, KvDetails> details = new HashMap<>();
      for (KvEntry entry : entries) {
        KvDetails found = KvQueries.details(snapshot, entry.key());
        if (!found.equals(KvDetails.NONE)) {
          details.put(entry.key(), found);
        }
      }
      return new Entries(entries, details);
    }
  }

  /// @param next null for the last page
  record Format(@Nullable ListCursor next) implements ResponseFormat<KvPage> {
    @Override
    public int status(KvPage page) {
      return switch (page) {
        case Count _ -> 200;
        case Keys(var keys, boolean notFoundIfEmpty) ->
            keys.isEmpty() && notFoundIfEmpty ? 404 : 200;
        case Entries(var entries, _) -> entries.isEmpty() ? 404 : 200;
      };
    }

    @Override
    public byte[] headers() {
      return next == null ? Headers.JSON : Headers.jsonWithCursor(next.encode());
    }

    @Override
    public long expectedBytes(KvPage page) {
      return switch (page) {
        case Count _ -> 64;
        case Keys(var keys, _) -> keys.stream().mapToLong(KvFormats::keyBytes).sum();
        case Entries(var entries, _) -> entries.stream().mapToLong(KvFormats::entryBytes).sum();
      };
    }

    @Override
    public void write(KvPage page, boolean pretty, OutputStream out) throws IOException {
      if (hasBody(page)) {
        Json.write(out, pretty, json -> write(json, page));
      }
    }

    private static void write(JsonGenerator json, KvPage page) throws IOException {
      switch (page) {
        case Count(long count) -> {
          json.writeStartObject();
          json.writeNumberField("Count", count);
          json.writeEndObject();
        }
        case Keys(var keys, _) -> KvJson.keys(json, keys);
        case Entries(var entries, var details) -> {
          json.writeStartArray();
          for (KvEntry entry : entries) {
            KvJson.entry(json, entry, details.getOrDefault(entry.key(), KvDetails.NONE));
          }
          json.writeEndArray();
        }
      }
    }
  }
}
