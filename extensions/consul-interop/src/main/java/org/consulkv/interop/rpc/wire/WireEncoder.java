package org.consulkv.interop.rpc.wire;

import static org.consulkv.interop.rpc.wire.Shape.Scalar.ANY;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.BOOL;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.BYTES;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.F32;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.F64;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.STR;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.TIME;
import static org.consulkv.interop.rpc.wire.Shape.Scalar.UINT;

import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.text.GoDuration;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;

/// Converts JSON to the MessagePack of a reply, without building a tree of it. A reply has exactly
/// the fields of its shape: those that the JSON lacks get their zero values. A `null` stays nil,
/// and an empty list stays empty. [ReplyLosses] decides about the fields that the shape lacks.
///
/// A tree may contain [JsonBody] objects, which stand for their content. The fields of one with the
/// name [#INLINE] belong to the enclosing object. A [Bytes] in a tree is MessagePack already.
///
/// Threading: confined to one thread.
public final class WireEncoder {
  public static final String INLINE = "";

  static final int TIME_BYTES = 15;
  static final Instant ZERO_TIME = Instant.parse("0001-01-01T00:00:00Z");

  private static final short UTC = -1;

  /// A reply can be much longer than its JSON: it has all fields, and may repeat parts.
  private static final long MAX_BYTES = Math.min(HeapShare.OUTPUT.bytes(), 64L << 20);

  private final MsgWriter out = new MsgWriter();

  private WireEncoder() {}

  /// Refuses a reply that does not fit into memory.
  public static final class TooLongException extends ApiException {
    private TooLongException() {
      super(
          ErrorKind.TOO_LARGE,
          "the response is too large for a Consul agent now; request less data, or query a server");
    }
  }

  public static TooLongException tooLong() {
    return new TooLongException();
  }

  /// @throws RpcException if the value does not have the shape
  public static Bytes encode(Shape shape, JsonNode value) {
    return encode(shape, value.traverse(ObjectReadContext.empty()));
  }

  static Bytes encode(Shape shape, JsonParser json) {
    try (json) {
      var encoder = new WireEncoder();
      JsonToken _ = json.nextToken();
      encoder.value(shape, json);
      return encoder.out.toBytes();
    } catch (JacksonException | IllegalArgumentException | DateTimeException e) {
      throw misfit(e);
    }
  }

  static SequencedMap<String, Bytes> parts(Shape each, JsonParser json) {
    try (json) {
      JsonToken first = json.nextToken();
      require(first != null && first.isStructStart());
      SequencedMap<String, Bytes> parts = new LinkedHashMap<>();
      while (!json.nextValue().isStructEnd()) {
        String name =
            first == JsonToken.START_OBJECT ? json.currentName() : Integer.toString(parts.size());
        var encoder = new WireEncoder();
        encoder.value(each, json);
        parts.put(name, encoder.out.toBytes());
      }
      return parts;
    } catch (JacksonException | IllegalArgumentException | DateTimeException e) {
      throw misfit(e);
    }
  }

  private static RpcException misfit(Exception cause) {
    return new RpcException(Reason.REFUSED, "the answer does not fit the method", cause);
  }

  private void value(Shape shape, JsonParser json) {
    if (out.length() > MAX_BYTES) {
      throw tooLong();
    }
    JsonToken token = json.currentToken();
    if (token == null || token == JsonToken.VALUE_NULL || token == JsonToken.NOT_AVAILABLE) {
      zero(shape);
    } else if (json.getEmbeddedObject() instanceof JsonBody body) {
      out.append(body.encoded(shape));
    } else if (json.getEmbeddedObject() instanceof Bytes encoded) {
      out.append(encoded);
    } else {
      switch (shape) {
        case Shape.Nilable(Shape inner) -> value(inner, json);
        case Shape.Struct struct when struct.equals(ReplyLosses.PERMISSION) -> {
          try (JsonParser safe = ReplyLosses.permission(json).traverse(ObjectReadContext.empty())) {
            JsonToken _ = safe.nextToken();
            struct(struct, safe);
          }
        }
        case Shape.Struct struct -> struct(struct, json);
        case Shape.MapOf(Shape element) -> map(element, json);
        case Shape.ListOf(Shape element) -> list(element, json);
        case Shape.Scalar scalar -> scalar(scalar, json);
      }
    }
  }

  private void struct(Shape.Struct struct, JsonParser json) {
    out.map(struct.fields().size());
    Set<String> written = new HashSet<>();
    fields(struct, json, written);
    struct
        .fields()
        .forEach((name, shape) -> {
          if (!written.contains(name)) {
            out.text(name);
            zero(shape);
          }
        });
  }

  private void fields(Shape.Struct struct, JsonParser json, Set<String> written) {
    require(json.currentToken() == JsonToken.START_OBJECT);
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken _ = json.nextToken();
      Shape shape = struct.fields().get(name);
      if (name.equals(INLINE) && json.getEmbeddedObject() instanceof JsonBody body) {
        try (JsonParser inner = body.parser()) {
          JsonToken _ = inner.nextToken();
          fields(struct, inner, written);
        }
      } else if (shape != null && written.add(name)) {
        out.text(name);
        value(shape, json);
      } else if (shape == null) {
        ReplyLosses.drop(name, json);
      } else {
        json.skipChildren();
      }
    }
  }

  private void map(Shape element, JsonParser json) {
    require(json.currentToken() == JsonToken.START_OBJECT);
    int start = out.length();
    int count = 0;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken _ = json.nextToken();
      out.text(name);
      value(element, json);
      count++;
    }
    out.insert(start, new MsgWriter().map(count).toBytes());
  }

  private void list(Shape element, JsonParser json) {
    require(json.currentToken() == JsonToken.START_ARRAY);
    int start = out.length();
    int count = 0;
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (element instanceof Shape.Struct struct && !struct.values().isEmpty()) {
        JsonNode tree = ReplyLosses.tree(json);
        if (ReplyLosses.omits(struct, tree)) {
          continue;
        }
        out.append(encode(struct, tree));
      } else {
        value(element, json);
      }
      count++;
    }
    out.insert(start, new MsgWriter().array(count).toBytes());
  }

  private void scalar(Shape.Scalar shape, JsonParser json) {
    JsonToken token = json.currentToken();
    require(shape == ANY || token.isScalarValue());
    switch (shape) {
      case STR -> out.text(json.getString());
      case BYTES -> out.raw(Bytes.owning(json.getBinaryValue()));
      case BOOL -> out.bool(json.getBooleanValue());
      case INT -> out.integer(json.getLongValue());
      case UINT -> out.unsigned(json.getNumberValue().longValue());
      case F32 -> single(json.getFloatValue());
      case F64 -> out.real(json.getDoubleValue());
      case DUR -> out.integer(token.isNumeric() ? json.getLongValue() : nanos(json.getString()));
      case TIME -> time(Instant.parse(json.getString()));
      case ANY -> {
        switch (token) {
          case START_OBJECT -> map(ANY, json);
          case START_ARRAY -> list(ANY, json);
          default -> scalar(token.isNumeric() ? F64 : token.isBoolean() ? BOOL : STR, json);
        }
      }
    }
  }

  private static long nanos(String text) {
    return text.isEmpty() ? 0 : GoDuration.parse(text).toNanos();
  }

  private void zero(Shape shape) {
    switch (shape) {
      case Shape.Struct struct -> {
        out.map(struct.fields().size());
        struct
            .fields()
            .forEach((name, field) -> {
              out.text(name);
              zero(field);
            });
      }
      case Shape.Scalar scalar -> {
        switch (scalar) {
          case STR -> out.text("");
          case BOOL -> out.bool(false);
          case INT, UINT, DUR -> out.integer(0);
          case F32 -> single(0);
          case F64 -> out.real(0);
          case TIME -> time(ZERO_TIME);
          case BYTES, ANY -> out.nil();
        }
      }
      case Shape.ListOf _, Shape.MapOf _, Shape.Nilable _ -> out.nil();
    }
  }

  private void single(float value) {
    out.type(0xca).number(Float.floatToIntBits(value), Float.BYTES);
  }

  private void time(Instant time) {
    out.raw(
        Bytes.owning(
            ByteBuffer.allocate(TIME_BYTES)
                .put((byte) 1)
                .putLong(time.getEpochSecond() - ZERO_TIME.getEpochSecond())
                .putInt(time.getNano())
                .putShort(UTC)
                .array()));
  }

  private static void require(boolean fits) {
    if (!fits) {
      throw new IllegalArgumentException("a value has another type than its shape");
    }
  }
}
