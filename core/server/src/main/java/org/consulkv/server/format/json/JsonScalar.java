package org.consulkv.server.format.json;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoDuration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// A type without declared parts. The constants are in [JsonTypes].
public record JsonScalar<V>(Kind kind) implements JsonType<V> {
  /// Written out, because linking the generated method delays a start (ADR 0261).
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JsonScalar<?> that && kind == that.kind;
  }

  @Override
  public int hashCode() {
    return kind.hashCode();
  }

  /// See the constants of the same names in [JsonTypes].
  public enum Kind {
    TEXT,
    FLAG,
    INT32,
    INT64,
    UNSIGNED,
    NUMBER,
    DURATION,
    NANOS,
    TIME,
    BASE64,
    DOCUMENT
  }

  @Override
  public void write(JsonGenerator json, V value) {
    switch (kind) {
      case TEXT -> json.writeString((String) value);
      case FLAG -> json.writeBoolean((Boolean) value);
      case INT32 -> json.writeNumber((Integer) value);
      case INT64 -> json.writeNumber((Long) value);
      case UNSIGNED -> Json.unsigned(json, (Long) value);
      case NUMBER -> json.writeNumber((Double) value);
      case DURATION -> json.writeString(GoDuration.format((Duration) value));
      case NANOS -> json.writeNumber(((Duration) value).toNanos());
      case TIME -> json.writeString(((Instant) value).toString());
      case BASE64 -> json.writeString(Base64.getEncoder().encodeToString(((Bytes) value).shared()));
      case DOCUMENT -> JsonDocument.copy(json, (String) value);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // The kind determines V.
  public @Nullable V read(FieldSource in, String name) throws JsonDecodeException {
    Object value =
        switch (kind) {
          case TEXT -> in.text(name);
          case FLAG -> in.flag(name);
          case INT32 -> in.int32(name);
          case INT64 -> in.integer(name);
          case UNSIGNED -> in.unsigned(name);
          case NUMBER -> in.number(name);
          case DURATION, NANOS -> Objects.requireNonNullElse(in.duration(name), Duration.ZERO);
          case TIME -> in.has(name) ? JsonScalars.time(name, in.text(name)) : null;
          case BASE64 -> in.bytes(name);
          case DOCUMENT ->
              in.isRequest() ? JsonScalars.document(name, in.document(name)) : in.document(name);
        };
    return (V) value;
  }

  @Override
  public boolean isEmpty(V value) {
    return switch (kind) {
      case TEXT, DOCUMENT -> ((String) value).isEmpty();
      case FLAG -> !(Boolean) value;
      case INT32, INT64, UNSIGNED, NUMBER -> ((Number) value).doubleValue() == 0;
      case DURATION, NANOS -> ((Duration) value).isZero();
      case TIME -> false;
      case BASE64 -> ((Bytes) value).isEmpty();
    };
  }
}
