package org.consulkv.junit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.client.KvOperation.put;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Kv;
import org.consulkv.client.KvView;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@ConsulTest
@Timeout(60)
@ProcessTier
class KvViewTest {
  record Range(int min, int max) {
    Range {
      if (min > max) {
        throw new IllegalArgumentException("min exceeds max");
      }
    }
  }

  @Test
  void keepsTheLastValidRecordUntilTheKeysAreValidAgain(TestConsul agent)
      throws InterruptedException {
    BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
    BlockingQueue<Range> seen = new LinkedBlockingQueue<>();
    try (ConsulClient client = ConsulClient.builder(agent.address()).onError(errors::add).build()) {
      Kv kv = client.kv();
      kv.transaction(put("range/min", "1"), put("range/max", "2"), put("ranges", "other"));
      KvView<Range> view = kv.view("range", Range.class, seen::add);
      assertThat(seen.poll()).isEqualTo(new Range(1, 2));

      kv.put("range/unused", "x");
      kv.put("range/min", "3");
      assertThat(errors.take()).hasMessageContaining("min exceeds max");
      kv.deletePrefix("range/");
      assertThat(errors.take()).hasMessageContaining("missing");
      assertThat(view.problem()).contains("the key range/min is missing");
      assertThat(view.get()).isEqualTo(new Range(1, 2));

      kv.transaction(put("range/min", "5"), put("range/max", "6"));
      assertThat(seen.take()).isEqualTo(new Range(5, 6)).isEqualTo(view.get());
      assertThat(view.problem()).isEmpty();
      assertThat(errors).isEmpty();
    }
  }

  @Test
  void failsAtOnceWithoutAValidRecord(ConsulClient client) {
    assertThatThrownBy(() -> client.kv().view("range/", Range.class))
        .hasMessage("the key range/min is missing");
  }
}
