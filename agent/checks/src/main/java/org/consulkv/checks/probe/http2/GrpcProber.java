package org.consulkv.checks.probe.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.net.PercentEscapes;

/// Calls gRPC's standard health service (`grpc.health.v1.Health/Check`): `SERVING` is passing.
///
/// @see "GRPC Health Checking Protocol; gRPC over HTTP2"
public final class GrpcProber implements Prober {
  private final Http2Connector connector;
  private final String target;
  private final String address;
  private final String service;
  private final boolean tls;

  public GrpcProber(ProbeNetwork network, Probe probe) {
    connector = new Http2Connector(network, probe.grpcUseTls(), probe.tls(), true);
    target = probe.grpc();
    int slash = target.indexOf('/');
    address = slash < 0 ? target : target.substring(0, slash);
    service = slash < 0 ? "" : target.substring(slash + 1);
    tls = probe.grpcUseTls();
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    return connector.connect(address, Call::new, this::unavailable, done);
  }

  @Override
  public CheckResult timedOut(Duration timeout) {
    return error(4, "context deadline exceeded");
  }

  private CheckResult unavailable(String reason) {
    return error(14, "connection error: desc = \"transport: " + reason + "\"");
  }

  private static CheckResult error(int code, String description) {
    return CheckResult.critical(
        "rpc error: code = " + GrpcHealthCodec.codeName(code) + " desc = " + description);
  }

  private CheckResult evaluate(int servingStatus) {
    if (servingStatus == GrpcHealthCodec.SERVING) {
      return CheckResult.passing("gRPC check " + target + ": success");
    }
    return CheckResult.critical(
        "gRPC " + target + " serving status: " + GrpcHealthCodec.servingName(servingStatus));
  }

  private final class Call extends Http2Connector.ConnectionHandler {
    private final ByteBuf response = Unpooled.buffer(16, GrpcHealthCodec.MAX_RESPONSE_BYTES);

    Call(Consumer<CheckResult> done) {
      super(done);
    }

    @Override
    void ready(ChannelHandlerContext context) {
      Http2Headers headers =
          new DefaultHttp2Headers()
              .method("POST")
              .scheme(tls ? "https" : "http")
              .path("/grpc.health.v1.Health/Check")
              .authority(address);
      headers.set("content-type", "application/grpc");
      headers.set("te", "trailers");
      headers.set("user-agent", "Consul Health Check");
      Http2FrameStream stream = newStream();
      var _ = context.write(new DefaultHttp2HeadersFrame(headers, false).stream(stream));
      ByteBuf request = GrpcHealthCodec.request(service);
      var _ = context.writeAndFlush(new DefaultHttp2DataFrame(request, true).stream(stream));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      try {
        switch (frame) {
          case Http2HeadersFrame headers -> onHeaders(context, headers);
          case Http2DataFrame data -> onData(context, data);
          case Http2ResetFrame reset ->
              finish(context, error(13, "stream terminated by RST_STREAM: " + reset.errorCode()));
          case Http2GoAwayFrame goAway when goAway.errorCode() != 0 ->
              finish(context, unavailable("closed by the server: " + goAway.errorCode()));
          default -> {} // the codec handles the other frames
        }
      } finally {
        ReferenceCountUtil.release(frame);
      }
    }

    private void onHeaders(ChannelHandlerContext context, Http2HeadersFrame frame) {
      CharSequence http = frame.headers().status();
      CharSequence code = frame.headers().get("grpc-status");
      if (code != null) {
        onStatus(context, code, frame.headers().get("grpc-message"));
      } else if (http != null && !http.toString().equals("200")) {
        finish(context, error(2, "unexpected HTTP status code received from server: " + http));
      } else if (frame.isEndStream()) {
        finish(context, error(13, "server closed the stream without sending trailers"));
      }
    }

    private void onStatus(
        ChannelHandlerContext context, CharSequence status, CharSequence message) {
      int code = GrpcHealthCodec.code(status);
      if (code == 0) {
        finish(context, evaluate(GrpcHealthCodec.servingStatus(response)));
      } else {
        finish(
            context, error(code, message == null ? "" : PercentEscapes.decode(message.toString())));
      }
    }

    private void onData(ChannelHandlerContext context, Http2DataFrame frame) {
      if (frame.content().readableBytes() > response.maxWritableBytes()) {
        finish(context, error(8, "the response is too long"));
        return;
      }
      response.writeBytes(frame.content());
      if (frame.isEndStream()) {
        finish(context, error(13, "server closed the stream without sending trailers"));
      }
    }

    @Override
    CheckResult failure(String reason) {
      return unavailable(reason);
    }
  }
}
