package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.TextSearch;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Resource;
import org.consulkv.server.json.Json;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// `GET /v1/internal/ui/folder`: one page of the keys and subfolders of a folder, or of the keys
/// below it that contain a text.
///
/// @param search lower case; empty to list the folder
/// @param inValues whether values are searched, too
record FolderPage(Key prefix, String search, boolean inValues, long offset)
    implements CallerView.Source {
  private static final int ROWS = 100;
  private static final int PREVIEW_CHARS = 100;
  private static final int CHARS_BEFORE_MATCH = 20;

  /// Searching so many bytes takes as long as visiting a row.
  private static final int BYTES_PER_ROW = 128;

  /// The byte that follows the slash.
  private static final Bytes AFTER_SLASH = Bytes.utf8("0");

  @Override
  public List<Resource> resources() {
    return List.of(Resource.KEY);
  }

  @Override
  public Indexed<Json.Content> evaluate(CallerView view, WatchSet watches) {
    List<Json.Content> rows = new ArrayList<>();
    long total = 0;
    TreeScan<KvEntry> scan = view.snapshot().prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    for (KvEntry entry = view.caller().nextReadable(scan);
        entry != null;
        entry = view.caller().nextReadable(scan)) {
      if (!search.isEmpty()) {
        view.snapshot()
            .visit(
                (entry.key().encoded().length() + (inValues ? entry.value().length() : 0))
                    / BYTES_PER_ROW);
      }
      if (!matches(entry)) {
        continue;
      }
      boolean isOnPage = total >= offset && total - offset < ROWS;
      total++;
      Bytes key = entry.key().encoded();
      int slash = search.isEmpty() ? nextSlash(key) : -1;
      if (slash >= 0) {
        scan.skipTo(key.slice(0, slash).concat(AFTER_SLASH));
        if (isOnPage) {
          rows.add(json -> writeFolder(json, key.slice(0, slash + 1)));
        }
      } else if (isOnPage) {
        rows.add(keyRow(entry));
      }
    }
    long found = total;
    return view.snapshot()
        .indexed(
            KvQueries.watch(view.snapshot(), watches, prefix), json -> write(json, rows, found));
  }

  private static void write(JsonGenerator json, List<Json.Content> rows, long total)
      throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("Rows");
    for (Json.Content row : rows) {
      row.write(json);
    }
    json.writeEndArray();
    json.writeNumberField("Total", total);
    json.writeEndObject();
  }

  private boolean matches(KvEntry entry) {
    Bytes key = entry.key().encoded();
    int start = prefix.encoded().length();
    if (search.isEmpty()) {
      // An empty key with the name of the folder only marks that the folder exists.
      return key.length() > start || !entry.value().isEmpty();
    }
    return find(key.slice(start, key.length())) >= 0 || (inValues && find(entry.value()) >= 0);
  }

  private int find(Bytes text) {
    return new TextSearch(search).indexIn(FoldedName.fold(text.toUtf8()));
  }

  private int nextSlash(Bytes key) {
    for (int at = prefix.encoded().length(); at < key.length(); at++) {
      if (key.at(at) == '/') {
        return at;
      }
    }
    return -1;
  }

  private static void writeFolder(JsonGenerator json, Bytes name) throws IOException {
    json.writeStartObject();
    json.writeStringField("Key", name.toUtf8());
    json.writeBooleanField("Folder", true);
    json.writeEndObject();
  }

  /// Values may be secrets, so only a search in values shows a part of them.
  private Json.Content keyRow(KvEntry entry) {
    int match = inValues && !search.isEmpty() ? find(entry.value()) : -1;
    String excerpt =
        match < 0
            ? null
            : Excerpts.of(entry.value().toUtf8(), match - CHARS_BEFORE_MATCH, PREVIEW_CHARS);
    return json -> writeKey(json, entry, excerpt);
  }

  private static void writeKey(JsonGenerator json, KvEntry entry, @Nullable String excerpt)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("Key", entry.key().text());
    json.writeNumberField("Size", entry.value().length());
    json.writeBooleanField("Locked", entry.session().isPresent());
    if (excerpt != null) {
      json.writeStringField("Match", excerpt);
    }
    json.writeEndObject();
  }
}
