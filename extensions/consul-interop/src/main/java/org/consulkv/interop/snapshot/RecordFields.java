package org.consulkv.interop.snapshot;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// The fields of a record of Consul. Missing fields have their zero value; a field of the wrong
/// type causes an [IllegalArgumentException]. It tracks which fields were read, so that those of
/// later releases can be reported.
///
/// Threading: confined to one thread.
final class RecordFields {
  /// Seconds from the year 1, with which Go's binary form of times starts, to 1970.
  static final long GO_EPOCH_SECONDS = 62_135_596_800L;

  static final int TIME_BYTES = 15;

  private static final List<String> SCOPES =
      List.of("Namespace", "Partition", "DestinationPartition", "PeerName");
  private static final Bytes DEFAULT_SCOPE = Bytes.utf8("default");

  private final String path;
  private final Map<String, @Nullable Object> values;
  private final List<String> read = new ArrayList<>();
  private final List<RecordFields> children = new ArrayList<>();

  private RecordFields(String path, Map<String, @Nullable Object> values) {
    this.path = path;
    this.values = values;
  }

  static RecordFields of(@Nullable Object value) {
    if (value instanceof MsgMap map) {
      return new RecordFields("", map.entries());
    }
    throw new IllegalArgumentException("expected a map");
  }

  boolean has(String name) {
    return values.get(name) != null;
  }

  /// Marks fields as read whose value is derived from others.
  void ignore(String... names) {
    Collections.addAll(read, names);
  }

  @Nullable Object value(String name) {
    read.add(name);
    return values.get(name);
  }

  private <T> T as(String name, @Nullable Object value, Class<T> type, T zero) {
    if (value != null && !type.isInstance(value)) {
      throw invalid(name, "has the wrong type");
    }
    return value == null ? zero : type.cast(value);
  }

  IllegalArgumentException invalid(String name, String problem) {
    return new IllegalArgumentException("field " + path + name + " " + problem);
  }

  Bytes bytes(String name) {
    return as(name, value(name), Bytes.class, Bytes.EMPTY);
  }

  String text(String name) {
    return bytes(name).toUtf8();
  }

  String requiredText(String name) {
    String text = text(name);
    if (text.isEmpty()) {
      throw invalid(name, "is empty");
    }
    return text;
  }

  long number(String name) {
    return as(name, value(name), Long.class, 0L);
  }

  int int32(String name) {
    long number = number(name);
    if (number != (int) number) {
      throw invalid(name, "is out of range");
    }
    return (int) number;
  }

  long index(String name) {
    long index = number(name);
    if (index < 0 || index > Long.MAX_VALUE / 4) {
      throw invalid(name, "is out of range");
    }
    return index;
  }

  long createIndex() {
    return index("CreateIndex");
  }

  long modifyIndex() {
    return index("ModifyIndex");
  }

  double real(String name) {
    return as(name, value(name), Number.class, 0).doubleValue();
  }

  boolean flag(String name) {
    return as(name, value(name), Boolean.class, false);
  }

  Duration duration(String name) {
    return Duration.ofNanos(number(name));
  }

  UUID uuid(String name) {
    return SessionId.parse(text(name)).orElseThrow(() -> invalid(name, "is not a UUID")).value();
  }

  /// Empty for nil and for Go's zero time.
  Optional<Instant> time(String name) {
    Bytes encoded = bytes(name);
    if (encoded.isEmpty()) {
      return Optional.empty();
    }
    ByteBuffer buffer = ByteBuffer.wrap(encoded.shared());
    long seconds = encoded.length() < TIME_BYTES ? -1 : buffer.getLong(1);
    if (seconds < 0 || seconds > Instant.MAX.getEpochSecond()) {
      throw invalid(name, "is not a time");
    }
    return seconds == 0
        ? Optional.empty()
        : Optional.of(Instant.ofEpochSecond(seconds - GO_EPOCH_SECONDS, buffer.getInt(9)));
  }

  private List<?> list(String name) {
    return as(name, value(name), List.class, List.of());
  }

  List<String> texts(String name) {
    return list(name).stream()
        .map(item -> as(name, item, Bytes.class, Bytes.EMPTY).toUtf8())
        .toList();
  }

  @Nullable List<String> textsOrNull(String name) {
    return has(name) ? texts(name) : null;
  }

  List<Double> reals(String name) {
    return list(name).stream().map(item -> as(name, item, Number.class, 0).doubleValue()).toList();
  }

  RecordFields object(String name) {
    return child(name, value(name));
  }

  <T> List<T> objects(String name, Function<RecordFields, T> convert) {
    return list(name).stream().map(item -> convert.apply(child(name, item))).toList();
  }

  /// @param convert reads the entry with a name from the map
  <T> @Nullable Map<String, T> mapOrNull(String name, BiFunction<RecordFields, String, T> convert) {
    if (!has(name)) {
      return null;
    }
    RecordFields entries = object(name);
    Map<String, T> map = new TreeMap<>();
    entries.values.keySet().forEach(key -> map.put(key, convert.apply(entries, key)));
    return map;
  }

  /// A map with any content.
  Fields document(String name) {
    return has(name) ? as(name, Documents.of(value(name)), Fields.class, Fields.NONE) : Fields.NONE;
  }

  private RecordFields child(String name, @Nullable Object value) {
    if (value != null && !(value instanceof MsgMap)) {
      throw invalid(name, "has the wrong type");
    }
    var child =
        new RecordFields(path + name + ".", value instanceof MsgMap map ? map.entries() : Map.of());
    children.add(child);
    return child;
  }

  /// The peer, or the namespace or partition other than the default one, to which it belongs.
  Optional<String> otherScope() {
    for (String scope : SCOPES) {
      if (values.get(scope) instanceof Bytes name
          && !name.isEmpty()
          && !name.equals(DEFAULT_SCOPE)) {
        return Optional.of(scope + " " + name.toUtf8());
      }
    }
    return otherScopeOf("Service").or(() -> otherScopeOf("Check"));
  }

  private Optional<String> otherScopeOf(String part) {
    return values.get(part) instanceof MsgMap map ? of(map).otherScope() : Optional.empty();
  }

  /// Reports the path of each field that is set and was not read.
  void forEachUnread(Consumer<String> paths) {
    values.forEach((name, value) -> {
      if (!WireDecoder.isEmpty(value)
          && !read.contains(name)
          && !(SCOPES.contains(name) && DEFAULT_SCOPE.equals(value))) {
        paths.accept(path + name);
      }
    });
    children.forEach(child -> child.forEachUnread(paths));
  }
}
