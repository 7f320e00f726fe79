package org.consulkv.environment.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class InstrumentedTimersTest {
  @Test
  void countsTheFailuresOfATask() {
    var time = new VirtualTime();
    var metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
    Runnable bug =
        () -> {
          throw new IllegalStateException("a bug");
        };

    PeriodicTask.every(
            "test", new InstrumentedTimers(time, time, metrics), Duration.ofSeconds(1), bug)
        .start();
    time.advance(Duration.ofSeconds(2));

    var counter = metrics.dump().counters().getFirst();
    assertThat(counter.name()).isEqualTo("consul.agent.task.failed");
    assertThat(counter.count()).isEqualTo(3);
  }
}
