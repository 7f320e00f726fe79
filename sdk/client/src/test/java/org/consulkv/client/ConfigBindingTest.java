package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.client.KvOperation.put;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  record Limits(Map<String, Integer> byUser, String password) {
    Limits {
      if (password.length() < 8) {
        throw new IllegalArgumentException(password + " is too short");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app/by-user  | {"hunter2": "many"} | a part of app/by-user is invalid
          app/by-user  | {hunter2            | the value of app/by-user is not valid JSON
          app/password | hunter2             | Limits refuses the keys of app/
          """)
  void aRefusalNamesTheKeyAndNoPartOfItsValue(
      String key, String value, String reason, ConsulClient client) {
    client.kv().put("app/password", "long enough");
    ConfigTracker tracker = client.kv().configuration("app", Limits.class).tracker();

    client.kv().put(key, value);
    Await.until(() -> tracker.get().refusal() != null);
    ConfigStatus first = tracker.get();
    client.kv().put("app/other", "valid");
    Await.until(() -> !tracker.get().equals(first));

    for (ConfigStatus status : List.of(first, tracker.get())) {
      assertThat(status.refusal()).extracting("key", "reason").containsExactly(key, reason);
      assertThat(status.toNotes("", false)).doesNotContain("hunter2");
    }
  }

  @Test
  void doesNotRefuseHalfOfATransaction(TestCluster agent) {
    try (ConsulClient client = ConsulClient.builder(agent.address()).onError(_ -> {}).build()) {
      client.kv().transaction(put("all/min", "0"), put("app/max", "0"));
      var binding = client.kv().configuration(ConfigSource.of("all", "app"), Range.class);
      List<ConfigStatus> published = new CopyOnWriteArrayList<>();
      try (var _ = binding.tracker().subscribe(() -> published.add(binding.tracker().get()))) {
        for (int i = 1; i <= 20; i++) {
          Range next = new Range(i, i);
          client.kv().transaction(put("all/min", "" + i), put("app/max", "" + i));
          Await.until(() -> binding.get().equals(next));
        }
      }
      assertThat(published).isNotEmpty().allMatch(status -> status.refusal() == null);
    }
  }

  @Test
  void startsWithTheLastValidRecordUntilTheKeysAreRepaired(TestCluster agent, @TempDir Path state)
      throws InterruptedException {
    BlockingQueue<RuntimeException> errors = new LinkedBlockingQueue<>();
    var builder = ConsulClient.builder(agent.address()).stateDirectory(state).onError(errors::add);
    Kv kv = agent.client().kv();
    kv.transaction(put("range/min", "1"), put("range/max", "2"));
    try (ConsulClient first = builder.build()) {
      first.kv().configuration("range", Range.class);
    }
    kv.put("range/min", "many");

    for (int start = 1; start <= 2; start++) {
      try (ConsulClient client = builder.build()) {
        assertThatThrownBy(() -> client.kv().configuration("range", Limits.class))
            .as("the saved keys do not fit either")
            .hasMessageContaining("range/password is missing");
        BlockingQueue<Range> seen = new LinkedBlockingQueue<>();
        var binding = client.kv().configuration("range", Range.class, seen::add);
        assertThat(seen.poll()).isEqualTo(new Range(1, 2)).isEqualTo(binding.get());
        assertThat(binding.problem()).get().asString().contains("range/min");
        assertThat(errors.poll()).hasMessageContaining("starting with the last valid record");
        if (start == 2) {
          kv.put("range/min", "0");
          assertThat(seen.take()).isEqualTo(new Range(0, 2));
        }
      }
    }
  }

  @Test
  void failsAtOnceWithoutAValidRecord(ConsulClient client) {
    assertThatThrownBy(() -> client.kv().configuration("range/", Range.class))
        .hasMessage("the key range/min is missing");
  }
}
