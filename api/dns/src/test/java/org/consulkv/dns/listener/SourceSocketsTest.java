package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consulkv.dns.TestCatalog;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

class SourceSocketsTest {
  private final VirtualTime time = new VirtualTime();
  private final EmbeddedChannel wildcard = new EmbeddedChannel();
  private final Map<InetAddress, EmbeddedChannel> bound = new HashMap<>();
  private final List<InetAddress> machine = new ArrayList<>();
  private final SourceSockets sources = new SourceSockets(this::bind, 1, this::scan, time);
  private boolean bindFails;
  private int scans;

  @ProcessTier
  @EnabledOnOs(OS.LINUX)
  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::"})
  void answersFromTheAddressThatWasAsked(String any) throws IOException {
    byte[] question = TestDnsListener.message("consul.service.consul", Type.A).toWire();
    try (var listener = new TestDnsListener(new TestCatalog(), SocketTransport.best(), any);
        var client = new DatagramSocket()) {
      client.setSoTimeout(10_000);
      for (String address : List.of("127.0.0.77", "127.0.0.77", "::1", "127.0.0.1", "127.9.9.9")) {
        var asked = new InetSocketAddress(address, listener.port());
        client.send(new DatagramPacket(question, question.length, asked));
        var answer = new DatagramPacket(new byte[512], 512);
        client.receive(answer);
        assertThat(answer.getSocketAddress()).isEqualTo(asked);
      }
    }
  }

  @Test
  void answersAQueryWithAnUnknownDestinationFromTheNewAddresses() {
    machine.add(InetAddress.ofLiteral("fd00::1"));
    sources.start();
    machine.add(InetAddress.ofLiteral("fd00::2"));
    answer("::");

    assertThat(socket("fd00::1").outboundMessages()).isEmpty();
    assertThat(socket("fd00::2").outboundMessages()).hasSize(1);
    assertThat(wildcard.outboundMessages()).isEmpty();
  }

  @Test
  void listsTheAddressesOncePerSecondWhileNoneIsNew() {
    answer("::");
    answer("::");
    time.advance(Duration.ofSeconds(1));
    answer("::");

    assertThat(scans).isEqualTo(2);
    assertThat(wildcard.outboundMessages()).hasSize(3);
  }

  @Test
  void usesTheWildcardSocketUntilAnAddressCanBeBound() {
    bindFails = true;
    answer("10.0.0.1");
    bindFails = false;
    answer("10.0.0.1");

    assertThat(wildcard.outboundMessages()).hasSize(1);
    assertThat(socket("10.0.0.1").outboundMessages()).hasSize(1);
  }

  @Test
  void limitsTheNumberOfSockets() {
    for (int i = 0; i < 300; i++) {
      answer("127.0." + i / 256 + "." + i % 256);
    }
    assertThat(bound.values())
        .filteredOn(EmbeddedChannel::isOpen)
        .hasSize(SourceSockets.MAX_ADDRESSES);
  }

  private void answer(String asked) {
    ByteBuf answer = Unpooled.wrappedBuffer(new byte[12]);
    sources.send(
        wildcard, InetAddress.ofLiteral(asked), answer, new InetSocketAddress("fd00::9", 9));
    assertThat(answer.refCnt()).isOne();
  }

  private EmbeddedChannel socket(String address) {
    return Objects.requireNonNull(bound.get(InetAddress.ofLiteral(address)));
  }

  private List<InetAddress> scan() {
    scans++;
    return machine;
  }

  private ChannelFuture bind(InetAddress address) {
    EmbeddedChannel channel = new EmbeddedChannel();
    bound.put(address, channel);
    return bindFails ? channel.newFailedFuture(new IOException()) : channel.newSucceededFuture();
  }
}
