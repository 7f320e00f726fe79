package org.consulkv.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.protocol.lock.Contender;
import org.consulkv.protocol.lock.LockRequests;
import org.consulkv.protocol.lock.LockSettings;
import org.consulkv.protocol.lock.Mutex;
import org.consulkv.protocol.lock.Permit;
import org.consulkv.simulator.client.SimulatedTransport;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.junit.jupiter.api.Test;

/// Fencing tokens keep rising when new clusters replace each other, and all restore one snapshot.
/// Indexes stay small. Each cluster is a simulation of its own, which restores after the previous
/// one has ended.
class RestoredFencingTest {
  private Bytes snapshot = Bytes.EMPTY;
  private long highestToken;
  private long endNanos;

  @Test
  void tokensRiseAcrossClustersThatRestoreTheSameSnapshot() {
    var gen = new Gen(1, 1);
    Script.run(
        gen,
        1,
        operator -> {
          snapshot = operator.require(Request.get("/v1/snapshot")).body();
          lockRepeatedly(operator);
        });
    for (int i = 0; i < 2; i++) {
      Script.run(
          gen,
          1,
          operator -> {
            operator.sleep(Duration.ofNanos(Math.max(1, endNanos - operator.world().nowNanos())));
            operator.require(Request.put("/v1/snapshot", snapshot));
            lockRepeatedly(operator);
          });
    }
  }

  private void lockRepeatedly(Caller caller) {
    caller.require(
        Request.put("/v1/catalog/register", "{\"Node\": \"locks\", \"Address\": \"10.1.0.2\"}"));
    String session =
        caller
            .require(Request.put("/v1/session/create", "{\"Node\": \"locks\", \"NodeChecks\": []}"))
            .json()
            .path("ID")
            .asString();
    for (int i = 0; i < 50; i++) {
      long token =
          Long.parseLong(
              caller
                  .require(Request.put("/v1/kv/lock?details&acquire=" + session, ""))
                  .header("X-Consul-Fence"));
      assertThat(token).isGreaterThan(highestToken).isLessThan(1L << 53);
      highestToken = token;
      assertThat(caller.require(Request.get("/v1/kv/lock")).index()).isLessThan(Integer.MAX_VALUE);
      caller.require(Request.put("/v1/kv/lock?release=" + session, ""));
    }
    var kv =
        new LockRequests(
            new SimulatedTransport(caller, () -> caller.cluster().nodes().getFirst()),
            org.consulkv.protocol.http.Request::sendExpecting);
    var settings =
        new LockSettings(
            "client",
            Duration.ofSeconds(10),
            Duration.ZERO,
            true,
            Duration.ZERO,
            "locks",
            List.of(),
            "",
            false);
    for (Contender contender :
        List.of(new Mutex(kv, kv, settings, "mutex"), new Permit(kv, kv, settings, "pool", 2))) {
      long token = contender.renewAndAttempt(Duration.ZERO).fence();
      assertThat(token).as(contender.key()).isGreaterThan(highestToken).isLessThan(1L << 53);
      highestToken = token;
    }
    endNanos = caller.world().nowNanos();
  }
}
