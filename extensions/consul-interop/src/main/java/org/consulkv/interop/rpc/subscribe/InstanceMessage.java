package org.consulkv.interop.rpc.subscribe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoDuration;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.state.codec.MessageWriter;
import tools.jackson.databind.JsonNode;

/// Converts an instance from the JSON of `/v1/health/service` to Consul's protobuf message. As in
/// Consul, empty scalars are left out, and empty messages are not.
final class InstanceMessage {
  /// Writes a JSON value, which may be missing, as a field.
  private interface Type {
    void write(MessageWriter out, int number, JsonNode value);
  }

  /// @param name empty for the enclosing JSON object
  private record Field(int number, String name, Type type) {}

  private record Message(List<Field> fields) implements Type {
    static final Message EMPTY = new Message(List.of());

    Message with(int number, String name, Type type) {
      var more = new ArrayList<>(fields);
      more.add(new Field(number, name, type));
      return new Message(List.copyOf(more));
    }

    Message with(int number, String name) {
      return with(number, name, InstanceMessage::scalar);
    }

    @Override
    public void write(MessageWriter out, int number, JsonNode value) {
      int start = out.begin(number);
      writeFields(out, value);
      out.end(start);
    }

    void writeFields(MessageWriter out, JsonNode object) {
      for (Field field : fields) {
        field.type.write(
            out, field.number, field.name.isEmpty() ? object : object.path(field.name));
      }
    }
  }

  private static final Type TEXT = (out, number, value) -> out.text(number, value.asString(""));
  private static final Type STRUCT = Message.EMPTY.with(1, "", map(InstanceMessage::anyValue));
  private static final Type LIST = Message.EMPTY.with(1, "", list(InstanceMessage::anyValue));
  private static final Type INDEXES = Message.EMPTY.with(1, "CreateIndex").with(2, "ModifyIndex");
  private static final Type GATEWAY = Message.EMPTY.with(1, "Mode");

  private static final Type CONFIG = unlessNil(STRUCT);
  private static final Type LOCALITY = unlessNil(Message.EMPTY.with(1, "Region").with(2, "Zone"));

  private static final Type NODE =
      Message.EMPTY
          .with(1, "ID")
          .with(2, "Node")
          .with(3, "Address")
          .with(4, "Datacenter")
          .with(5, "TaggedAddresses", map(TEXT))
          .with(6, "Meta", map(TEXT))
          .with(7, "", INDEXES)
          .with(10, "Locality", LOCALITY);

  private static final Type UPSTREAM =
      Message.EMPTY
          .with(1, "DestinationType")
          .with(3, "DestinationName")
          .with(4, "Datacenter")
          .with(5, "LocalBindAddress")
          .with(6, "LocalBindPort")
          .with(7, "Config", CONFIG)
          .with(8, "MeshGateway", GATEWAY)
          .with(10, "LocalBindSocketPath")
          .with(11, "LocalBindSocketMode");

  private static final Type EXPOSED_PATH =
      Message.EMPTY
          .with(1, "ListenerPort")
          .with(2, "Path")
          .with(3, "LocalPathPort")
          .with(4, "Protocol")
          .with(5, "ParsedFromCheck");

  private static final Type PROXY =
      Message.EMPTY
          .with(1, "DestinationServiceName")
          .with(2, "DestinationServiceID")
          .with(3, "LocalServiceAddress")
          .with(4, "LocalServicePort")
          .with(5, "Config", CONFIG)
          .with(6, "Upstreams", list(UPSTREAM))
          .with(7, "MeshGateway", GATEWAY)
          .with(8, "Expose", Message.EMPTY.with(1, "Checks").with(2, "Paths", list(EXPOSED_PATH)))
          .with(9, "Mode")
          .with(
              10,
              "TransparentProxy",
              Message.EMPTY.with(1, "OutboundListenerPort").with(2, "DialedDirectly"))
          .with(11, "LocalServiceSocketPath");

  private static final Type SERVICE =
      Message.EMPTY
          .with(1, "Kind")
          .with(2, "ID")
          .with(3, "Service")
          .with(4, "Tags", list(TEXT))
          .with(5, "Address")
          .with(6, "Meta", map(TEXT))
          .with(7, "Port")
          .with(8, "Weights", Message.EMPTY.with(1, "Passing").with(2, "Warning"))
          .with(9, "EnableTagOverride")
          .with(11, "Proxy", PROXY)
          .with(12, "Connect", Message.EMPTY.with(1, "Native"))
          .with(14, "", INDEXES)
          .with(15, "TaggedAddresses", map(Message.EMPTY.with(1, "Address").with(2, "Port")))
          .with(16, "", Message.EMPTY)
          .with(17, "SocketPath")
          .with(19, "Locality", LOCALITY);

  private static final Type DEFINITION =
      Message.EMPTY
          .with(1, "HTTP")
          .with(2, "TLSSkipVerify")
          .with(3, "Header", map(Message.EMPTY.with(1, "", list(TEXT))))
          .with(4, "Method")
          .with(5, "TCP")
          .with(6, "Interval", InstanceMessage::duration)
          .with(7, "Timeout", InstanceMessage::duration)
          .with(8, "DeregisterCriticalServiceAfter", InstanceMessage::duration)
          .with(9, "OutputMaxSize")
          .with(10, "ScriptArgs", list(TEXT))
          .with(11, "DockerContainerID")
          .with(12, "Shell")
          .with(13, "GRPC")
          .with(14, "GRPCUseTLS")
          .with(15, "AliasNode")
          .with(16, "AliasService")
          .with(17, "TTL", InstanceMessage::duration)
          .with(18, "Body")
          .with(19, "TLSServerName")
          .with(20, "H2PING")
          .with(21, "H2PingUseTLS")
          .with(22, "DisableRedirects")
          .with(23, "UDP")
          .with(24, "OSService")
          .with(25, "TCPUseTLS")
          .with(26, "SessionName");

  private static final Type CHECK =
      Message.EMPTY
          .with(1, "Node")
          .with(2, "CheckID")
          .with(3, "Name")
          .with(4, "Status")
          .with(5, "Notes")
          .with(6, "Output")
          .with(7, "ServiceID")
          .with(8, "ServiceName")
          .with(9, "ServiceTags", list(TEXT))
          .with(10, "Definition", DEFINITION)
          .with(11, "", INDEXES)
          .with(12, "Type")
          .with(13, "", Message.EMPTY)
          .with(14, "ExposedPort")
          .with(15, "Interval")
          .with(16, "Timeout");

  private static final Message WHOLE =
      Message.EMPTY
          .with(1, "Node", NODE)
          .with(2, "Service", SERVICE)
          .with(3, "Checks", list(CHECK));

  private static final Message REMOVED =
      Message.EMPTY
          .with(1, "Node", Message.EMPTY.with(2, "Node").with(7, "none", Message.EMPTY))
          .with(2, "Service", SERVICE);

  private InstanceMessage() {}

  /// The instance with its node and its checks.
  static Bytes whole(JsonNode instance) {
    return encode(WHOLE, instance);
  }

  /// The instance as its removal names it.
  static Bytes removed(JsonNode instance) {
    return encode(REMOVED, instance);
  }

  private static Bytes encode(Message message, JsonNode instance) {
    var out = new MessageWriter();
    message.writeFields(out, instance);
    return Bytes.owning(out.toByteArray());
  }

  private static void scalar(MessageWriter out, int number, JsonNode value) {
    if (value.isString()) {
      if (!value.asString("").isEmpty()) {
        out.text(number, value.asString(""));
      }
    } else if (value.booleanValue(false)) {
      out.flag(number, true);
    } else if (WireDecoder.bits(value) != 0) {
      out.number(number, WireDecoder.bits(value));
    }
  }

  private static Type unlessNil(Type message) {
    return (out, number, value) -> {
      if (value.isObject()) {
        message.write(out, number, value);
      }
    };
  }

  private static Type list(Type element) {
    return (out, number, values) -> values.forEach(value -> element.write(out, number, value));
  }

  private static Type map(Type values) {
    return (out, number, object) -> {
      for (var entry : object.properties()) {
        int start = out.begin(number);
        out.text(1, entry.getKey());
        values.write(out, 2, entry.getValue());
        out.end(start);
      }
    };
  }

  /// Writes a `google.protobuf.Duration`, whose parts have the same sign.
  private static void duration(MessageWriter out, int number, JsonNode value) {
    long nanos =
        value.isString() ? GoDuration.parse(value.asString("")).toNanos() : value.asLong(0);
    long second = Duration.ofSeconds(1).toNanos();
    int start = out.begin(number);
    if (nanos / second != 0) {
      out.number(1, nanos / second);
    }
    if (nanos % second != 0) {
      out.number(2, nanos % second);
    }
    out.end(start);
  }

  /// Writes a `google.protobuf.Value`.
  private static void anyValue(MessageWriter out, int number, JsonNode value) {
    int start = out.begin(number);
    switch (value.getNodeType()) {
      case NUMBER -> out.real(2, value.numberValue().doubleValue());
      case STRING -> out.text(3, value.asString(""));
      case BOOLEAN -> out.flag(4, value.asBoolean(false));
      case OBJECT -> STRUCT.write(out, 5, value);
      case ARRAY -> LIST.write(out, 6, value);
      default -> out.number(1, 0);
    }
    out.end(start);
  }
}
