package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.interop.rpc.wire.ErrorTexts;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.rpc.ForeignConnection;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.state.Outcome;

/// Receives the request of a connection for [Snapshots], and sends the reply.
///
/// Threading: reads the request on the event loop of the connection; a virtual thread answers it.
final class SnapshotExchange extends PrefaceDecoder {
  private static final int MAX_REQUEST_BYTES = 4 << 10;

  private final ForeignConnection connection;
  private final Snapshots snapshots;
  private final MsgScanner scanner = new MsgScanner();

  SnapshotExchange(ForeignConnection connection, Snapshots snapshots) {
    super(connection.limits().handshakeTimeout());
    this.connection = connection;
    this.snapshots = snapshots;
    scanner.expect(1);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    boolean _ = context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    super.handlerAdded(context);
  }

  @Override
  Outcome read(ByteBuf in) throws MalformedException {
    int count = Math.min(in.readableBytes(), MAX_REQUEST_BYTES);
    if (!scanner.scan(ByteBufUtil.getBytes(in, in.readerIndex(), count), count)
        || scanner.position() > count) {
      return count == MAX_REQUEST_BYTES ? Outcome.REFUSED : Outcome.INCOMPLETE;
    }
    Bytes request = Bytes.owning(ByteBufUtil.getBytes(in.readSlice((int) scanner.position())));
    connection.serveStream(
        (archive, out) -> answer(request, archive, out),
        (_, out) -> fail(out, new RpcException(Reason.REFUSED, "too many streams are open")));
    return Outcome.ACCEPTED;
  }

  private void answer(Bytes request, InputStream archive, OutputStream out) throws IOException {
    var hasReplied = new AtomicBoolean();
    try {
      snapshots.exchange(
          request,
          archive,
          reply -> {
            hasReplied.set(true);
            out.write(reply.shared());
            return out;
          });
    } catch (RuntimeException e) {
      if (hasReplied.get()) {
        throw e;
      }
      fail(out, e);
    }
  }

  private static void fail(OutputStream out, RuntimeException error) throws IOException {
    out.write(Snapshots.reply(ErrorTexts.of(error), 0, ReplicaStatus.Contact.NONE).shared());
  }
}
