package org.consulkv.gossip.net;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.time.Durations;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.wire.KeyMismatchException;
import org.consulkv.gossip.wire.StreamAssembler;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges over TCP: the side that connects sends one message, and the other side at most one
/// answer.
///
/// Threading: confined to the gossip loop, except for [#listen].
@SuppressWarnings("FutureReturnValueIgnored") // Netty reports failures to the pipeline.
final class StreamExchanges {
  private static final Logger LOG = LoggerFactory.getLogger(StreamExchanges.class);

  /// Maximum length of a message. The state of a pool of 10,000 members has 3 MB.
  private static final int LIMIT_BYTES = (int) Math.min(HeapShare.INPUT.bytes() / 4, 20L << 20);

  /// How long a message may take to arrive, as a multiple of the time between two reads.
  private static final int MESSAGE_TIMEOUTS = 3;

  /// Limits the connections of other members; further ones are closed at once.
  private static final int MAX_INCOMING = 256;

  /// The minimum time between two errors in the log about rejected messages.
  private static final int LOG_INTERVAL_SECONDS = 10;

  private final EventLoop eventLoop;
  private final MessageCodec codec;
  private final Channel serverChannel;

  private StreamExchanges(EventLoop eventLoop, MessageCodec codec, Channel serverChannel) {
    this.eventLoop = eventLoop;
    this.codec = codec;
    this.serverChannel = serverChannel;
  }

  /// Binds the address. Blocks briefly, so it must not be called on the event loop.
  ///
  /// @param handler returns the encoded answer to a message, if there is one
  static StreamExchanges listen(
      EventLoop eventLoop,
      InetSocketAddress address,
      MessageCodec codec,
      Duration timeout,
      BiFunction<Address, StreamMessage, Optional<Bytes>> handler)
      throws IOException {
    ChannelFuture binding =
        new ServerBootstrap()
            .group(eventLoop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            // One connection in each round of the loop, so that a wave of joins waits in the kernel
            // and pings are answered between them.
            .option(
                ChannelOption.RECVBUF_ALLOCATOR,
                new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
            .childHandler(new Acceptor(codec, timeout, handler))
            .bind(address)
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new IOException(binding.cause().getMessage(), binding.cause());
    }
    return new StreamExchanges(eventLoop, codec, binding.channel());
  }

  InetSocketAddress address() {
    return (InetSocketAddress) serverChannel.localAddress();
  }

  void close() {
    serverChannel.close();
  }

  /// Sends a message and returns the answer. The future fails with an [IOException] that has the
  /// reason; that is a [ConnectException] if there was no connection.
  CompletableFuture<StreamMessage> exchange(Address with, StreamMessage message, Duration limit) {
    CompletableFuture<StreamMessage> answer = new CompletableFuture<>();
    long limitMillis = Math.max(1, limit.toMillis());
    ChannelFuture connecting =
        new Bootstrap()
            .group(eventLoop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limitMillis)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(new ReadTimeoutHandler(limitMillis, TimeUnit.MILLISECONDS))
                        .addLast(
                            new ResponseReader(
                                codec, Durations.multiply(limit, MESSAGE_TIMEOUTS), answer));
                  }
                })
            .connect(with.toSocketAddress());
    connecting.addListener(
        (ChannelFutureListener)
            done -> {
              if (done.isSuccess()) {
                done.channel().writeAndFlush(buffer(codec.encodeStream(message)));
              } else {
                answer.completeExceptionally(
                    new ConnectException("dial tcp " + with + ": " + done.cause().getMessage()));
              }
            });
    return answer;
  }

  private static ByteBuf buffer(Bytes bytes) {
    return Unpooled.wrappedBuffer(bytes.shared());
  }

  /// Reads one message, with a time limit.
  private abstract static class MessageReader extends ChannelInboundHandlerAdapter {
    private static final String CLOSED = "connection closed by the other side";

    private final MessageCodec codec;
    private final Duration limit;
    private final StreamAssembler assembler = new StreamAssembler(LIMIT_BYTES);
    private MemoryBudget.@Nullable Transfer memory;
    private @Nullable Future<?> deadline;
    private boolean started;
    private boolean finished;

    /// @param limit how long the message may take to arrive
    MessageReader(MessageCodec codec, Duration limit) {
      this.codec = codec;
      this.limit = limit;
    }

    abstract void complete(ChannelHandlerContext context, StreamMessage message);

    abstract void failed(ChannelHandlerContext context, IOException reason);

    /// The message is malformed, or not encrypted with a key of this member.
    void rejected(ChannelHandlerContext context, IOException reason) {
      failed(context, reason);
    }

    /// Why the other side probably closed the connection before it sent anything.
    IOException closedEarlyReason() {
      return new IOException(CLOSED);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      memory = MemoryBudget.INPUT.begin(context::close);
      deadline =
          context
              .executor()
              .schedule(
                  () -> end(context, new SocketTimeoutException("timed out reading the message")),
                  limit.toNanos(),
                  NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
      Bytes piece;
      try {
        piece = Bytes.owning(ByteBufUtil.getBytes((ByteBuf) read));
      } finally {
        ReferenceCountUtil.release(read);
      }
      if (finished || piece.isEmpty()) {
        return;
      }
      try {
        if (!started) {
          started = true;
          codec.requireEncryption(piece);
        }
        if (assembler.add(piece)) {
          StreamMessage message = codec.decodeStream(assembler.message(), LIMIT_BYTES);
          finish();
          complete(context, message);
        } else if (memory != null) {
          memory.progress(piece.length(), assembler.memoryBytes());
        }
      } catch (MalformedException e) {
        if (!finished) {
          finish();
          rejected(context, new IOException(e.getMessage(), e));
          context.close();
        }
      }
    }

    private void end(ChannelHandlerContext context, IOException reason) {
      if (!finished) {
        finish();
        failed(context, reason);
        context.close();
      }
    }

    private void finish() {
      finished = true;
      if (deadline != null) {
        deadline.cancel(false);
      }
      if (memory != null) {
        memory.end();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      end(context, started ? new IOException(CLOSED) : closedEarlyReason());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      end(context, reason(cause));
      context.close();
    }

    private IOException reason(Throwable cause) {
      if (cause instanceof ReadTimeoutException) {
        return new SocketTimeoutException("timed out waiting for the other side");
      }
      return cause instanceof IOException && !started
          ? closedEarlyReason()
          : new IOException(String.valueOf(cause.getMessage()), cause);
    }
  }

  /// Accepts the connections of other members.
  private static final class Acceptor extends ChannelInitializer<Channel> {
    private final MessageCodec codec;
    private final Duration timeout;
    private final BiFunction<Address, StreamMessage, Optional<Bytes>> handler;
    private int openConnections;
    private boolean loggedRecently;

    Acceptor(
        MessageCodec codec,
        Duration timeout,
        BiFunction<Address, StreamMessage, Optional<Bytes>> handler) {
      this.codec = codec;
      this.timeout = timeout;
      this.handler = handler;
    }

    @Override
    protected void initChannel(Channel channel) {
      if (openConnections >= MAX_INCOMING) {
        channel.close();
        return;
      }
      openConnections++;
      channel.closeFuture().addListener(_ -> openConnections--);
      channel
          .pipeline()
          .addLast(new ReadTimeoutHandler(timeout.toMillis(), TimeUnit.MILLISECONDS))
          .addLast(new RequestReader(Address.of((InetSocketAddress) channel.remoteAddress())));
    }

    private final class RequestReader extends MessageReader {
      private final Address from;

      RequestReader(Address from) {
        super(codec, Durations.multiply(timeout, MESSAGE_TIMEOUTS));
        this.from = from;
      }

      @Override
      void complete(ChannelHandlerContext context, StreamMessage message) {
        handler
            .apply(from, message)
            .ifPresentOrElse(
                reply ->
                    context.writeAndFlush(buffer(reply)).addListener(ChannelFutureListener.CLOSE),
                context::close);
      }

      @Override
      void failed(ChannelHandlerContext context, IOException reason) {
        LOG.atDebug()
            .addKeyValue("error", reason.getMessage())
            .addKeyValue("address", from)
            .log("memberlist: failed to receive");
      }

      @Override
      void rejected(ChannelHandlerContext context, IOException reason) {
        if (loggedRecently) {
          failed(context, reason);
          return;
        }
        loggedRecently = true;
        context
            .executor()
            .schedule(() -> loggedRecently = false, LOG_INTERVAL_SECONDS, TimeUnit.SECONDS);
        LOG.atError()
            .addKeyValue("error", reason.getMessage())
            .addKeyValue("address", from)
            .log("memberlist: failed to receive");
      }
    }
  }

  /// Reads the answer on a connection that this member opened.
  private static final class ResponseReader extends MessageReader {
    private final CompletableFuture<StreamMessage> answer;

    ResponseReader(MessageCodec codec, Duration limit, CompletableFuture<StreamMessage> answer) {
      super(codec, limit);
      this.answer = answer;
    }

    @Override
    void complete(ChannelHandlerContext context, StreamMessage message) {
      context.close();
      answer.complete(message);
    }

    @Override
    IOException closedEarlyReason() {
      String reason =
          "closed without a response; check that both agents have the same gossip key (encrypt)";
      return new IOException(reason, new KeyMismatchException(reason));
    }

    @Override
    void failed(ChannelHandlerContext context, IOException reason) {
      answer.completeExceptionally(reason);
    }
  }
}
