package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.limits.expiry.MissedTime;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemTimers;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

/// Abandoned reads keep a queue of a server overloaded, while its listener has time for renewals.
@ProcessTier
class OverloadExpiryTest {
  @Test
  void abandonedReadsExtendNoTtl() throws IOException {
    try (var timers = new SystemTimers();
        var server = new TestAgent(true, "", new MissedTime(new SystemClock(), timers))) {
      server.awaitRegistered();
      AdmissionQueue reads = server.agent.server().orElseThrow().gateway().admission().reads();
      abandonUntil(reads, "the overload", reads::isOverloaded);

      assertThat(
              server.put(
                  "/v1/agent/service/register?agentless",
                  """
                  {"Name": "web", "Address": "192.0.2.1",
                   "Check": {"TTL": "1s", "Status": "passing"}}
                  """))
          .startsWith("200");

      abandonUntil(
          reads, "the expiry", () -> server.get("/v1/health/checks/web").contains("TTL expired"));
    }
  }

  /// An extended TTL would outlast the wait.
  private static void abandonUntil(AdmissionQueue reads, String event, BooleanSupplier condition) {
    Await.until(
        ExpiryGuard.MAX_EXTENSION.dividedBy(2),
        () -> {
          for (int i = 0; i < 10; i++) {
            var _ = reads.dropOnArrival();
          }
          return condition.getAsBoolean();
        },
        () -> "waiting for " + event);
  }
}
