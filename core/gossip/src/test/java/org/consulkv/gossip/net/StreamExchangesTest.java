package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.swim.SwimMessage.Ping;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.StreamCodec;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.gossip.wire.StreamMessage.Probe;
import org.consulkv.gossip.wire.StreamMessage.ProbeAnswer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StreamExchangesTest {
  private TestMember member;

  @BeforeEach
  void start() throws IOException {
    member = TestMember.start("ours");
  }

  @AfterEach
  void stop() {
    member.close();
  }

  /// Packets are read between two rounds of the loop, so a ping waits for at most one join.
  @Test
  void answersOneWaitingConnectionInEachRoundOfTheLoop() throws Exception {
    var codec =
        new MessageCodec(Keyring.NONE, PoolConfig.EncryptionMode.FULL, false, SwimMetrics.NONE);
    Bytes request = codec.encodeStream(new StreamMessage.State(true, List.of(), Bytes.EMPTY));
    var answered = new AtomicInteger();
    var allSent = new CompletableFuture<Boolean>();
    var inFirstRound = new CompletableFuture<Integer>();
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    EventLoop loop = group.next();
    List<Socket> joining = new ArrayList<>();
    try {
      InetSocketAddress address =
          StreamExchanges.listen(
                  loop,
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                  codec,
                  Duration.ofMinutes(1),
                  (_, _) -> {
                    answered.incrementAndGet();
                    loop.execute(() -> inFirstRound.complete(answered.get()));
                    return Optional.empty();
                  })
              .address();
      var blocked = new CompletableFuture<Boolean>();
      loop.execute(() -> {
        blocked.complete(true);
        allSent.join();
      });
      blocked.join();

      for (int i = 0; i < 20; i++) {
        joining.add(new Socket(address.getAddress(), address.getPort()));
        joining.getLast().getOutputStream().write(request.shared());
      }
      allSent.complete(true);

      assertThat(inFirstRound.get(30, TimeUnit.SECONDS)).isEqualTo(1);
    } finally {
      allSent.complete(false);
      for (Socket socket : joining) {
        socket.close();
      }
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  @Test
  void acksAPing() throws Exception {
    Bytes answer = answerTo(StreamCodec.encode(new Probe(new Ping(7, "ours", null, "x")), false));

    assertThat(StreamCodec.decode(answer, List.of(), true, StreamCodec.LIMIT))
        .isInstanceOfSatisfying(
            ProbeAnswer.class, a -> assertThat(a.ack().sequence()).isEqualTo(7));
  }

  @Test
  void doesNotAckAPingForAnotherMember() throws Exception {
    assertThat(answerTo(StreamCodec.encode(new Probe(new Ping(7, "other", null, "x")), false)))
        .isEqualTo(Bytes.EMPTY);
  }

  @Test
  void closesTheConnectionAfterAMalformedMessage() throws Exception {
    assertThat(answerTo(Bytes.utf8("GET / HTTP/1.1\r\n\r\n"))).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void readsAMessageThatArrivesByteByByte() throws Exception {
    Bytes state = StreamCodec.encode(new StreamMessage.State(false, List.of(), Bytes.EMPTY), false);
    try (Socket socket = connect()) {
      for (int i = 0; i < state.length(); i++) {
        socket.getOutputStream().write(state.at(i));
        socket.getOutputStream().flush();
      }
      Bytes answer = Bytes.owning(socket.getInputStream().readAllBytes());

      assertThat(StreamCodec.decode(answer, List.of(), true, StreamCodec.LIMIT))
          .isInstanceOfSatisfying(StreamMessage.State.class, s -> assertThat(s.nodes()).hasSize(1));
    }
  }

  private Bytes answerTo(Bytes message) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(message.toArray());
      return Bytes.owning(socket.getInputStream().readAllBytes());
    }
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), member.pool().address().port());
  }
}
