package org.consulkv.simulator;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.junit.jupiter.api.Test;

/// A snapshot names a presence request that its client has replaced since.
class RestoredPresenceTest {
  @Test
  void theLossOfAnInstanceCounts() {
    restoreAndLeave(
        Request.put(
            "/v1/agent/service/register?agentless",
            "{\"Name\":\"web\",\"Check\":{\"TTL\":\"1h\"}}"),
        "/v1/agent/check/pass/service:web?agentless&presence",
        "/v1/health/service/web?passing");
  }

  @Test
  void theLossOfAKeyCounts() {
    restoreAndLeave(
        Request.put("/v1/kv/web?check-ttl=1h", ""),
        "/v1/kv-heartbeat/web?presence",
        "/v1/kv/web?passing");
  }

  private static void restoreAndLeave(Request create, String presence, String lookup) {
    Script.run(
        new Gen(1, 1),
        1,
        operator -> {
          operator.require(create);
          Reply snapshot;
          try (HttpCall _ = open(operator, presence)) {
            snapshot = operator.require(Request.get("/v1/snapshot"));
          }
          try (HttpCall _ = open(operator, presence)) {
            operator.require(Request.put("/v1/snapshot", snapshot.body()));
            operator.sleep(ofSeconds(5));
            assertThat(passes(operator, lookup)).isTrue();
          }
          operator.await(
              "the loss",
              ofSeconds(10),
              () -> passes(operator, lookup) ? Optional.of("it passes") : Optional.empty());
        });
  }

  private static HttpCall open(Caller client, String target) {
    HttpCall call = client.open(client.agent(), Request.put(target, ""));
    client.sleep(ofSeconds(1));
    return call;
  }

  private static boolean passes(Caller client, String lookup) {
    return client.retry(Request.get(lookup)).text().contains("web");
  }
}
