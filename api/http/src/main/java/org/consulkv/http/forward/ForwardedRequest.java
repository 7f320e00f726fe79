package org.consulkv.http.forward;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.http.call.RequestOrigin;
import org.consulkv.http.call.ResponseSettings;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.state.codec.ProtobufFields;

/// A request that one agent forwards to another, encoded as protobuf. Unknown fields are ignored.
///
/// @param target path and query as the client sent them
/// @param headers those that endpoints read; names and values alternate
/// @param body empty if it exceeded the route's limit, or follows in a stream
/// @param bodyLength length of the body that the client sent
/// @param origin the agent and client that it came from, and how often it was forwarded
/// @param acceptsStream whether the sender can repeat the request as a stream if the response is
///   long
public record ForwardedRequest(
    String method,
    String target,
    List<String> headers,
    Bytes body,
    long bodyLength,
    RequestOrigin origin,
    boolean acceptsStream) {
  private static final int METHOD = 1;
  private static final int TARGET = 2;
  private static final int HEADER = 3;
  private static final int BODY = 4;
  private static final int BODY_LENGTH = 5;
  private static final int NODE = 6;
  private static final int CLIENT = 7;
  private static final int PRETTY = 8;
  private static final int ONLY_LEADER = 9;
  private static final int HOPS = 10;
  private static final int TRANSLATES_FOR = 11;
  private static final int MAX_STALE_NANOS = 12;
  private static final int ACCEPTS_STREAM = 13;

  /// Names and values; several times as many as an agent forwards.
  private static final int MAX_HEADER_TEXTS = 64;

  public ForwardedRequest {
    headers = List.copyOf(headers);
  }

  /// The same request without blocking.
  ForwardedRequest withoutWaiting() {
    return new ForwardedRequest(
        method, withoutWaiting(target), headers, body, bodyLength, origin, acceptsStream);
  }

  ForwardedRequest withBody(Bytes other) {
    return new ForwardedRequest(method, target, headers, other, bodyLength, origin, acceptsStream);
  }

  /// The path and query without the parameters of a blocking query.
  static String withoutWaiting(String target) {
    int query = target.indexOf('?') + 1;
    return query == 0
        ? target
        : Stream.of(target.substring(query).split("&", -1))
            .filter(part -> !part.isEmpty() && !part.matches("(index|wait)(=.*)?"))
            .collect(Collectors.joining("&", target.substring(0, query), ""));
  }

  Bytes encoded() {
    return Bytes.owning(
        ProtobufFields.message(
            128 + 2 * target.length() + body.length(),
            out -> {
              ProtobufFields.text(out, METHOD, method);
              ProtobufFields.text(out, TARGET, target);
              ProtobufFields.texts(out, HEADER, headers);
              ProtobufFields.bytes(out, BODY, body);
              ProtobufFields.number(out, BODY_LENGTH, bodyLength);
              ProtobufFields.text(out, NODE, origin.node());
              ProtobufFields.text(out, CLIENT, origin.client());
              ProtobufFields.flag(out, PRETTY, origin.settings().pretty());
              ProtobufFields.flag(out, ONLY_LEADER, origin.onlyLeader());
              ProtobufFields.number(out, HOPS, origin.hops());
              ProtobufFields.text(out, TRANSLATES_FOR, origin.settings().translatesFor());
              ProtobufFields.number(
                  out, MAX_STALE_NANOS, origin.settings().discoveryMaxStale().toNanos());
              ProtobufFields.flag(out, ACCEPTS_STREAM, acceptsStream);
            }));
  }

  /// @throws RpcException if the message is malformed
  static ForwardedRequest decode(Bytes encoded) {
    try {
      return read(CodedInputStream.newInstance(encoded.shared()));
    } catch (IOException e) {
      throw new RpcException(RpcException.Reason.REFUSED, "malformed request: " + e.getMessage());
    }
  }

  private static ForwardedRequest read(CodedInputStream in) throws IOException {
    String method = "";
    String target = "";
    List<String> headers = new ArrayList<>();
    Bytes body = Bytes.EMPTY;
    long length = 0;
    String node = "";
    String client = "";
    boolean pretty = false;
    boolean onlyLeader = false;
    int hops = 0;
    String translatesFor = "";
    long maxStaleNanos = 0;
    boolean acceptsStream = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case METHOD -> method = in.readString();
        case TARGET -> target = in.readString();
        case HEADER -> ProtobufFields.add(headers, in.readString(), MAX_HEADER_TEXTS, "headers");
        case BODY -> body = ProtobufFields.readBytes(in);
        case BODY_LENGTH -> length = in.readUInt64();
        case NODE -> node = in.readString();
        case CLIENT -> client = in.readString();
        case PRETTY -> pretty = in.readBool();
        case ONLY_LEADER -> onlyLeader = in.readBool();
        case HOPS -> hops = Math.clamp(Integer.toUnsignedLong(in.readUInt32()), 0, Byte.MAX_VALUE);
        case TRANSLATES_FOR -> translatesFor = in.readString();
        case MAX_STALE_NANOS -> maxStaleNanos = in.readUInt64();
        case ACCEPTS_STREAM -> acceptsStream = in.readBool();
        default -> in.skipField(tag);
      }
    }
    var settings = new ResponseSettings(pretty, translatesFor, Duration.ofNanos(maxStaleNanos));
    RequestOrigin origin = new RequestOrigin(node, client, settings, onlyLeader, hops);
    return new ForwardedRequest(method, target, headers, body, length, origin, acceptsStream);
  }
}
