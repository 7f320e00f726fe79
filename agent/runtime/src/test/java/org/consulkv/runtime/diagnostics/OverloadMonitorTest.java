package org.consulkv.runtime.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueues;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.runtime.diagnostics.OverloadMonitor.Episode;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OverloadMonitorTest {
  private static final CallerId NOISY = CallerId.ofAddress("10.0.0.9");
  private static final CallerId QUIET = CallerId.ofAddress("10.0.0.1");

  private final VirtualTime time = new VirtualTime();
  private final AdmissionQueue queue =
      new AdmissionQueue(
          new AdmissionQueue.Tuning(Duration.ofMillis(200), 8),
          new Account(64 << 20),
          _ -> new IllegalStateException("refused"),
          time,
          time);
  private final CallerLoad load = new CallerLoad(time);
  private final AgentMetrics metrics = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);
  private final List<Episode> ended = new ArrayList<>();
  private final OverloadMonitor monitor =
      new OverloadMonitor(
          new AdmissionQueues(new TreeMap<>(Map.of("writes", queue))),
          load::rates,
          ended::add,
          metrics,
          time);

  OverloadMonitorTest() {
    PeriodicTask.every("monitor", time, OverloadMonitor.INTERVAL, monitor::sample).start();
    PeriodicTask.every("load", time, CallerLoad.INTERVAL, load::sample).start();
  }

  /// Sends a thousand requests a second, each of which takes 300 ms.
  private void storm(int seconds) {
    for (int i = 0; i < 1000 * seconds; i++) {
      CallerId caller = i % 100 == 0 ? QUIET : NOISY;
      CallerLoad.Counters counters = load.of(caller);
      counters.countRequest(true);
      AsyncErrors.whenDone(
          queue.acquire(caller, 0, () -> false),
          (permit, failure) -> {
            if (failure == null) {
              time.after(
                  Duration.ofMillis(300), () -> permit.release(AdmissionQueue.Ending.SERVED));
            } else {
              counters.countRefusal();
            }
          });
      time.advance(Duration.ofMillis(1));
    }
  }

  @Test
  void anOverloadThatComesAndGoesIsOneEpisodeWithTwoLinesInTheLog() {
    var logged = new ListAppender<ILoggingEvent>();
    logged.start();
    var logger = (Logger) LoggerFactory.getLogger("agent");
    Level before = logger.getLevel();
    logger.setLevel(Level.INFO);
    logger.addAppender(logged);
    Instant start = time.now();
    try {
      for (int i = 0; i < 3; i++) {
        storm(5);
        assertThat(monitor.latest().orElseThrow().isOverloaded()).isTrue();
        time.advance(Duration.ofSeconds(15));
        assertThat(monitor.latest().orElseThrow().isOverloaded()).isFalse();
      }
      assertThat(ended).isEmpty();
      time.advance(Duration.ofMinutes(5));
    } finally {
      logger.detachAppender(logged);
      logger.setLevel(before);
    }

    assertThat(ended).hasSize(1);
    assertThat(ended.getFirst().start()).isBetween(start, start.plusSeconds(3));
    assertThat(ended.getFirst().end()).isBetween(start.plusSeconds(45), start.plusSeconds(48));
    assertThat(logged.list)
        .extracting(ILoggingEvent::getMessage)
        .filteredOn(message -> message.contains("overloaded"))
        .containsExactly(
            "this agent is overloaded and refuses requests", "this agent is no longer overloaded");
  }

  @Test
  void eachEpisodeHasItsOwnRefusalsAndTheHeaviestCallerFirst() {
    storm(5);
    time.advance(Duration.ofMinutes(1));
    long earlier = queue.status().refused();
    storm(5);
    time.advance(Duration.ofMinutes(1));

    assertThat(ended).hasSize(2);
    assertThat(ended.getLast().summary())
        .startsWith("refused " + (queue.status().refused() - earlier) + " writes; ")
        .containsPattern("heaviest callers: 10.0.0.9 \\(\\d+/s\\), 10.0.0.1 ");
  }

  @Test
  void anIdleAgentHasNoEpisode() {
    time.advance(Duration.ofMinutes(1));

    assertThat(monitor.latest()).isEmpty();
  }

  @Test
  void theMetricsShowTheOverloadAndItsEnd() {
    storm(15); // soon after, the queue has found a limit that serves all
    assertThat(overloaded()).isEqualTo(1);
    assertThat(refused()).isBetween(1000.0, 10_000.0);

    time.advance(Duration.ofSeconds(30));
    assertThat(overloaded()).isZero();
    assertThat(refused()).isZero();
  }

  private double overloaded() {
    return metrics.dump().gauges().stream()
        .filter(it -> it.name().equals("consul.admission.overloaded"))
        .findFirst()
        .orElseThrow()
        .value();
  }

  private double refused() {
    return metrics.dump().counters().stream()
        .filter(it -> it.name().equals("consul.admission.refused"))
        .findFirst()
        .orElseThrow()
        .sum();
  }
}
