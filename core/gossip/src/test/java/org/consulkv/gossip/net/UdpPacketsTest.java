package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.swim.SwimMessage.Ack;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.Test;

class UdpPacketsTest {
  private static final int WAITING = 100;

  @Test
  void readsTheWaitingPacketsBeforeTheNextTaskOfTheLoop() throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next());
    var codec =
        new MessageCodec(Keyring.NONE, PoolConfig.EncryptionMode.FULL, false, SwimMetrics.NONE);
    Bytes packet = codec.encodePacket(List.of(new Ack(1, Bytes.EMPTY)), false);
    var read = new AtomicInteger();
    var allSent = new CompletableFuture<Boolean>();
    var readBeforeTask = new CompletableFuture<Integer>();
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    EventLoop loop = group.next();
    try (DatagramChannel sender = DatagramChannel.open()) {
      UdpPackets.bind(
          loop,
          address,
          codec,
          (_, _) -> {
            if (read.incrementAndGet() == 1) {
              loop.execute(() -> readBeforeTask.complete(read.get()));
            }
          });

      // The loop is busy while the packets arrive.
      var isBusy = new CompletableFuture<Boolean>();
      loop.execute(() -> {
        isBusy.complete(true);
        allSent.join();
      });
      isBusy.join();
      for (int i = 0; i < WAITING; i++) {
        sender.send(ByteBuffer.wrap(packet.shared()), address);
      }
      allSent.complete(true);

      assertThat(readBeforeTask.get(30, TimeUnit.SECONDS)).isEqualTo(WAITING);
    } finally {
      allSent.complete(false);
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }
}
