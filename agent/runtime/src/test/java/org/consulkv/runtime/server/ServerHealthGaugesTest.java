package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.testkit.log.ScriptedHealth;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ServerHealthGaugesTest {
  @Test
  void countsTheConditionsOfOtherServers() {
    var time = new VirtualTime();
    var health = new ScriptedHealth();
    var metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
    ServerHealthGauges.registerConditions(metrics, new ServerConditions("a", health, id -> id));

    health.setPeer("b", new ServerCondition(Cause.LOST_LOG_END, "", List.of("c")));
    time.advance(Duration.ofSeconds(11));

    assertThat(metrics.dump().text())
        .contains(
            "server.sick': 0",
            "sick_servers.lost-log-end': 1",
            "sick_servers.hung-disk': 0",
            "awaited_voters': 1");
  }
}
