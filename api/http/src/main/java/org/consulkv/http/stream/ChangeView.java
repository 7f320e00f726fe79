package org.consulkv.http.stream;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.consulkv.http.kv.KvJson;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.json.Json;
import org.consulkv.server.log.Timeline;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.ChangeLog;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The selection and format of a stream of changes. Streams with equal views get the same bytes.
///
/// @param restriction the caller's permissions; null if it may read the whole prefix
/// @param scope see [ChangeId#scope]
record ChangeView(
    Key prefix,
    @Nullable Authorizer restriction,
    EventFormat format,
    Timeline timeline,
    String scope) {
  /// The id of a reset and its entries: a client that resumes from it gets another reset.
  private static final String INCOMPLETE = "0";

  /// Estimated length of an event without its key and value.
  private static final int EVENT_BYTES = 256;

  static ChangeView of(Key prefix, Authorizer caller, EventFormat format, Timeline timeline) {
    boolean readsAll = caller.allowsUnder(Resource.KEY, Access.READ, prefix.encoded());
    long permissions = readsAll ? 0 : HexFormat.fromHexDigitsToLong(caller.keyRulesDigest());
    String scope = HexFormat.of().toHexDigits(timeline.id() ^ permissions);
    return new ChangeView(prefix, readsAll ? null : caller, format, timeline, scope);
  }

  private boolean shows(Bytes key) {
    return restriction == null || restriction.allows(Resource.KEY, Access.READ, key);
  }

  /// The position after all changes up to the index.
  ChangeId idAt(long index) {
    return new ChangeId(index, ChangeId.WHOLE_GROUP, scope);
  }

  /// The changes from a position up to the snapshot; empty if the client needs a reset.
  Optional<List<KvChange>> changesAfter(ChangeId id, Snapshot snapshot, ChangeLog log) {
    boolean inScope = id.isPlainIndex() ? timeline.isOriginal() : id.scope().equals(scope);
    if (!inScope || id.index() > snapshot.index()) {
      return Optional.empty();
    }
    return KvChange.since(id.completeIndex(), snapshot, log, prefix, this::shows)
        .map(all ->
            id.position() == ChangeId.WHOLE_GROUP
                ? all
                : all.stream().filter(id::precedes).toList());
  }

  /// Estimated length of the events.
  static long bytesOf(List<KvChange> changes) {
    long bytes = 0;
    for (KvChange change : changes) {
      bytes += bytesOf(change.key(), change.entry());
    }
    return bytes;
  }

  private static long bytesOf(Key key, @Nullable KvEntry entry) {
    return (entry == null ? 0 : entry.value().length() * 4L / 3)
        + key.encoded().length()
        + EVENT_BYTES;
  }

  /// Whether the events of a reset may be longer than the limit.
  boolean resetExceeds(long limitBytes, Snapshot snapshot) {
    long bytes = 0;
    TreeScan<KvEntry> scan = snapshot.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    for (KvEntry entry = scan.next(); entry != null && bytes <= limitBytes; entry = scan.next()) {
      bytes += bytesOf(entry.key(), entry);
    }
    return bytes > limitBytes;
  }

  /// Writes `reset`, all entries and `sync`.
  void writeReset(JsonGenerator json, Snapshot snapshot) throws IOException {
    Json.Content index = fields -> fields.writeNumberField("Index", snapshot.index());
    format.write(json, "reset", INCOMPLETE, index);
    TreeScan<KvEntry> scan = snapshot.prefix(KvTable.ID, prefix.encoded(), WatchSet.NONE);
    for (KvEntry next = scan.next(); next != null; next = scan.next()) {
      KvEntry entry = next;
      if (shows(entry.key().encoded())) {
        format.write(
            json,
            "put",
            INCOMPLETE,
            fields -> {
              index.write(fields);
              KvJson.fields(fields, entry);
            });
      }
    }
    format.write(json, "sync", idAt(snapshot.index()).text(), index);
  }

  void writeChanges(JsonGenerator json, List<KvChange> changes) throws IOException {
    for (KvChange change : changes) {
      int position = change.last() ? ChangeId.WHOLE_GROUP : change.position();
      format.write(
          json,
          change.entry() == null ? "delete" : "put",
          new ChangeId(change.index(), position, scope).text(),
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
