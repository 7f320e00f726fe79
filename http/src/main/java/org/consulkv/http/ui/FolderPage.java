package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.TextSearch;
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

/// `GET /v1/internal/ui/folder`: one page of the keys and subfolders of a folder, or of the keys
/// below it that contain a text.
///
/// @param search lower case; empty to list the folder
/// @param inValues whether values are searched, too
record FolderPage(Key prefix, String search, boolean inValues, long offset)
    implements BlockingQuery<ReadResult<CallerView>> {
  private static final int ROWS = 100;
  private static final int PREVIEW_CHARS = 100;
  private static final int CHARS_BEFORE_MATCH = 20;

  /// The byte that follows the slash.
  private static final Bytes AFTER_SLASH = Bytes.utf8("0");

  @Override
  public Indexed<ReadResult<CallerView>> evaluate(Snapshot snapshot, WatchSet watches) {
    return snapshot.indexed(
        KvQueries.watch(snapshot, watches, prefix), CallerView.result(snapshot, this::write));
  }

  private void write(JsonGenerator json, CallerView view) throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("Rows");
    long total = 0;
    TreeScan<KvEntry> scan = view.snapshot().prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    for (KvEntry entry = view.nextReadable(scan); entry != null; entry = view.nextReadable(scan)) {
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
          writeFolder(json, key.slice(0, slash + 1));
        }
      } else if (isOnPage) {
        writeKey(json, entry);
      }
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
  private void writeKey(JsonGenerator json, KvEntry entry) throws IOException {
    json.writeStartObject();
    json.writeStringField("Key", entry.key().text());
    json.writeNumberField("Size", entry.value().length());
    json.writeBooleanField("Locked", entry.session().isPresent());
    int match = inValues && !search.isEmpty() ? find(entry.value()) : -1;
    if (match >= 0) {
      json.writeStringField(
          "Match", Excerpts.of(entry.value().toUtf8(), match - CHARS_BEFORE_MATCH, PREVIEW_CHARS));
    }
    json.writeEndObject();
  }
}
