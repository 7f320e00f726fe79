package org.consulkv.faults.consul;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;

/// Encodes calls and yamux frames. MessagePack values are JSON trees whose texts have one character
/// for each byte. A [Bytes] in a tree is MessagePack already.
public final class ConsulWire {
  // The first byte of a connection.
  public static final int CALLS = 0;
  public static final int TLS = 3;
  public static final int YAMUX = 4;
  public static final int SNAPSHOT = 5;
  public static final int ANONYMOUS_TLS = 7;
  public static final int GRPC = 8;

  // The types and flags of yamux frames.
  public static final int DATA = 0;
  public static final int WINDOW_UPDATE = 1;
  public static final int PING = 2;
  public static final int SYN = 1;
  public static final int FIN = 4;
  public static final int RST = 8;

  /// The only field of an object that stands for a byte string with this list of values inside.
  public static final String WRAPPED = "@";

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final ObjectMapper JSON = new ObjectMapper();

  private ConsulWire() {}

  /// Parses an object in JSON with single quotes.
  public static ObjectNode object(String json) {
    return (ObjectNode) JSON.readTree(json.replace('\'', '"'));
  }

  public static Bytes header(String method) {
    return encode(NODES.objectNode().put("Seq", 1).put("ServiceMethod", method));
  }

  public static Bytes call(String method, JsonNode body) {
    return header(method).concat(encode(body));
  }

  public static Bytes frame(int type, int flags, int stream, int length) {
    ByteBuffer frame = ByteBuffer.allocate(12).putShort((short) type).putShort((short) flags);
    return Bytes.owning(frame.putInt(stream).putInt(length).array());
  }

  /// Opens the stream with this position on its connection, and sends up to 256 KiB on it.
  public static Bytes stream(int position, int flags, Bytes content) {
    return frame(DATA, SYN | flags, 2 * position + 1, content.length()).concat(content);
  }

  /// Concatenates the parts from 0 to `count - 1`.
  public static Bytes joined(int count, IntFunction<Bytes> part) {
    var all = new MsgWriter();
    for (int i = 0; i < count; i++) {
      all.append(part.apply(i));
    }
    return all.toBytes();
  }

  public static Bytes latin(String text) {
    return Bytes.owning(text.getBytes(ISO_8859_1));
  }

  public static Bytes encode(JsonNode value) {
    var out = new MsgWriter();
    write(value, out);
    return out.toBytes();
  }

  private static void write(JsonNode outer, MsgWriter out) {
    JsonNode value = outer;
    // Without recursion, because mutations nest thousands of lists.
    for (; value.isArray() && value.size() == 1; value = value.get(0)) {
      out.array(1);
    }
    if (value instanceof POJONode node && node.getPojo() instanceof Bytes encoded) {
      out.append(encoded);
    } else if (value.get(WRAPPED) instanceof ArrayNode inner) {
      out.raw(joined(inner.size(), i -> encode(inner.get(i))));
    } else if (value.isObject()) {
      out.map(value.size());
      value.properties().forEach(field -> write(field.getValue(), out.raw(latin(field.getKey()))));
    } else if (value.isArray()) {
      out.array(value.size());
      value.forEach(element -> write(element, out));
    } else if (value.isString()) {
      out.raw(latin(value.stringValue()));
    } else if (value.isIntegralNumber()) {
      out.integer(value.numberValue().longValue());
    } else if (value.isNumber()) {
      out.real(value.numberValue().doubleValue());
    } else if (value.isBoolean()) {
      out.bool(value.booleanValue());
    } else {
      out.nil();
    }
  }

  /// Decodes all values of a byte string.
  public static ArrayNode decode(Bytes encoded) {
    var in = new MsgReader(encoded, 64);
    ArrayNode values = NODES.arrayNode();
    try {
      while (in.remaining() > 0) {
        values.add(tree(in.value()));
      }
    } catch (MalformedException e) {
      throw new AssertionError("malformed MessagePack: " + encoded.toUtf8(), e);
    }
    return values;
  }

  private static JsonNode tree(@Nullable Object value) {
    return switch (value) {
      case MsgMap map -> {
        ObjectNode object = NODES.objectNode();
        map.entries().forEach((name, each) -> object.set(name, tree(each)));
        yield object;
      }
      case List<?> list -> NODES.arrayNode().addAll(list.stream().map(ConsulWire::tree).toList());
      case Bytes text -> NODES.stringNode(new String(text.shared(), ISO_8859_1));
      case Long number -> NODES.numberNode(number);
      case Double number -> NODES.numberNode(number);
      case Boolean flag -> NODES.booleanNode(flag);
      case null, default -> NODES.nullNode();
    };
  }
}
