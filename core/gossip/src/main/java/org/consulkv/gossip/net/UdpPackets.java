package org.consulkv.gossip.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.BiConsumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.SwimMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends and receives UDP packets.
///
/// Threading: confined to the gossip loop, except for [#bind].
@SuppressWarnings("FutureReturnValueIgnored") // The protocol tolerates lost packets.
final class UdpPackets {
  private static final Logger LOG = LoggerFactory.getLogger(UdpPackets.class);
  private static final int MAX_PACKET_BYTES = 65535;

  /// How many waiting packets are read before timers and connections get their turn. With Netty's
  /// default of one, pings and acks queue up behind the state exchanges of a busy loop.
  private static final int PACKETS_PER_ROUND = 256;

  private final MessageCodec codec;
  private final Channel channel;

  private UdpPackets(MessageCodec codec, Channel channel) {
    this.codec = codec;
    this.channel = channel;
  }

  /// Binds the address. Blocks briefly, so it must not be called on the event loop.
  ///
  /// @param receiver called with the sender and the messages of each packet
  static UdpPackets bind(
      EventLoop eventLoop,
      InetSocketAddress address,
      MessageCodec codec,
      BiConsumer<Address, List<SwimMessage>> receiver)
      throws IOException {
    ChannelFuture binding =
        new Bootstrap()
            .group(eventLoop)
            .channel(NioDatagramChannel.class)
            .option(ChannelOption.SO_RCVBUF, 2 << 20)
            .option(
                ChannelOption.RECVBUF_ALLOCATOR,
                new FixedRecvByteBufAllocator(MAX_PACKET_BYTES)
                    .maxMessagesPerRead(PACKETS_PER_ROUND))
            .handler(new PacketHandler(codec, receiver))
            .bind(address)
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new IOException(binding.cause().getMessage(), binding.cause());
    }
    return new UdpPackets(codec, binding.channel());
  }

  /// Sends the messages in one packet, which may get lost.
  void send(Address to, boolean checksum, List<SwimMessage> messages) {
    Bytes bytes = codec.encodePacket(messages, checksum);
    channel.writeAndFlush(
        new DatagramPacket(Unpooled.wrappedBuffer(bytes.shared()), to.toSocketAddress()));
  }

  void close() {
    channel.close();
  }

  private static final class PacketHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    private final MessageCodec codec;
    private final BiConsumer<Address, List<SwimMessage>> receiver;

    PacketHandler(MessageCodec codec, BiConsumer<Address, List<SwimMessage>> receiver) {
      this.codec = codec;
      this.receiver = receiver;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      try {
        Bytes bytes = Bytes.owning(ByteBufUtil.getBytes(packet.content()));
        receiver.accept(Address.of(packet.sender()), codec.decodePacket(bytes));
      } catch (MalformedException e) {
        LOG.atDebug()
            .addKeyValue("error", e.getMessage())
            .addKeyValue("address", Address.of(packet.sender()))
            .log("memberlist: dropped a packet");
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      // For example "connection refused", if nothing listens at the address of an earlier packet.
      LOG.atDebug().addKeyValue("error", cause.toString()).log("memberlist: UDP error");
    }
  }
}
