package org.consulkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.keyvalue.kv.KvMaintenance;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class LeaderDutiesTest {
  private boolean broken;

  @Test
  void aDutyThatThrowsDoesNotKeepTheOthersFromStarting() {
    var time = new VirtualTime();
    var store = new Store();
    var log = new DirectLog<>(store);
    Clock clock =
        new Clock() {
          @Override
          public Instant now() {
            if (broken
                && StackWalker.getInstance()
                    .walk(frames ->
                        frames.anyMatch(
                            it -> it.getClassName().equals(KvMaintenance.class.getName())))) {
              throw new IllegalStateException("a bug");
            }
            return time.now();
          }

          @Override
          public long nanos() {
            return time.nanos();
          }
        };
    var config =
        ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1");
    try (Server _ = Server.start(log, store, clock, time, new SeededRandomSource(1), config)) {
      broken = true;
      log.lead(true);

      assertThat(AutopilotTable.config(store.snapshot())).isPresent();
    }
  }

  @Test
  void retriesAFailedStartWhileItLeadsAndStopsAllDuties() {
    var time = new VirtualTime();
    List<String> events = new ArrayList<>();
    Runnable bug =
        () -> {
          throw new IllegalStateException("a bug");
        };
    LeaderDuties duties =
        new LeaderDuties(time)
            .add("first", bug, bug)
            .add("good", () -> events.add("start"), () -> events.add("stop"))
            .add("last", () -> {}, bug);

    duties.leads(true);
    time.advance(Duration.ofSeconds(1));
    duties.leads(false);
    time.advance(Duration.ofHours(1));

    assertThat(events).containsExactly("start", "stop");
    assertThat(time.failedTasks()).containsExactly("first", "first");
  }
}
