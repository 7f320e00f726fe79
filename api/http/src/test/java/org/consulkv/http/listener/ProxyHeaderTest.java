package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.net.AddressFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyHeaderTest {
  private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";

  private final List<String> served = new ArrayList<>();
  private final EmbeddedChannel channel =
      new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
          return new InetSocketAddress(InetAddress.ofLiteral("10.0.0.10"), 1);
        }
      };

  @BeforeEach
  void awaitHeader() {
    ProxyHeader.require(
        channel,
        _ -> true,
        Duration.ofMinutes(1),
        () -> served.add(AddressFormat.hostPort((InetSocketAddress) ClientAddress.of(channel))));
  }

  private void send(String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
  }

  @ParameterizedTest
  @CsvSource({
    "TCP4 10.0.1.1 10.0.0.10 7 8501,10.0.1.1:7",
    "TCP6 fd00::1 fd00::10 7 8501,[fd00::1]:7",
    "TCP6 ::ffff:10.0.1.1 ::ffff:10.0.0.10 7 8501,10.0.1.1:7",
    "TCP4 127.0.0.1 127.0.0.1 7 8501,10.0.0.10:1",
    "TCP6 ::1 ::1 7 8501,10.0.0.10:1",
    "UNKNOWN,10.0.0.10:1"
  })
  void namesTheClientAndPassesOnWhatFollows(String header, String client) {
    send("PROXY " + header + "\r\nhello");

    assertThat(served).containsExactly(client);
    ByteBuf rest = channel.readInbound();
    assertThat(rest.toString(US_ASCII)).isEqualTo("hello");
    rest.release();
  }

  @ParameterizedTest
  @CsvSource({
    "2111000c0a0001010a00000a00072135,10.0.1.1:7",
    "2121002400000000000000000000ffff0a00010100000000000000000000ffff0a00000a00072135,10.0.1.1:7",
    "20000000,10.0.0.10:1"
  })
  void readsVersion2ByteByByteAndEndsItsTimeout(String hex, String client) {
    for (byte next : HexFormat.of().parseHex(SIGNATURE + hex)) {
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {next}));
    }
    expire();

    assertThat(served).containsExactly(client);
    assertThat(channel.isOpen()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET /v1/kv/a HTTP/1.1", "PROXY TCP4 a.example 10.0.0.10 7 8501"})
  void closesAConnectionThatStartsWithSomethingElse(String line) {
    send(line + "\r\nPROXY TCP4 10.0.1.1 10.0.0.10 7 8501\r\n");

    assertRefused();
  }

  @Test
  void closesAConnectionWhoseHeaderIsLate() {
    send("PROXY TCP4 10.0.1.1");
    expire();

    assertRefused();
  }

  @Test
  void closesAConnectionThatEndsBeforeItsHeader() {
    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);

    assertRefused();
  }

  private void expire() {
    channel.advanceTimeBy(2, TimeUnit.MINUTES);
    channel.runPendingTasks();
  }

  private void assertRefused() {
    assertThat(channel.isOpen()).isFalse();
    assertThat(served).isEmpty();
    assertThat(channel.inboundMessages()).isEmpty();
  }
}
