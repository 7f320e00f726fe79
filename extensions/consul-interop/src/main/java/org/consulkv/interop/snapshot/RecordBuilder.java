package org.consulkv.interop.snapshot;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;

/// Builds a record of Consul: a MessagePack map with its names in alphabetical order.
///
/// Threading: confined to one thread.
final class RecordBuilder {
  private final Map<String, @Nullable Object> fields = new TreeMap<>();

  /// An unsigned 64-bit number.
  record Unsigned(long value) {}

  static RecordBuilder of(String name, @Nullable Object value) {
    return new RecordBuilder().with(name, value);
  }

  static RecordBuilder indexed(long createIndex, long modifyIndex) {
    return of("CreateIndex", createIndex).with("ModifyIndex", modifyIndex);
  }

  RecordBuilder with(String name, @Nullable Object value) {
    fields.put(name, value);
    return this;
  }

  /// Sets several fields to the same value.
  RecordBuilder withEach(@Nullable Object value, String... names) {
    for (String name : names) {
      fields.put(name, value);
    }
    return this;
  }

  /// Sets a list; nil if it is empty.
  <T> RecordBuilder withList(String name, List<T> items, Function<T, Object> convert) {
    return with(name, items.isEmpty() ? null : items.stream().map(convert).toList());
  }

  RecordBuilder withTexts(String name, List<String> items) {
    return withList(name, items, item -> item);
  }

  static Bytes encode(Object value) {
    var out = new MsgWriter();
    write(out, value);
    return out.toBytes();
  }

  private static void write(MsgWriter out, @Nullable Object value) {
    switch (value) {
      case null -> out.nil();
      case String text -> out.text(text);
      case Bytes bytes -> out.raw(bytes);
      case Double number -> out.real(number);
      case Number number -> out.integer(number.longValue());
      case Unsigned number -> out.unsigned(number.value());
      case Boolean flag -> out.bool(flag);
      case Duration duration -> out.integer(duration.toNanos());
      case Instant time ->
          out.raw(
              Bytes.owning(
                  ByteBuffer.allocate(RecordFields.TIME_BYTES)
                      .put((byte) 1)
                      .putLong(time.getEpochSecond() + RecordFields.GO_EPOCH_SECONDS)
                      .putInt(time.getNano())
                      .array()));
      case RecordBuilder record -> write(out, record.fields);
      case Map<?, ?> map -> {
        out.map(map.size());
        map.forEach((name, entry) -> write(out.text(String.valueOf(name)), entry));
      }
      case List<?> list -> {
        out.array(list.size());
        list.forEach(item -> write(out, item));
      }
      case Absent _ -> out.nil();
      case Text text -> out.text(text.text());
      case Numeric number -> out.real(number.number());
      case Flag flag -> out.bool(flag.flag());
      case Items items -> write(out, items.items());
      case Fields map -> write(out, map.fields());
      default -> throw new IllegalArgumentException("cannot encode a " + value.getClass());
    }
  }
}
