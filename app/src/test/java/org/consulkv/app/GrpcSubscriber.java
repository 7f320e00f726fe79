package org.consulkv.app;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/// Subscribes with grpc-java, on a connection that begins with the byte of Consul's agents.
///
/// Threading: confined to the thread of the test.
final class GrpcSubscriber implements AutoCloseable {
  static final String SUBSCRIBE = "subscribe.StateChangeSubscription/Subscribe";
  static final int WINDOW_BYTES = 64 << 10;

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
          try {
            return message.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  final ManagedChannel channel;

  GrpcSubscriber(int port) {
    channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .usePlaintext()
            .flowControlWindow(WINDOW_BYTES)
            .eventLoopGroup(loop)
            .channelFactory(GrpcSubscriber::connection)
            .build();
  }

  private static Channel connection() {
    var socket = new NioSocketChannel();
    socket
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelActive(ChannelHandlerContext context) {
                var _ = context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {8}));
                context.fireChannelActive();
              }
            });
    return socket;
  }

  Call subscribe(byte[] request) {
    return call(SUBSCRIBE, request);
  }

  Call call(String method, byte[] request) {
    return call(method, request, Map.of());
  }

  Call call(String method, byte[] request, Map<String, String> headers) {
    var metadata = new Metadata();
    headers.forEach((name, value) ->
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    var call =
        new Call(
            channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName(method)
                    .build(),
                CallOptions.DEFAULT));
    call.stream.start(call, metadata);
    call.stream.sendMessage(request);
    call.stream.halfClose();
    return call;
  }

  /// A call that reads only the events that the test asks for.
  ///
  /// Threading: thread-safe.
  static final class Call extends ClientCall.Listener<byte[]> {
    private final ClientCall<byte[], byte[]> stream;
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    private Call(ClientCall<byte[], byte[]> stream) {
      this.stream = stream;
    }

    @Override
    public void onHeaders(Metadata headers) {
      answered.complete(null);
    }

    @Override
    public void onMessage(byte[] event) {
      received.add(event);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      received.add(status);
    }

    /// Whether the server has begun to send events.
    boolean isAnswered() {
      return answered.isDone();
    }

    byte[] event() throws InterruptedException {
      return next(byte[].class);
    }

    /// The code and message that end the call; no event may come first.
    String status() throws InterruptedException {
      Status status = next(Status.class);
      return status.getCode() + " " + status.getDescription();
    }

    private <T> T next(Class<T> type) throws InterruptedException {
      stream.request(1);
      Object next = received.poll(30, SECONDS);
      assertThat(next).as("what the subscription delivers next").isInstanceOf(type);
      return type.cast(next);
    }

    void cancel() {
      stream.cancel("the test has no further use for it", null);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    var _ = loop.shutdownGracefully(0, 1, SECONDS);
  }
}
