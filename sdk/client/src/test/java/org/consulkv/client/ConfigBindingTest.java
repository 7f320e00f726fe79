package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.client.KvOperation.put;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@WithCluster
@Timeout(60)
@ProcessTier
class ConfigBindingTest {
  record Range(int min, int max) {
    Range {
      if (min > max) {
        throw new IllegalArgumentException("min exceeds max");
      }
    }
  }

  @Test
  void keepsTheLastValidRecordUntilTheKeysAreValidAgain(TestCluster agent)
      throws InterruptedException {
    BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
    BlockingQueue<Range> seen = new LinkedBlockingQueue<>();
    try (ConsulClient client = ConsulClient.builder(agent.address()).onError(errors::add).build()) {
      Kv kv = client.kv();
      kv.transaction(put("range/min", "1"), put("range/max", "2"), put("ranges", "other"));
      ConfigBinding<Range> binding = kv.configuration("range", Range.class, seen::add);
      assertThat(seen.poll()).isEqualTo(new Range(1, 2));

      kv.put("range/unused", "x");
      kv.put("range/min", "3");
      assertThat(errors.take()).hasMessageContaining("min exceeds max");
      kv.deletePrefix("range/");
      assertThat(errors.take()).hasMessageContaining("missing");
      assertThat(binding.problem()).contains("the key range/min is missing");
      assertThat(binding.get()).isEqualTo(new Range(1, 2));

      kv.transaction(put("range/min", "5"), put("range/max", "6"));
      assertThat(seen.take()).isEqualTo(new Range(5, 6)).isEqualTo(binding.get());
      assertThat(binding.problem()).isEmpty();
      assertThat(errors).isEmpty();
    }
  }

  @Test
  void followsAnOverrideAndItsRemoval(ConsulClient client) throws InterruptedException {
    Kv kv = client.kv();
    kv.transaction(put("all/min", "1"), put("app/max", "2"));
    BlockingQueue<Range> seen = new LinkedBlockingQueue<>();
    kv.configuration(ConfigSource.of("all", "app"), Range.class, seen::add);
    assertThat(seen).containsExactly(new Range(1, 2));
    seen.clear();
    kv.put("app/min", "2");
    assertThat(seen.take()).isEqualTo(new Range(2, 2));
    kv.delete("app/min");
    assertThat(seen.take()).isEqualTo(new Range(1, 2));
  }

  @Test
  void failsAtOnceWithoutAValidRecord(ConsulClient client) {
    assertThatThrownBy(() -> client.kv().configuration("range/", Range.class))
        .hasMessage("the key range/min is missing");
  }
}
