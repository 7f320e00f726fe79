package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.ForeignConnection;

/// The limits of requests and the encoding of replies on one connection. Both are two MessagePack
/// values: a header and a body.
///
/// @param services see [#service]
/// @param caller determined once, because that examines the certificate
record CallFormat(
    RpcMethods methods, Set<String> services, ForeignConnection connection, CallerRole caller) {
  CallFormat(RpcMethods methods, Set<String> services, ForeignConnection connection) {
    this(methods, services, connection, connection.caller());
  }

  /// Makes an agent repeat its call on the next server.
  static RpcException notExecuted() {
    return new RpcException(Reason.UNREACHABLE, "this server is stopping");
  }

  private static final Bytes NO_BODY = new MsgWriter().map(0).toBytes();

  /// The header of a request, which the reply repeats.
  record Header(long sequence, String method) {}

  /// The part of a method's name up to its dot; empty if it has none.
  static String service(String method) {
    return method.substring(0, method.lastIndexOf('.') + 1);
  }

  long maxBodyBytes(String method) {
    return connection.maxRequestBytes(methods, method);
  }

  ByteBuf reply(Header request, Bytes body) {
    return encode(request, "", body);
  }

  ByteBuf failure(Header request, RpcException error) {
    String method = request.method();
    boolean known = methods.permits(caller, method);
    return encode(request, ErrorTexts.of(known ? error : unknown(method)), NO_BODY);
  }

  /// Agents recognize the text for a missing method, and may then try an older one.
  private RpcException unknown(String method) {
    String service = service(method);
    String problem;
    if (service.isEmpty()) {
      problem = "rpc: service/method request ill-formed: ";
    } else if (services.contains(service)) {
      problem = "rpc: can't find method ";
    } else {
      problem = "rpc: can't find service ";
    }
    return new RpcException(Reason.REFUSED, problem + method);
  }

  private static ByteBuf encode(Header request, String error, Bytes body) {
    MsgWriter header = new MsgWriter().map(3);
    header.text("Error").text(error);
    header.text("Seq").unsigned(request.sequence());
    header.text("ServiceMethod").text(request.method());
    return Unpooled.wrappedBuffer(header.toBytes().shared(), body.shared());
  }
}
