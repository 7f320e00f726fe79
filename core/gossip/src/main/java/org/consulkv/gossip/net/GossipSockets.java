package org.consulkv.gossip.net;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.wire.StreamMessage;
import org.jspecify.annotations.Nullable;

/// The sockets of a member: UDP and TCP on the same port.
record GossipSockets(UdpPackets packets, StreamExchanges exchanges) implements GossipTransport {
  /// With port 0, a port that is free for TCP may be in use for UDP; then another one is tried.
  private static final int BIND_ATTEMPTS = 20;

  /// @throws IOException if the address cannot be bound
  static GossipSockets bind(
      EventLoop eventLoop, PoolConfig config, MessageCodec codec, Receiver receiver)
      throws IOException {
    @Nullable IOException failure = null;
    for (int i = 0; i < (config.bind().getPort() == 0 ? BIND_ATTEMPTS : 1); i++) {
      StreamExchanges exchanges =
          StreamExchanges.listen(
              eventLoop, config.bind(), codec, config.streamTimeout(), receiver::answer);
      int port = exchanges.address().getPort();
      try {
        InetSocketAddress sameAddress = new InetSocketAddress(config.bind().getAddress(), port);
        return new GossipSockets(
            UdpPackets.bind(eventLoop, sameAddress, codec, receiver::received), exchanges);
      } catch (IOException e) {
        exchanges.close();
        failure = e;
      }
    }
    throw failure == null ? new IOException("not tried") : failure;
  }

  @Override
  public int port() {
    return exchanges.address().getPort();
  }

  @Override
  public void send(Address to, boolean checksum, List<SwimMessage> messages) {
    packets.send(to, checksum, messages);
  }

  @Override
  public CompletableFuture<StreamMessage> exchange(
      Address with, StreamMessage message, Duration timeout) {
    return exchanges.exchange(with, message, timeout);
  }

  @Override
  public void close() {
    packets.close();
    exchanges.close();
  }
}
