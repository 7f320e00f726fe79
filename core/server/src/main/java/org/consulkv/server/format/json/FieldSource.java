package org.consulkv.server.format.json;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// The fields of one object that a [JsonMapping] reads: from a request body, a configuration file,
/// a saved file or a snapshot of Consul. A missing field has the zero value of its type. Each
/// source decides how names are compared, and whether it refuses a value of the wrong type.
public interface FieldSource {
  /// The names of all fields, as they were written.
  List<String> names();

  /// Whether the field is present with a value other than `null`.
  boolean has(String name);

  /// Whether the field is present, even with the value `null`.
  default boolean mentions(String name) {
    return has(name);
  }

  /// Whether a client wrote the object, so that fields which the server sets are ignored.
  default boolean isRequest() {
    return false;
  }

  /// Refuses other fields, if this source does so.
  ///
  /// @return this
  default FieldSource onlyKnows(Collection<String> known) throws JsonDecodeException {
    return this;
  }

  String text(String name) throws JsonDecodeException;

  boolean flag(String name) throws JsonDecodeException;

  /// A signed 64-bit number.
  long integer(String name) throws JsonDecodeException;

  /// A signed 32-bit number.
  default int int32(String name) throws JsonDecodeException {
    return (int) integer(name);
  }

  /// A list of signed 32-bit numbers; empty if missing.
  default List<Integer> int32s(String name) throws JsonDecodeException {
    throw new JsonDecodeException(name + " cannot be a list of whole numbers here");
  }

  /// An unsigned 64-bit number.
  default long unsigned(String name) throws JsonDecodeException {
    return integer(name);
  }

  /// A floating-point number.
  default double number(String name) throws JsonDecodeException {
    return (double) integer(name);
  }

  /// A list of floating-point numbers; empty if missing.
  default List<Double> numbers(String name) throws JsonDecodeException {
    throw new JsonDecodeException(name + " cannot be a list of numbers here");
  }

  default Bytes bytes(String name) throws JsonDecodeException {
    return JsonScalars.base64(text(name));
  }

  /// Null if missing.
  @Nullable Duration duration(String name) throws JsonDecodeException;

  /// A string or number; null if the field is missing or has another type.
  default @Nullable Object loose(String name) throws JsonDecodeException {
    return has(name) ? text(name) : null;
  }

  /// Like [#duration], but a value that is neither a string nor a number counts as missing.
  default @Nullable Duration looseDuration(String name) throws JsonDecodeException {
    return duration(name);
  }

  /// Null if missing.
  @Nullable List<String> texts(String name) throws JsonDecodeException;

  /// Null if missing.
  @Nullable Map<String, String> textMap(String name) throws JsonDecodeException;

  /// An object with any content, as compact JSON; empty if it is missing or has no fields.
  String document(String name) throws JsonDecodeException;

  /// Null if missing.
  @Nullable FieldSource object(String name) throws JsonDecodeException;

  /// A list of objects; empty if missing.
  List<? extends FieldSource> objects(String name) throws JsonDecodeException;

  /// An object that may be missing or, in formats that allow this, repeated.
  default List<? extends FieldSource> blocks(String name) throws JsonDecodeException {
    FieldSource object = object(name);
    return object == null ? List.of() : List.of(object);
  }

  /// A map of objects with arbitrary keys; empty if missing.
  Map<String, ? extends FieldSource> objectMap(String name) throws JsonDecodeException;

  /// A map of lists of strings, such as HTTP headers; empty if missing.
  default Map<String, List<String>> textLists(String name) throws JsonDecodeException {
    Map<String, List<String>> lists = new LinkedHashMap<>();
    FieldSource map = object(name);
    if (map != null) {
      for (String key : map.names()) {
        List<String> values = map.texts(key);
        lists.put(key, values == null ? List.of() : values);
      }
    }
    return lists;
  }

  /// The form in which files compare names: without case and underscores, so that `TLSSkipVerify`
  /// equals `tls_skip_verify`.
  static String normalizedName(String name) {
    return Ascii.lower(name.replace("_", ""));
  }
}
