package org.consulkv.cli.kv;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.json.JsonObject;

/// Formats entries of the key-value store. Values are printed unchanged or in Base64.
final class KvText {
  private static final int COLUMN = 17;

  private KvText() {}

  static byte[] value(KvPair pair, boolean base64) {
    return base64 ? bytes(pair.base64()) : pair.value();
  }

  /// Returns `key:value`.
  static byte[] line(KvPair pair, boolean base64) {
    return concat(pair.key() + ":", value(pair, base64));
  }

  /// Returns one line for each field, without a line break at the end.
  static byte[] detailed(KvPair pair, boolean base64) {
    StringBuilder text = new StringBuilder(256);
    append(text, "CreateIndex", Long.toUnsignedString(pair.createIndex()));
    append(text, "Flags", Long.toUnsignedString(pair.flags()));
    JsonObject health = pair.health();
    if (health != null) {
      append(text, "Health", health.text("Status"));
      append(text, "HealthOutput", KvHealth.output(health));
      append(text, "HealthSince", health.has("Since") ? health.text("Since") : "-");
      if (health.isTrue("Starting")) {
        append(text, "HealthStarting", "true");
      }
    }
    append(text, "Key", pair.key());
    append(text, "LockIndex", Long.toUnsignedString(pair.lockIndex()));
    append(text, "ModifyIndex", Long.toUnsignedString(pair.modifyIndex()));
    append(text, "Session", pair.session().isEmpty() ? "-" : pair.session());
    byte[] value = value(pair, base64);
    if (value.length == 0) {
      return bytes(text.append("Value").toString());
    }
    return concat(text.append("Value").repeat(' ', COLUMN - "Value".length()).toString(), value);
  }

  private static void append(StringBuilder text, String name, String value) {
    text.append(name).repeat(' ', COLUMN - name.length()).append(value).append('\n');
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] concat(String text, byte[] value) {
    var joined = new ByteArrayOutputStream();
    joined.writeBytes(bytes(text));
    joined.writeBytes(value);
    return joined.toByteArray();
  }
}
