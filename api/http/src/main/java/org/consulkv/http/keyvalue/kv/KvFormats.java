package org.consulkv.http.keyvalue.kv;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.Headers;
import org.consulkv.server.engine.peer.Backups;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.KeyHealthJson;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.server.keyvalue.kv.KvMappings;
import org.consulkv.server.keyvalue.kv.KvPage;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.kv.ListCursor;
import org.consulkv.server.keyvalue.kv.RollbackPreview;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import tools.jackson.core.JsonGenerator;

/// Response formats of `GET /v1/kv`.
final class KvFormats {
  /// One entry, as a list with one element.
  static final ResponseFormat<Optional<KvEntry>> ENTRY = new EntryFormat();

  /// The value of an entry, not encoded.
  static final ResponseFormat<Optional<KvEntry>> RAW = new RawFormat();

  static final ResponseFormat<List<KvEntry>> ENTRIES =
      list(KvJson::entries, KvFormats::entryBytes, true);

  /// Keys with a prefix; status 404 if there are none.
  static final ResponseFormat<List<Key>> KEYS = list(KvJson::keys, KvFormats::keyBytes, true);

  /// All keys; an empty list if there are none.
  static final ResponseFormat<List<Key>> ALL_KEYS = list(KvJson::keys, KvFormats::keyBytes, false);

  static final ResponseFormat<List<HistoryQueries.Version>> VERSIONS =
      list(
          (json, versions) -> KvMappings.VERSION.list().write(json, versions),
          KvFormats::versionBytes,
          true);

  static final ResponseFormat<List<HistoryQueries.KeyVersion>> KEY_VERSIONS =
      list(
          (json, versions) -> KvMappings.KEY_VERSION.list().write(json, versions),
          change -> keyBytes(change.key()) + versionBytes(change.version()),
          true);

  static final ResponseFormat<RollbackPreview.Result> PREVIEW =
      ResponseFormat.json(
          RollbackPreview.Result.JSON::write,
          preview -> 256 + preview.changes().stream().mapToLong(KvFormats::changeBytes).sum());

  private KvFormats() {}

  static long entryBytes(KvEntry entry) {
    return 256L + entry.key().encoded().length() + entry.value().length() * 4L / 3;
  }

  private static long changeBytes(RollbackPreview.Change change) {
    return 256
        + keyBytes(change.key())
        + (change.oldValue().length() + change.value().length()) * 4L / 3;
  }

  private static long versionBytes(HistoryQueries.Version version) {
    return 160
        + version.message().length()
        + (version.entry() == null ? 0 : entryBytes(version.entry()));
  }

  static long keyBytes(Key key) {
    return 16L + key.encoded().length();
  }

  /// @param hasPrefix whether an empty list of keys has the status 404
  record Page(boolean hasPrefix) implements ResponseFormat<KvPage> {
    @Override
    public int status(KvPage page) {
      return switch (page) {
        case KvPage.Count _ -> 200;
        case KvPage.Keys(var keys, _) -> keys.isEmpty() && hasPrefix ? 404 : 200;
        case KvPage.Entries(var entries, _, _, _) -> entries.isEmpty() ? 404 : 200;
        case KvPage.Reports(var reports, _) -> reports.isEmpty() ? 404 : 200;
      };
    }

    @Override
    public byte[] headers(KvPage page) {
      ListCursor next = page.next();
      return next == null ? Headers.JSON : Headers.jsonWithCursor(next.encode());
    }

    @Override
    public long expectedBytes(KvPage page) {
      return switch (page) {
        case KvPage.Count _ -> 64;
        case KvPage.Keys(var keys, _) -> keys.stream().mapToLong(KvFormats::keyBytes).sum();
        case KvPage.Entries(var entries, _, var health, _) ->
            entries.stream().mapToLong(KvFormats::entryBytes).sum()
                + health.values().stream().mapToLong(KeyHealthJson::briefBytes).sum();
        case KvPage.Reports(var reports, _) ->
            reports.stream().mapToLong(KeyHealthJson::bytes).sum();
      };
    }

    @Override
    public void write(KvPage page, boolean pretty, OutputStream out) throws IOException {
      if (hasBody(page)) {
        Json.write(out, pretty, json -> write(json, page));
      }
    }

    private static void write(JsonGenerator json, KvPage page) {
      switch (page) {
        case KvPage.Count(long count) -> {
          json.writeStartObject();
          json.writeNumberProperty("Count", count);
          json.writeEndObject();
        }
        case KvPage.Keys(var keys, _) -> KvJson.keys(json, keys);
        case KvPage.Reports(var reports, _) -> KeyHealthJson.KEY_REPORT.list().write(json, reports);
        case KvPage.Entries(var entries, var details, var health, _) -> {
          json.writeStartArray();
          for (KvEntry entry : entries) {
            KvJson.entry(
                json,
                entry,
                details.getOrDefault(entry.key(), KvDetails.NONE),
                health.get(entry.key()));
          }
          json.writeEndArray();
        }
      }
    }
  }

  private static final class EntryFormat implements ResponseFormat<Optional<KvEntry>> {
    @Override
    public int status(Optional<KvEntry> entry) {
      return entry.isPresent() ? 200 : 404;
    }

    @Override
    public long expectedBytes(Optional<KvEntry> entry) {
      return entry.map(KvFormats::entryBytes).orElse(0L);
    }

    @Override
    public void write(Optional<KvEntry> entry, boolean pretty, OutputStream out)
        throws IOException {
      if (entry.isPresent()) {
        Json.write(out, pretty, json -> write(json, entry.get()));
      }
    }

    private static void write(JsonGenerator json, KvEntry entry) {
      json.writeStartArray();
      KvJson.entry(json, entry);
      json.writeEndArray();
    }
  }

  private static final class RawFormat implements ResponseFormat<Optional<KvEntry>> {
    @Override
    public int status(Optional<KvEntry> entry) {
      return entry.isPresent() ? 200 : 404;
    }

    @Override
    public byte[] headers(Optional<KvEntry> entry) {
      return Headers.RAW_VALUE;
    }

    @Override
    public long expectedBytes(Optional<KvEntry> entry) {
      return entry.map(e -> e.value().length()).orElse(0);
    }

    @Override
    public void write(Optional<KvEntry> entry, boolean pretty, OutputStream out)
        throws IOException {
      if (entry.isPresent()) {
        out.write(entry.get().value().shared());
      }
    }
  }

  /// @param bytes estimated length of an element. Without a good estimate, the buffer of a long
  ///   list is copied many times, which takes seconds
  /// @param notFoundIfEmpty whether an empty list results in status 404
  private static <T> ResponseFormat<List<T>> list(
      ResponseFormat.JsonWriter<List<T>> writer, ToLongFunction<T> bytes, boolean notFoundIfEmpty) {
    return ResponseFormat.json(
        writer, list -> !(notFoundIfEmpty && list.isEmpty()), list -> listBytes(list, bytes));
  }

  private static <T> long listBytes(List<T> list, ToLongFunction<T> bytes) {
    long all = 64;
    for (T element : list) {
      all += bytes.applyAsLong(element);
    }
    return all;
  }

  /// Writes the result of a purge.
  static void writePurge(JsonGenerator json, KvWrites.Purge.Result result, boolean details) {
    if (!details) {
      json.writeBoolean(true);
      return;
    }
    json.writeStartObject();
    json.writeBooleanProperty("UnknownKey", result.isUnknownKey());
    json.writeArrayPropertyStart("Backups");
    for (Backups.OfServer one : result.backups()) {
      json.writeStartObject();
      json.writeStringProperty("Server", one.server());
      json.writeBooleanProperty("Known", one.isKnown());
      json.writeArrayPropertyStart("Files");
      for (String file : one.files()) {
        json.writeString(file);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
