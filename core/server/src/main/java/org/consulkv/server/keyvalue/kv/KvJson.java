package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoDuration;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.health.KeyHealthReport;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;

/// Writes keys and entries as JSON. This is the hot path of the benchmark of reads, so it is
/// written by hand; [KvMappings] describes the same JSON.
public final class KvJson {
  private static final SerializedString LOCK_INDEX = new SerializedString("LockIndex");
  private static final SerializedString KEY = new SerializedString("Key");
  private static final SerializedString FLAGS = new SerializedString("Flags");
  private static final SerializedString VALUE = new SerializedString("Value");
  private static final SerializedString SESSION = new SerializedString("Session");
  private static final SerializedString CREATE_INDEX = new SerializedString("CreateIndex");
  private static final SerializedString MODIFY_INDEX = new SerializedString("ModifyIndex");

  /// Each byte of a key that is not valid UTF-8 is replaced.
  static final JsonType<byte[]> KEY_TYPE =
      new JsonType.Custom<>(
          JsonTypes.TEXT, Json::text, (in, name) -> Bytes.utf8(in.text(name)).shared());

  private KvJson() {}

  public static void entries(JsonGenerator json, List<KvEntry> entries) {
    json.writeStartArray();
    for (KvEntry entry : entries) {
      entry(json, entry);
    }
    json.writeEndArray();
  }

  /// Writes one entry. An empty value is written as `null`.
  public static void entry(JsonGenerator json, KvEntry entry) {
    entry(json, entry, KvDetails.NONE, null);
  }

  /// Writes one entry with those details that it has.
  public static void entry(
      JsonGenerator json, KvEntry entry, KvDetails details, @Nullable KeyHealthReport health) {
    json.writeStartObject();
    fields(json, entry);
    if (!details.ttl().isZero()) {
      json.writeStringProperty("TTL", GoDuration.format(details.ttl()));
      json.writeStringProperty(
          "ExpiresIn", GoDuration.format(Duration.ofMillis(details.expiresIn().toMillis())));
    }
    if (details.fence() != 0) {
      json.writeNumberProperty("Fence", details.fence());
    }
    if (health != null) {
      json.writeName("Health");
      KeyHealthJson.BRIEF.write(json, health);
    }
    json.writeEndObject();
  }

  /// Writes the fields of an entry into the current object.
  public static void fields(JsonGenerator json, KvEntry entry) {
    json.writeName(LOCK_INDEX);
    json.writeNumber(entry.lockIndex());
    json.writeName(KEY);
    Json.text(json, entry.key().encoded().shared());
    json.writeName(FLAGS);
    Json.unsigned(json, entry.flags());
    json.writeName(VALUE);
    byte[] value = entry.value().shared();
    if (value.length == 0) {
      json.writeNull();
    } else {
      json.writeBinary(value);
    }
    SessionId holder = entry.holder();
    if (holder != null) {
      json.writeName(SESSION);
      json.writeString(holder.text());
    }
    json.writeName(CREATE_INDEX);
    json.writeNumber(entry.createIndex());
    json.writeName(MODIFY_INDEX);
    json.writeNumber(entry.modifyIndex());
  }

  public static void keys(JsonGenerator json, List<Key> keys) {
    json.writeStartArray();
    for (Key key : keys) {
      Json.text(json, key.encoded().shared());
    }
    json.writeEndArray();
  }
}
