package org.consulkv.server.format.json;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Choices;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BinaryNode;
import tools.jackson.databind.node.JsonNodeType;

/// A JSON object in a request body, read as Go does: field names are not case-sensitive, a missing
/// or null field has the zero value of its type, and errors say what a field must be.
public final class JsonObject implements FieldSource {
  /// Fields of Consul Enterprise, which clients send with empty values.
  private static final List<String> ENTERPRISE_FIELDS =
      List.of(
          "Namespace",
          "Partition",
          "DestinationNamespace",
          "DestinationPartition",
          "DestinationPeer");

  /// An object without fields. It has no node, because the first one initializes `BigDecimal`,
  /// which delays a start (ADR 0261).
  public static final JsonObject EMPTY = new JsonObject(Set.of(), "");

  private final CaseInsensitiveFields fields;
  private final String path;

  private JsonObject(Set<Map.Entry<String, JsonNode>> fields, String path) {
    this.path = path;
    this.fields = new CaseInsensitiveFields(fields);
  }

  /// Reads the object of a whole body; `null` is an empty object.
  public static JsonObject of(JsonNode node) throws JsonDecodeException {
    if (!node.isObject() && !node.isNull()) {
      throw mismatch(node, "a JSON object");
    }
    return new JsonObject(node.properties(), "");
  }

  /// Refuses unknown fields.
  ///
  /// @return this
  /// @throws JsonDecodeException if the object has another field
  @Override
  public JsonObject onlyKnows(Collection<String> known) throws JsonDecodeException {
    for (String name : fields.names()) {
      if (!known.contains(name)
          && known.stream().noneMatch(it -> Ascii.same(name, it))
          && !isEmptyEnterpriseField(name)) {
        throw new JsonDecodeException(
            "json: unknown field \"" + name + "\"; " + Choices.hint(name, withoutAliases(known)));
      }
    }
    return this;
  }

  /// Leaves out second spellings in lower case, such as `tagged_addresses`.
  private static List<String> withoutAliases(Collection<String> known) {
    return known.stream().filter(name -> Character.isUpperCase(name.charAt(0))).sorted().toList();
  }

  private boolean isEmptyEnterpriseField(String name) {
    JsonNode node = value(name);
    return ENTERPRISE_FIELDS.stream().anyMatch(it -> Ascii.same(name, it))
        && (node == null || (node.isString() && node.stringValue().isEmpty()));
  }

  /// The names of all fields, as the client wrote them.
  @Override
  public List<String> names() {
    return List.copyOf(fields.names());
  }

  /// Whether the field is present, even with the value `null`.
  @Override
  public boolean mentions(String name) {
    return fields.get(name) != null;
  }

  /// Whether the field is present with a value other than `null`.
  @Override
  public boolean has(String name) {
    return value(name) != null;
  }

  private @Nullable JsonNode value(String name) {
    JsonNode node = fields.get(name);
    return node == null || node.isNull() ? null : node;
  }

  /// Returns the value of a field that must have this type; null if absent.
  private @Nullable JsonNode value(String name, JsonNodeType type, String expected)
      throws JsonDecodeException {
    JsonNode node = value(name);
    if (node != null && node.getNodeType() != type) {
      throw mismatch(node, name, expected);
    }
    return node;
  }

  @Override
  public String text(String name) throws JsonDecodeException {
    JsonNode node = value(name, JsonNodeType.STRING, "a string");
    return node == null ? "" : JsonScalars.text(node.stringValue());
  }

  @Override
  public boolean flag(String name) throws JsonDecodeException {
    JsonNode node = value(name, JsonNodeType.BOOLEAN, "true or false");
    return node != null && node.booleanValue();
  }

  /// A signed 64-bit number.
  @Override
  public long integer(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return 0;
    }
    if (!node.isIntegralNumber() || !node.canConvertToLong()) {
      throw mismatch(node, name, "a whole number");
    }
    return node.longValue();
  }

  /// A signed 32-bit number.
  @Override
  public int int32(String name) throws JsonDecodeException {
    long number = integer(name);
    if (number != (int) number) {
      throw new JsonDecodeException(
          "json: number "
              + number
              + " does not fit into field "
              + qualified(name)
              + ", which has 32 bits");
    }
    return (int) number;
  }

  @Override
  public List<Integer> int32s(String name) throws JsonDecodeException {
    List<Integer> numbers = new ArrayList<>();
    JsonNode node = value(name, JsonNodeType.ARRAY, "a list of whole numbers");
    if (node == null) {
      return numbers;
    }
    for (JsonNode element : node) {
      if (!element.isIntegralNumber() || !element.canConvertToInt()) {
        throw mismatch(element, name, "a list of whole numbers");
      }
      numbers.add(element.intValue());
    }
    return numbers;
  }

  /// Bytes encoded in base64 with padding; line breaks are ignored.
  @Override
  public Bytes bytes(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return Bytes.EMPTY;
    }
    if (node instanceof BinaryNode binary) {
      return Bytes.owning(binary.binaryValue());
    }
    if (!node.isString()) {
      throw mismatch(node, name, "a string in base64");
    }
    return JsonScalars.base64(node.stringValue());
  }

  /// A duration in Go's notation, or a number of nanoseconds; null if absent.
  @Override
  public @Nullable Duration duration(String name) throws JsonDecodeException {
    return JsonScalars.duration(scalar(name));
  }

  /// Like [#duration], but a value that is neither a string nor a number counts as absent.
  @Override
  public @Nullable Duration looseDuration(String name) throws JsonDecodeException {
    return JsonScalars.duration(loose(name));
  }

  /// A floating-point number.
  @Override
  public double number(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return 0;
    }
    return real(node, name);
  }

  private double real(JsonNode node, String name) throws JsonDecodeException {
    if (!Double.isFinite(node.doubleValue(Double.NaN))) {
      throw mismatch(node, name, "a number");
    }
    return node.doubleValue();
  }

  /// A list of numbers; empty if absent.
  @Override
  public List<Double> numbers(String name) throws JsonDecodeException {
    List<Double> numbers = new ArrayList<>();
    JsonNode node = value(name, JsonNodeType.ARRAY, "a list of numbers");
    if (node == null) {
      return numbers;
    }
    for (JsonNode element : node) {
      numbers.add(real(element, name));
    }
    return numbers;
  }

  /// An unsigned 64-bit number.
  @Override
  public long unsigned(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return 0;
    }
    if (!node.isIntegralNumber()
        || node.bigIntegerValue().signum() < 0
        || node.bigIntegerValue().bitLength() > 64) {
      throw mismatch(node, name, "a whole number that is not negative");
    }
    return node.bigIntegerValue().longValue();
  }

  /// The value of a field that may be a string or a number; null if absent.
  private @Nullable Object scalar(String name) throws JsonDecodeException {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    if (node.isString()) {
      return node.stringValue();
    }
    if (node.isNumber()) {
      return node.numberValue();
    }
    throw mismatch(node, name, "a duration such as \"10s\"");
  }

  /// A list of strings; null if absent.
  @Override
  public @Nullable List<String> texts(String name) throws JsonDecodeException {
    JsonNode node = value(name, JsonNodeType.ARRAY, "a list of strings");
    if (node == null) {
      return null;
    }
    List<String> texts = new ArrayList<>();
    for (JsonNode element : node) {
      if (!element.isString() && !element.isNull()) {
        throw mismatch(element, name, "a list of strings");
      }
      texts.add(element.isNull() ? "" : JsonScalars.text(element.stringValue()));
    }
    return texts;
  }

  /// A map of strings; null if absent.
  @Override
  public @Nullable Map<String, String> textMap(String name) throws JsonDecodeException {
    JsonNode node = value(name, JsonNodeType.OBJECT, "an object of strings");
    if (node == null) {
      return null;
    }
    Map<String, String> map = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      JsonNode value = entry.getValue();
      if (!value.isString() && !value.isNull()) {
        throw mismatch(value, name, "an object of strings");
      }
      map.put(
          JsonScalars.text(entry.getKey()),
          value.isNull() ? "" : JsonScalars.text(value.stringValue()));
    }
    return map;
  }

  /// A nested object as compact JSON; empty if it is absent or has no fields.
  @Override
  public String document(String name) throws JsonDecodeException {
    JsonNode node = value(name, JsonNodeType.OBJECT, "an object");
    return node == null || node.isEmpty() ? "" : node.toString();
  }

  /// A nested object; null if absent.
  @Override
  public @Nullable JsonObject object(String name) throws JsonDecodeException {
    JsonNode node = value(name, JsonNodeType.OBJECT, "an object");
    return node == null ? null : new JsonObject(node.properties(), qualified(name));
  }

  /// A map of objects; empty if absent.
  @Override
  public Map<String, JsonObject> objectMap(String name) throws JsonDecodeException {
    Map<String, JsonObject> objects = new LinkedHashMap<>();
    JsonObject map = object(name);
    if (map != null) {
      for (String key : map.fields.names()) {
        JsonObject entry = map.object(key);
        if (entry != null) {
          objects.put(key, entry);
        }
      }
    }
    return objects;
  }

  /// A string or number; null if the field is absent or has another type.
  @Override
  public @Nullable Object loose(String name) {
    JsonNode node = value(name);
    if (node == null) {
      return null;
    }
    return node.isString() ? node.stringValue() : node.isNumber() ? node.numberValue() : null;
  }

  /// A list of nested objects; empty if absent.
  @Override
  public List<JsonObject> objects(String name) throws JsonDecodeException {
    List<JsonObject> objects = new ArrayList<>();
    JsonNode node = value(name, JsonNodeType.ARRAY, "a list of objects");
    if (node == null) {
      return objects;
    }
    for (JsonNode element : node) {
      if (element.isObject()) {
        objects.add(new JsonObject(element.properties(), qualified(name)));
      } else if (!element.isNull()) {
        throw mismatch(element, name, "a list of objects");
      }
    }
    return objects;
  }

  /// The error for a value of the wrong type that is not a field.
  public static JsonDecodeException mismatch(JsonNode node, String expected) {
    return wrongType(node, "expected " + expected);
  }

  private JsonDecodeException mismatch(JsonNode node, String name, String expected) {
    return wrongType(node, qualified(name) + " must be " + expected);
  }

  /// Starts with the phrase that clients search for.
  private static JsonDecodeException wrongType(JsonNode node, String explanation) {
    return new JsonDecodeException("json: cannot unmarshal " + kind(node) + ": " + explanation);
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

  @Override
  public boolean isRequest() {
    return true;
  }
}
