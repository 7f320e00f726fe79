package org.consulkv.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.consulkv.base.text.Ascii;
import org.consulkv.ports.Bytes;
import org.jspecify.annotations.Nullable;

/// A JSON object in a request body, read as Go does: field names are not case-sensitive, a missing
/// or null field has the zero value of its type, and errors name the field and its Go type.
public final class JsonObject {
  /// Fields of Consul Enterprise, which clients send with empty values.
  private static final List<String> ENTERPRISE_FIELDS =
      List.of(
          "Namespace",
          "Partition",
          "DestinationNamespace",
          "DestinationPartition",
          "DestinationPeer");

  /// Types whose errors contain the number that does not fit.
  private static final Pattern NUMERIC = Pattern.compile("u?int\\d*|float64|time\\.Duration");

  private final CaseInsensitiveFields fields;
  private final String struct;
  private final String path;

  private JsonObject(JsonNode node, String struct, String path) {
    this.struct = struct;
    this.path = path;
    this.fields = new CaseInsensitiveFields(node);
  }

  /// Reads the object of a whole body; `null` is an empty object.
  ///
  /// @param struct Go's name of the object's type, for errors about fields; may be empty
  /// @param type Go's name of the body's type, for errors about the whole body
  public static JsonObject of(JsonNode node, String struct, String type)
      throws JsonDecodeException {
    if (!node.isObject() && !node.isNull()) {
      throw mismatch(node, type);
    }
    return new JsonObject(node, struct, "");
  }

  /// Refuses unknown fields.
  ///
  /// @return this
  /// @throws JsonDecodeException if the object has another field
  public JsonObject onlyKnows(Collection<String> known) throws JsonDecodeException {
    for (String name : fields.names()) {
      if (!known.contains(name)
          && known.stream().noneMatch(it -> Ascii.same(name, it))
          && !isEmptyEnterpriseField(name)) {
        throw new JsonDecodeException("json: unknown field \"" + name + "\"");
      }
    }
    return this;
  }

  private boolean isEmptyEnterpriseField(String name) {
    JsonNode node = value(name);
    return ENTERPRISE_FIELDS.stream().anyMatch(it -> Ascii.same(name, it))
        && (node == null || (node.isTextual() && node.textValue().isEmpty()));
  }

  /// The names of all fields, as the client wrote them.
  public List<String> names() {
    return List.copyOf(fields.names());
  }

  /// Whether the field is present, even with the value `null`.
  public boolean mentions(String name) {
    return fields.get(name) != null;
  }

  /// Whether the field is present with a value other than `null`.
  public boolean has(String name) {
    return value(name) != null;
  }

  private @Nullable JsonNode value(String name) {
    JsonNode node = fields.get(name);
    return node == null || node.isNull() ? null : node;
  }

  public String text(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return "";
    }
    if (!node.isTextual()) {
      throw mismatch(node, name, "a string", "string");
    }
    return JsonScalars.text(node.textValue());
  }

  public boolean flag(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return false;
    }
    if (!node.isBoolean()) {
      throw mismatch(node, name, "true or false", "bool");
    }
    return node.booleanValue();
  }

  /// A signed 64-bit number.
  ///
  /// @param type Go's name of its type, for errors
  public long integer(String name, String type) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return 0;
    }
    if (!node.isIntegralNumber() || !node.canConvertToLong()) {
      throw mismatch(node, name, "a whole number", type);
    }
    return node.longValue();
  }

  /// A signed 32-bit number.
  public int int32(String name) throws JsonDecodeException {
    long number = integer(name, "int");
    if (number != (int) number) {
      throw new JsonDecodeException(
          "json: number " + number + " does not fit into field " + qualified(name));
    }
    return (int) number;
  }

  /// Bytes encoded in base64 with padding; line breaks are ignored.
  public Bytes bytes(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return Bytes.EMPTY;
    }
    if (!node.isTextual()) {
      throw mismatch(node, name, "a string in base64", "[]uint8");
    }
    return JsonScalars.base64(node.textValue());
  }

  /// A duration in Go's notation, or a number of nanoseconds; null if absent.
  public @Nullable Duration duration(String name) throws JsonDecodeException {
    return JsonScalars.duration(scalar(name));
  }

  /// Like [#duration], but a value that is neither a string nor a number counts as absent.
  public @Nullable Duration looseDuration(String name) throws JsonDecodeException {
    return JsonScalars.duration(loose(name));
  }

  /// A floating-point number.
  public double number(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return 0;
    }
    return real(node, name);
  }

  private double real(JsonNode node, String name) throws JsonDecodeException {
    if (!node.isNumber() || !Double.isFinite(node.doubleValue())) {
      throw mismatch(node, name, "a number", "float64");
    }
    return node.doubleValue();
  }

  /// A list of numbers; empty if absent.
  public List<Double> numbers(String name) throws JsonDecodeException {
    List<Double> numbers = new ArrayList<>();
    JsonNode node = value(name);
    if (node == null) {
      return numbers;
    }
    if (!node.isArray()) {
      throw mismatch(node, name, "a list of numbers", "[]float64");
    }
    for (JsonNode element : node) {
      numbers.add(real(element, name));
    }
    return numbers;
  }

  /// An unsigned 64-bit number.
  public long unsigned(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return 0;
    }
    if (!node.isIntegralNumber()
        || node.bigIntegerValue().signum() < 0
        || node.bigIntegerValue().bitLength() > 64) {
      throw mismatch(node, name, "a whole number that is not negative", "uint64");
    }
    return node.bigIntegerValue().longValue();
  }

  /// The value of a field that may be a string or a number; null if absent.
  private @Nullable Object scalar(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    if (node.isTextual()) {
      return node.textValue();
    }
    if (node.isNumber()) {
      return node.numberValue();
    }
    throw mismatch(node, name, "a duration such as \"10s\"", "time.Duration");
  }

  /// A list of strings; null if absent.
  public @Nullable List<String> texts(String name, String type) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    if (!node.isArray()) {
      throw mismatch(node, name, "a list of strings", type);
    }
    List<String> texts = new ArrayList<>();
    for (JsonNode element : node) {
      if (!element.isTextual() && !element.isNull()) {
        throw mismatch(
            element, name, "a list of strings", type.startsWith("[]") ? type.substring(2) : type);
      }
      texts.add(element.isNull() ? "" : JsonScalars.text(element.textValue()));
    }
    return texts;
  }

  /// A map of strings; null if absent.
  public @Nullable Map<String, String> textMap(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    if (!node.isObject()) {
      throw mismatch(node, name, "an object of strings", "map[string]string");
    }
    Map<String, String> map = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      JsonNode value = entry.getValue();
      if (!value.isTextual() && !value.isNull()) {
        throw mismatch(value, name, "an object of strings", "string");
      }
      map.put(
          JsonScalars.text(entry.getKey()),
          value.isNull() ? "" : JsonScalars.text(value.textValue()));
    }
    return map;
  }

  /// A nested object as compact JSON; empty if it is absent or has no fields.
  public String document(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node != null && !node.isObject()) {
      throw mismatch(node, name, "an object", "map[string]interface {}");
    }
    return node == null || node.isEmpty() ? "" : node.toString();
  }

  /// A nested object; null if absent.
  public @Nullable JsonObject object(String name, String type) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    if (!node.isObject()) {
      throw mismatch(node, name, "an object", type);
    }
    return new JsonObject(node, simpleName(type), qualified(name));
  }

  /// A map of objects; empty if absent.
  public Map<String, JsonObject> objectMap(String name, String type) throws JsonDecodeException {
    Map<String, JsonObject> objects = new LinkedHashMap<>();
    JsonObject map = object(name, "map[string]" + type);
    if (map != null) {
      for (String key : map.fields.names()) {
        JsonObject entry = map.object(key, type);
        if (entry != null) {
          objects.put(key, entry);
        }
      }
    }
    return objects;
  }

  /// A string or number; null if the field is absent or has another type.
  public @Nullable Object loose(String name) {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    return node.isTextual() ? node.textValue() : node.isNumber() ? node.numberValue() : null;
  }

  /// A list of nested objects; empty if absent.
  public List<JsonObject> objects(String name, String type) throws JsonDecodeException {
    return objects(name, type, "[]" + type);
  }

  /// A list of nested objects; empty if absent.
  ///
  /// @param listType Go's name of the list's type, for errors
  public List<JsonObject> objects(String name, String type, String listType)
      throws JsonDecodeException {
    List<JsonObject> objects = new ArrayList<>();
    JsonNode node = value(name);
    if (node == null) {
      return objects;
    }
    if (!node.isArray()) {
      throw mismatch(node, name, "a list of objects", listType);
    }
    for (JsonNode element : node) {
      if (element.isObject()) {
        objects.add(new JsonObject(element, simpleName(type), qualified(name)));
      } else if (!element.isNull()) {
        throw mismatch(element, name, "a list of objects", type);
      }
    }
    return objects;
  }

  /// The name without its package: `KVTxnOp` for `api.KVTxnOp`. Empty for anonymous types.
  private static String simpleName(String type) {
    return type.startsWith("struct") && !type.startsWith("structs.")
        ? ""
        : type.substring(type.lastIndexOf('.') + 1);
  }

  /// The error of Go's decoder for a value of the wrong type that is not a field.
  public static JsonDecodeException mismatch(JsonNode node, String type) {
    return new JsonDecodeException(
        "json: cannot unmarshal " + kind(node) + " into Go value of type " + type);
  }

  /// Says what a field must be. The error of Go's decoder follows, for clients that search for it.
  private JsonDecodeException mismatch(JsonNode node, String name, String expected, String type) {
    boolean unfit = node.isNumber() && NUMERIC.matcher(type).matches();
    String shown = unfit ? "number " + node.asText() : kind(node);
    return new JsonDecodeException(
        qualified(name)
            + " must be "
            + expected
            + ": json: cannot unmarshal "
            + shown
            + " into Go struct field "
            + struct
            + "."
            + qualified(name)
            + " of type "
            + type);
  }

  private String qualified(String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  private static String kind(JsonNode node) {
    return switch (node.getNodeType()) {
      case BOOLEAN -> "bool";
      default -> Ascii.lower(node.getNodeType().name());
    };
  }
}
