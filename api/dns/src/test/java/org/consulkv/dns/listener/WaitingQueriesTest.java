package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.limits.caller.CallerId;
import org.junit.jupiter.api.Test;

class WaitingQueriesTest {
  private static final CallerId NOISY = CallerId.ofAddress("10.0.0.1");
  private static final CallerId OTHER = CallerId.ofAddress("10.0.0.2");
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final WaitingQueries waiting = new WaitingQueries(channel.eventLoop());
  private final CompletableFuture<String> hanging = new CompletableFuture<>();
  private int answered;

  private boolean ask(String destination) {
    return waiting.await(NOISY, destination, () -> hanging, _ -> answered++);
  }

  @Test
  void limitsEachDatacenterOnItsOwn() {
    assertThat(IntStream.range(0, 5_000).filter(_ -> ask("dc2")))
        .hasSize(DnsLimits.RECURSIONS / 8 * 7);
    assertThat(ask("dc3")).isTrue();
    hanging.complete("");
    channel.runPendingTasks();
    assertThat(answered).isEqualTo(DnsLimits.RECURSIONS / 8 * 7 + 1);
    assertThat(ask("dc2")).isTrue();
  }

  @Test
  void keepsRoomForThisDatacenterWhateverNamesAreAskedFor() {
    assertThat(IntStream.range(0, 5_000).filter(i -> ask("dc" + i)))
        .hasSize(DnsLimits.REMOTE_QUERIES / 8 * 7);
    assertThat(ask(WaitingQueries.LOCAL)).isTrue();
  }

  @Test
  void keepsRoomForASecondSender() {
    for (String destination : List.of(WaitingQueries.LOCAL, "dc2")) {
      assertThat(IntStream.range(0, 5_000).filter(_ -> ask(destination))).hasSizeLessThan(5_000);
      assertThat(waiting.await(OTHER, destination, () -> hanging, _ -> answered++)).isTrue();
    }
  }
}
