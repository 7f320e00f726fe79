package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.msgpack.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the bytes that select the further handlers of a connection, within a timeout, and then
/// leaves the pipeline. The time begins after the TLS handshake, which has its own timeout.
///
/// Threading: confined to the event loop of the connection.
abstract class PrefaceDecoder extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  enum Outcome {
    INCOMPLETE,
    ACCEPTED,
    REFUSED
  }

  private final Duration limit;
  private @Nullable Future<?> timeout;
  private boolean refused;

  PrefaceDecoder(Duration limit) {
    this.limit = limit;
  }

  /// Consumes the preface if it is complete, and adds the handlers for the rest.
  abstract Outcome read(ByteBuf in) throws MalformedException;

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    SslHandler encryption = context.pipeline().get(SslHandler.class);
    if (encryption == null) {
      startTimeout(context);
    } else {
      var _ = encryption.handshakeFuture().addListener(_ -> startTimeout(context));
    }
  }

  private void startTimeout(ChannelHandlerContext context) {
    if (context.isRemoved()) {
      return;
    }
    Runnable close =
        () -> {
          LOG.atWarn()
              .addKeyValue("address", context.channel().remoteAddress())
              .log("closing RPC connection: no request within limits.rpc_handshake_timeout");
          refuse(context);
        };
    timeout = context.executor().schedule(close, limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws MalformedException {
    switch (refused ? Outcome.REFUSED : read(in)) {
      case INCOMPLETE -> {}
      case ACCEPTED -> context.pipeline().remove(this);
      case REFUSED -> {
        in.skipBytes(in.readableBytes());
        refuse(context);
      }
    }
  }

  private void refuse(ChannelHandlerContext context) {
    refused = true;
    var _ = context.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.atDebug()
        .addKeyValue("address", context.channel().remoteAddress())
        .setCause(cause)
        .log("RPC connection failed");
    refuse(context);
  }
}
