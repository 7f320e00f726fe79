package org.consulkv.interop.rpc.wire;

import static org.consulkv.interop.rpc.wire.Shape.Scalar.ANY;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.BOOL;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.BYTES;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.F32;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.F64;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.STR;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.TIME;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.UINT;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BinaryNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Converts the MessagePack of a request to the tree that the mappings of the server read. Times
/// become RFC 3339.
///
/// Agents send every field. One with its zero value is left out, but an empty list or map is not. A
/// field that the shape lacks is kept unless it is empty, so that a mapping refuses what it does
/// not support in the request of a later release.
public final class WireDecoder {
  /// Deep enough for the free-form settings of a proxy.
  private static final int MAX_DEPTH = 32;

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /// The memory of a value in a tree, and what a list or map needs in addition.
  private static final int VALUE_BYTES = 48;

  private static final int CONTAINER_BYTES = 96;

  private WireDecoder() {}

  /// Reads all MessagePack values of a byte string, of which there must be `count`.
  ///
  /// @throws RpcException if they are malformed, or [CallAllowance#current] has no room for them
  public static List<@Nullable Object> values(Bytes encoded, int count) {
    var in = new MsgReader(encoded, MAX_DEPTH);
    List<@Nullable Object> values = new ArrayList<>();
    try {
      CallAllowance.current().reserve(memoryBytes(encoded, count));
      while (values.size() < count) {
        values.add(in.value());
      }
    } catch (MalformedException e) {
      throw new RpcException(Reason.REFUSED, "malformed request: " + e.getMessage(), e);
    }
    if (in.remaining() > 0) {
      throw new RpcException(Reason.REFUSED, "malformed request: bytes follow its last value");
    }
    return values;
  }

  private static long memoryBytes(Bytes encoded, int count) throws MalformedException {
    var scanner = new MsgScanner();
    scanner.expect(count);
    boolean _ = scanner.scan(encoded.shared(), encoded.length());
    return encoded.length()
        + VALUE_BYTES * scanner.values()
        + CONTAINER_BYTES * scanner.containers();
  }

  /// @throws RpcException if the value is malformed or does not have the shape
  public static JsonNode decode(Shape shape, Bytes encoded) {
    return convert(shape, "the body", values(encoded, 1).getFirst());
  }

  /// Decodes only the scalar fields of a request, without `Value`. It builds no more values than
  /// the shape has. The map of a request in a byte string is its second value.
  ///
  /// @throws RpcException if the request is malformed
  public static JsonNode head(Shape shape, Bytes encoded) {
    try {
      var in = new MsgReader(encoded, 0);
      Object head = scalars(shape, in);
      if (head instanceof Bytes wrapped) {
        in = new MsgReader(wrapped, 0);
        in.skip();
        head = scalars(shape, in);
      }
      return convert(shape, "the body", head);
    } catch (MalformedException e) {
      throw new RpcException(Reason.REFUSED, "malformed request: " + e.getMessage(), e);
    }
  }

  /// Whether a request is a map with this key, whatever its value is.
  ///
  /// @throws RpcException if the request is malformed
  public static boolean hasKey(Bytes encoded, String name) {
    try {
      var in = new MsgReader(encoded, 0);
      for (long left = in.mapSize(); left > 0; left--) {
        if (in.value() instanceof Bytes key && key.toUtf8().equals(name)) {
          return true;
        }
        in.skip();
      }
      return false;
    } catch (MalformedException e) {
      throw new RpcException(Reason.REFUSED, "malformed request: " + e.getMessage(), e);
    }
  }

  private static @Nullable Object scalars(Shape shape, MsgReader in) throws MalformedException {
    if (shape instanceof Shape.Nilable(Shape inner)) {
      return scalars(inner, in);
    }
    long size = shape instanceof Shape.Struct ? in.mapSize() : -1;
    if (size < 0) {
      return in.value();
    }
    Map<String, @Nullable Object> entries = new HashMap<>();
    for (long i = 0; i < size; i++) {
      String name = in.value() instanceof Bytes key ? key.toUtf8() : "";
      Shape field = ((Shape.Struct) shape).fields().get(name);
      if (field == null || name.equals("Value") || isUnbounded(field)) {
        in.skip();
      } else {
        entries.put(name, scalars(field, in));
      }
    }
    return new MsgMap(entries);
  }

  private static boolean isUnbounded(Shape shape) {
    return switch (shape) {
      case Shape.Nilable(Shape inner) -> isUnbounded(inner);
      case Shape.ListOf _, Shape.MapOf _ -> true;
      case Shape.Scalar scalar -> scalar == ANY;
      case Shape.Struct _ -> false;
    };
  }

  /// Applies the limits of a JSON body to a decoded value. Its length is a lower bound.
  ///
  /// @throws ApiException if it exceeds one
  public static void requireSize(JsonNode body, long maxBytes, int maxValues) {
    long[] size = new long[2];
    measure(body, size);
    if (size[0] > maxBytes || size[1] > maxValues) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "Request body too large, max size: " + maxBytes + " bytes and " + maxValues + " values");
    }
  }

  /// @param size the bytes and the values so far
  private static void measure(JsonNode value, long[] size) {
    size[0] +=
        value instanceof BinaryNode binary
            ? binary.binaryValue().length * 4L / 3
            : value.isString() ? value.stringValue().length() : 1;
    size[1]++;
    value.propertyNames().forEach(name -> size[0] += name.length());
    value.forEach(each -> measure(each, size));
  }

  /// Converts a value of [MsgReader].
  ///
  /// @param name of the field, for errors
  /// @throws RpcException if the value does not have the shape
  public static JsonNode convert(Shape shape, String name, @Nullable Object value) {
    if (value == null) {
      return NODES.nullNode();
    }
    return switch (shape) {
      case Shape.Nilable(Shape inner) -> convert(inner, name, value);
      case Shape.Struct struct when value instanceof MsgMap map -> struct(struct, map);
      case Shape.MapOf(Shape element) when value instanceof MsgMap map -> {
        ObjectNode object = NODES.objectNode();
        map.entries().forEach((key, each) -> object.set(key, convert(element, name, each)));
        yield object;
      }
      case Shape.ListOf(Shape element) when value instanceof List<?> list -> {
        ArrayNode array = NODES.arrayNode(list.size());
        list.forEach(each -> array.add(convert(element, name, each)));
        yield array;
      }
      case Shape.Scalar scalar -> scalar(scalar, name, value);
      default -> throw wrongType(name);
    };
  }

  private static ObjectNode struct(Shape.Struct struct, MsgMap map) {
    ObjectNode object = NODES.objectNode();
    map.entries()
        .forEach((name, value) -> {
          Shape shape = struct.fields().get(name);
          if (shape == null ? !isEmpty(value) : !struct.hidden().contains(name)) {
            JsonNode node = convert(shape == null ? ANY : shape, name, value);
            if (!isZero(shape, node)) {
              object.set(name, node);
            }
          }
        });
    return object;
  }

  private static boolean isZero(@Nullable Shape shape, JsonNode node) {
    return switch (shape) {
      case Shape.Struct _ -> node.isEmpty();
      case Shape.Scalar scalar when scalar == BYTES -> node.isNull();
      case Shape.Scalar _ ->
          node.isNull()
              || (node.isString() && node.stringValue().isEmpty())
              || (node.isBoolean() && !node.booleanValue())
              || (node.isNumber() && node.doubleValue() == 0);
      case null, default -> node.isNull();
    };
  }

  /// The 64 bits of a signed or unsigned number; 0 for other values. [JsonNode#asLong] refuses an
  /// unsigned number from 2^63.
  public static long bits(JsonNode node) {
    return node.isNumber() ? node.numberValue().longValue() : 0;
  }

  /// Whether a value of [MsgReader] is the zero value of its type.
  public static boolean isEmpty(@Nullable Object value) {
    return switch (value) {
      case Bytes bytes -> bytes.isEmpty();
      case Boolean flag -> !flag;
      case Number number -> number.doubleValue() == 0;
      case List<?> list -> list.isEmpty();
      case MsgMap map -> map.entries().values().stream().allMatch(WireDecoder::isEmpty);
      case null, default -> true;
    };
  }

  private static JsonNode scalar(Shape.Scalar shape, String name, Object value) {
    return switch (value) {
      case MsgMap _ when shape == ANY -> convert(new Shape.MapOf(ANY), name, value);
      case List<?> _ when shape == ANY -> convert(new Shape.ListOf(ANY), name, value);
      case Bytes text when shape == STR || shape == ANY -> NODES.stringNode(text.toUtf8());
      case Bytes bytes when shape == BYTES -> NODES.binaryNode(bytes.shared());
      case Bytes time when shape == TIME -> time(name, time);
      case Boolean flag when shape == BOOL || shape == ANY -> NODES.booleanNode(flag);
      case Long number when shape == UINT && number < 0 ->
          NODES.numberNode(new BigInteger(Long.toUnsignedString(number)));
      case Long number when !EnumSet.of(STR, BYTES, BOOL, TIME).contains(shape) ->
          NODES.numberNode(number);
      case Double number when !Double.isFinite(number) ->
          throw new RpcException(Reason.REFUSED, "malformed request: " + name + " is not finite");
      case Double number when shape == ANY && number == number.longValue() ->
          NODES.numberNode(number.longValue());
      case Double number when shape == F64 || shape == ANY -> NODES.numberNode(number);
      // 33.3 must not become 33.29999923706055.
      case Double number when shape == F32 && Float.isFinite(number.floatValue()) ->
          NODES.numberNode(Double.parseDouble(Float.toString(number.floatValue())));
      default -> throw wrongType(name);
    };
  }

  private static JsonNode time(String name, Bytes encoded) {
    if (encoded.length() != WireEncoder.TIME_BYTES) {
      throw wrongType(name);
    }
    ByteBuffer time = ByteBuffer.wrap(encoded.shared());
    try {
      Instant instant =
          WireEncoder.ZERO_TIME.plusSeconds(time.getLong(1)).plusNanos(time.getInt(9));
      return instant.equals(WireEncoder.ZERO_TIME)
          ? NODES.nullNode()
          : NODES.stringNode(instant.toString());
    } catch (DateTimeException | ArithmeticException _) {
      throw wrongType(name);
    }
  }

  private static RpcException wrongType(String name) {
    return new RpcException(Reason.REFUSED, "malformed request: " + name + " has the wrong type");
  }
}
