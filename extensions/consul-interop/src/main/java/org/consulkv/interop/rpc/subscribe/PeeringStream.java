package org.consulkv.interop.rpc.subscribe;

import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.text.GoDuration;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.state.codec.MessageReader;
import org.consulkv.state.codec.MessageWriter;
import org.jspecify.annotations.Nullable;

/// One of the two unary calls through which proxies watch cluster peering. There are no peers, so
/// the reply has only an index. The options of a blocking query are in the request's headers.
///
/// Threading: the connection's event loop.
final class PeeringStream extends GrpcStream {
  private static final String SERVICE = "/hashicorp.consul.internal.peering.PeeringService/";
  private static final String TRUST_BUNDLES = SERVICE + "TrustBundleListByService";
  private static final String PEERINGS = SERVICE + "PeeringList";

  /// The wire type of a text in the lowest bits of a tag.
  private static final int TEXT = 2;

  private final RpcHandler source;
  private final boolean isForBundles;
  private final String token;
  private final String index;
  private final String wait;
  private final boolean isStale;
  private @Nullable CompletableFuture<Bytes> reading;

  /// @param source answers `Peering.Read`
  PeeringStream(
      Http2StreamChannel channel,
      Http2Headers head,
      RpcHandler source,
      RpcPeer peer,
      Account streams,
      Subscriptions.ServerState server) {
    super(channel, peer, streams, server);
    this.source = source;
    isForBundles = AsciiString.contentEquals(head.path(), TRUST_BUNDLES);
    token = head.get("x-consul-token", "").toString();
    index = head.get("min-query-index", "").toString();
    wait = head.get("max-query-time", "").toString();
    isStale = head.contains("allow-stale", "true");
  }

  static boolean isMethod(@Nullable CharSequence path) {
    return AsciiString.contentEquals(path, TRUST_BUNDLES)
        || AsciiString.contentEquals(path, PEERINGS);
  }

  @Override
  boolean serves(@Nullable CharSequence path) {
    return isMethod(path);
  }

  @Override
  int keptHeaderBytes() {
    return token.length() + index.length() + wait.length();
  }

  @Override
  void onRequest(byte[] message) throws IOException {
    String service = "";
    var in = new MessageReader(message);
    for (int tag = in.tag(); tag != 0; tag = in.tag()) {
      int field = (tag & 7) == TEXT ? tag >>> 3 : 0;
      if (isForBundles && field == 1) {
        service = in.text();
      } else if (isForBundles ? field == 2 || field == 3 : field == 1) {
        if (!SubscribeRequest.isDefault(in.text())) {
          finish(GrpcStatus.UNIMPLEMENTED, "this server does not support namespaces or partitions");
          return;
        }
      } else {
        in.skip(tag); // no other field can change an empty result
      }
    }
    Bytes request;
    try {
      request = read(service);
    } catch (IllegalArgumentException | ArithmeticException _) {
      finish(
          GrpcStatus.INVALID_ARGUMENT,
          "min-query-index must be a number, and max-query-time a duration");
      return;
    }
    if (admit(token, 4L * (request.length() + index.length() + wait.length()))) {
      reading = AsyncErrors.attempt(() -> peer.calls(() -> source.answer(request)));
      AsyncErrors.whenDone(reading, (reply, failure) -> onLoop(() -> answer(reply, failure)));
    }
  }

  private Bytes read(String service) {
    Duration maxWait = wait.isEmpty() ? Duration.ZERO : GoDuration.parse(wait);
    MsgWriter read = new MsgWriter().map(6);
    read.text("TrustBundles").bool(isForBundles).text("ServiceName").text(service);
    read.text("Token").text(token).text("AllowStale").bool(isStale);
    read.text("MinQueryIndex").unsigned(index.isEmpty() ? 0 : Long.parseUnsignedLong(index));
    return read.text("MaxQueryTime").integer(maxWait.toNanos()).toBytes();
  }

  private void answer(@Nullable Bytes reply, Throwable failure) {
    if (isEnded()) {
      return;
    }
    if (reply == null) {
      finish(GrpcStatus.of(failure));
      return;
    }
    var message = new MessageWriter();
    message.number(
        isForBundles ? 1 : 2, WireDecoder.bits(WireDecoder.decode(Shape.Scalar.UINT, reply)));
    byte[] body = message.toByteArray();
    ByteBuffer framed = ByteBuffer.allocate(View.PREFIX_BYTES + body.length);
    beginResponse();
    var _ =
        channel.write(
            data(Bytes.owning(framed.put((byte) 0).putInt(body.length).put(body).array())));
    finish(GrpcStatus.OK);
  }

  /// The call counts until its read has ended, so that cancelling cannot be used to queue more.
  @Override
  void onClosed(Runnable free) {
    if (reading == null) {
      free.run();
    } else {
      AsyncErrors.whenDone(reading, (_, _) -> free.run());
      reading.cancel(false);
    }
  }
}
