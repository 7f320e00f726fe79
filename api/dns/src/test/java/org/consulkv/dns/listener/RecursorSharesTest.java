package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.rpc.SocketTransport;
import org.junit.jupiter.api.Test;

class RecursorSharesTest {
  /// Its event loop never runs, so no query is sent or answered.
  private final Recursor recursor =
      new Recursor(new EmbeddedChannel().eventLoop(), SocketTransport.best(), new Random(1));

  private final DnsConfig config =
      new TestCatalog("recursors = [\"192.0.2.1\"]").source().config().get().dns();

  private boolean waits(String sender) {
    var refused = new AtomicBoolean();
    recursor.ask(CallerId.ofAddress(sender), config, new byte[12], false, _ -> refused.set(true));
    return !refused.get();
  }

  @Test
  void keepsRoomForASecondSender() {
    assertThat(IntStream.range(0, 2_000).filter(_ -> waits("10.0.0.1")))
        .hasSize(DnsLimits.RECURSIONS / 8 * 7);
    assertThat(waits("10.0.0.2")).isTrue();
  }
}
