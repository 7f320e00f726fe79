package org.consulkv.faults.consul;

import static org.consulkv.faults.consul.ConsulWire.latin;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;

/// Encodes the frames of HTTP/2 (RFC 9113) with which an agent subscribes to a service.
public final class GrpcWire {
  public static final int DATA = 0;
  public static final int HEADERS = 1;
  public static final int RESET = 3;
  public static final int SETTINGS = 4;
  public static final int PING = 6;
  public static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final String PATH = "/subscribe.StateChangeSubscription/Subscribe";

  public static final Bytes PREFACE =
      latin("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").concat(frame(SETTINGS, 0, 0, Bytes.EMPTY));

  private GrpcWire() {}

  public static Bytes frame(int type, int flags, int stream, Bytes content) {
    var frame = new MsgWriter().number(content.length(), 3).type(type).type(flags);
    return frame.number(stream, 4).append(content).toBytes();
  }

  /// Opens the stream with this position on its connection.
  public static Bytes headers(int position) {
    // POST, http, and a literal path (RFC 7541, appendix A).
    Bytes fields = latin("\u0083\u0086\u0004" + (char) PATH.length() + PATH);
    return frame(HEADERS, END_HEADERS, 2 * position + 1, fields);
  }

  /// The request for the instances of a service.
  public static Bytes request(String service, String token) {
    return latin("\b\1" + field(2, service) + field(3, token));
  }

  /// The length has two bytes, as protobuf permits also for a short one.
  private static String field(int number, String text) {
    char[] head = {
      (char) (number << 3 | 2), (char) ((text.length() & 0x7f) | 0x80), (char) (text.length() >> 7)
    };
    return new String(head) + text;
  }

  /// A blocking call with which a proxy watches cluster peering.
  ///
  /// @param method of the peering service
  /// @param message the request
  public static Bytes watchPeering(int position, String method, String token, Bytes message) {
    String path = "/hashicorp.consul.internal.peering.PeeringService/" + method;
    String fields =
        "\u0083\u0086\u0004"
            + literal(path)
            + ("\0" + literal("x-consul-token") + literal(token))
            + ("\0" + literal("min-query-index") + literal("1"));
    return frame(HEADERS, END_HEADERS, 2 * position + 1, latin(fields))
        .concat(body(position, message));
  }

  /// The request for the trust bundles of a service.
  public static Bytes bundlesOf(String service) {
    return latin(field(1, service));
  }

  /// For a text of at most 126 bytes.
  private static String literal(String text) {
    return (char) text.length() + text;
  }

  public static Bytes subscribe(int position, Bytes request) {
    return headers(position).concat(body(position, request));
  }

  private static Bytes body(int position, Bytes request) {
    Bytes message = new MsgWriter().number(request.length(), 5).append(request).toBytes();
    return frame(DATA, END_STREAM, 2 * position + 1, message);
  }

  public static Bytes cancel(int position) {
    return frame(RESET, 0, 2 * position + 1, latin("\0\0\0\b"));
  }
}
