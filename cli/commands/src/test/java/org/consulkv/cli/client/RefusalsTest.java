package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.FakeAgent;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.SystemClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts requests in virtual time.
class RefusalsTest {
  private static final String[] OVERLOADED = {
    "X-Consul-Error-Kind: overloaded", "X-Consul-Error-Effect: none", "Retry-After: 1"
  };

  private final FakeAgent agent = new FakeAgent();
  private final Client client = new Client(ClientConfig.of(agent.address()));
  private final List<Duration> pauses = new ArrayList<>();
  private long nanos;

  RefusalsTest() {
    var clock =
        new SystemClock() {
          @Override
          public long nanos() {
            return nanos;
          }

          @Override
          public void pause(Duration time) {
            pauses.add(time);
            nanos += time.toNanos();
          }
        };
    client.usage().waitOutRefusals(new Refusals(OutputStream.nullOutputStream(), clock));
  }

  @AfterEach
  void stop() {
    agent.close();
  }

  @Test
  void waitsOutAnOverloadWithJitterBeyondRetryAfter() {
    for (int i = 0; i < 4; i++) {
      agent.on("PUT /v1/kv/a", 503, "busy", OVERLOADED);
    }
    agent.on("PUT /v1/kv/a", 200, "true");
    assertThat(client.put("/v1/kv/a").sendOk().text()).isEqualTo("true");
    assertThat(pauses)
        .hasSize(4)
        .allMatch(pause -> pause.toMillis() >= 1000 && pause.toMillis() <= 1500);
    assertThat(pauses.stream().distinct()).hasSizeGreaterThan(1);
  }

  @Test
  void waitsOutARefusedConsistentReadThatHasStatus500() {
    agent.on("GET /v1/kv/a", 500, "busy", OVERLOADED);
    agent.on("GET /v1/kv/a", 500, "", "X-Consul-Error-Kind: too-many-requests", "Retry-After: 1");
    agent.on("GET /v1/kv/a", 200, "1");
    assertThat(client.get("/v1/kv/a").sendOk().text()).isEqualTo("1");
    assertThat(pauses).hasSize(2).allMatch(pause -> pause.toMillis() >= 1000);
  }

  @Test
  void slowsDownDuringALongOverloadAndThenReportsIt() {
    agent.on("PUT /v1/kv/a", 503, "busy", OVERLOADED);
    ClientError error =
        catchThrowableOfType(ClientError.class, () -> client.put("/v1/kv/a").sendOk());
    assertThat(agent.requests()).hasSizeBetween(15, 21);
    assertThat(error.reason()).isEqualTo("busy");
    assertThat(error.isRefusal()).isTrue();
    assertThat(error.isTransient()).as("no quick retries on top").isFalse();
  }

  @Test
  void retriesAFifthOfManyRefusedCalls() {
    agent.on("PUT /v1/kv/a", 503, "busy", OVERLOADED);
    for (int i = 0; i < 1000; i++) {
      client.put("/v1/kv/a").waitingAtMost(Duration.ofMillis(1500)).send().close();
    }
    long reserve = 5 + Duration.ofNanos(nanos).toSeconds() / 4;
    assertThat(agent.requests()).hasSizeBetween(1200, 1201 + (int) reserve);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/v1/session/renew/s", "/v1/kv-heartbeat/a", "/v1/agent/service/deregister/a"})
  void needsNoBudgetToKeepSomethingAliveOrGiveItUp(String path) {
    agent.on("PUT " + path, 503, "busy", OVERLOADED);
    client.put(path).send().close();
    assertThat(agent.requests()).hasSize(pauses.size() + 1);
  }

  @Test
  void doesNotWaitForAnAgentThatIsStopping() {
    agent.on("PUT /v1/kv/a", 503, "stopping", "X-Consul-Error-Kind: overloaded");
    client.put("/v1/kv/a").send().close();
    assertThat(agent.requests()).hasSize(1);
  }
}
