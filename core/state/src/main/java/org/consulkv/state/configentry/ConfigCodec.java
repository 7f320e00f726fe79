package org.consulkv.state.configentry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.state.RowCodec;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// Encodes configuration entries. A value is a message with one field, whose number determines its
/// type, like `google.protobuf.Value`.
public final class ConfigCodec {
  private static final int KIND = 1;
  private static final int NAME = 2;
  private static final int DATA = 3;
  private static final int CREATE_INDEX = 4;
  private static final int MODIFY_INDEX = 5;

  private static final int NUMBER = 2;
  private static final int TEXT = 3;
  private static final int FLAG = 4;
  private static final int FIELDS = 5;
  private static final int ITEMS = 6;

  private static final int FIELD_NAME = 1;
  private static final int FIELD_VALUE = 2;

  /// Measuring a value would visit all that it contains, again at each level.
  private static final int SIZE_HINT = 64;

  /// More than the parsers of JSON, HCL and MessagePack accept, so every stored value is decoded.
  private static final int MAX_DEPTH = 200;

  static final RowCodec<ConfigEntry> ENTRY =
      new RowCodec<>() {
        @Override
        public void write(ConfigEntry entry, CodedOutputStream out) throws IOException {
          ProtobufFields.text(out, KIND, entry.kind());
          ProtobufFields.text(out, NAME, entry.name());
          out.writeByteArray(DATA, encode(entry.data()));
          ProtobufFields.number(out, CREATE_INDEX, entry.createIndex());
          ProtobufFields.number(out, MODIFY_INDEX, entry.modifyIndex());
        }

        @Override
        public ConfigEntry read(CodedInputStream in) throws IOException {
          String kind = "";
          String name = "";
          Fields data = Fields.NONE;
          long createIndex = 0;
          long modifyIndex = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case KIND -> kind = in.readString();
              case NAME -> name = in.readString();
              case DATA -> data = decode(in.readByteArray()) instanceof Fields f ? f : data;
              case CREATE_INDEX -> createIndex = in.readUInt64();
              case MODIFY_INDEX -> modifyIndex = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new ConfigEntry(kind, name, data, createIndex, modifyIndex);
        }
      };

  private ConfigCodec() {}

  /// Approximate memory of a value.
  static int bytes(ConfigValue value) {
    return switch (value) {
      case Absent _, Flag _, Numeric _ -> 24;
      case Text text -> 48 + CodedOutputStream.computeStringSizeNoTag(text.text());
      case Items list -> list.items().stream().mapToInt(ConfigCodec::bytes).sum() + 32;
      case Fields map ->
          map.fields().entrySet().stream()
                  .mapToInt(field ->
                      100
                          + CodedOutputStream.computeStringSizeNoTag(field.getKey())
                          + bytes(field.getValue()))
                  .sum()
              + 64;
    };
  }

  public static byte[] encode(ConfigValue value) {
    return ProtobufFields.message(SIZE_HINT, out -> write(value, out));
  }

  private static void write(ConfigValue value, CodedOutputStream out) throws IOException {
    switch (value) {
      case Absent _ -> {}
      case Numeric number -> out.writeDouble(NUMBER, number.number());
      case Text text -> out.writeByteArray(TEXT, text.text().getBytes(UTF_8));
      case Flag flag -> out.writeBool(FLAG, flag.flag());
      case Items list -> {
        out.writeByteArray(
            ITEMS,
            ProtobufFields.message(
                SIZE_HINT,
                inner -> {
                  for (ConfigValue item : list.items()) {
                    inner.writeByteArray(FIELD_VALUE, encode(item));
                  }
                }));
      }
      case Fields map -> {
        out.writeByteArray(
            FIELDS,
            ProtobufFields.message(
                SIZE_HINT,
                inner -> {
                  for (Map.Entry<String, ConfigValue> field : map.fields().entrySet()) {
                    inner.writeByteArray(FIELD_NAME, field.getKey().getBytes(UTF_8));
                    inner.writeByteArray(FIELD_VALUE, encode(field.getValue()));
                  }
                }));
      }
    }
  }

  /// The reverse of [#encode].
  public static ConfigValue decode(byte[] encoded) throws IOException {
    return value(CodedInputStream.newInstance(encoded), 0);
  }

  private static ConfigValue value(CodedInputStream in, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException("a value is nested more than " + MAX_DEPTH + " levels deep");
    }
    ConfigValue value = new Absent();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case NUMBER -> value = new Numeric(in.readDouble());
        case TEXT -> value = new Text(in.readString());
        case FLAG -> value = new Flag(in.readBool());
        case ITEMS -> value = new Items(List.copyOf(values(in, depth).values()));
        case FIELDS -> value = new Fields(values(in, depth));
        default -> in.skipField(tag);
      }
    }
    return value;
  }

  /// Reads values by name, without copying nested ones. The names of list elements are their
  /// positions.
  private static Map<String, ConfigValue> values(CodedInputStream in, int depth)
      throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    Map<String, ConfigValue> values = new LinkedHashMap<>();
    String name = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case FIELD_NAME -> name = in.readString();
        case FIELD_VALUE -> {
          int list = in.pushLimit(in.readRawVarint32());
          values.put(name == null ? String.valueOf(values.size()) : name, value(in, depth + 1));
          in.popLimit(list);
        }
        default -> in.skipField(tag);
      }
    }
    in.popLimit(outer);
    return values;
  }
}
