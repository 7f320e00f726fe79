package org.consulkv.server.discovery.agentless;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class AgentlessLogTest {
  private final AgentlessServer web = new AgentlessServer();
  private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
  private final AgentlessLog log =
      new AgentlessLog(
          web::state,
          web.node.time,
          web.node.time,
          new EventRecordingLogger(new SubstituteLogger("test", events, false), events));

  private List<String> lines() {
    web.node.time.advance(Duration.ofSeconds(6));
    return events.stream().map(SubstituteLoggingEvent::getMessage).toList();
  }

  @Test
  void logsTheLifeOfAnInstanceButNothingFromBeforeItsLeadership() {
    web.start("earlier", Duration.ZERO);
    log.start();
    web.start("a", Duration.ZERO);
    web.send("a", Beat.of(Check.CRITICAL, "http://db/?key=secret is down"));
    web.node.run(new AgentlessOperations.Deregister("a", "", 0, Duration.ZERO, "")).join();
    assertThat(lines())
        .map(line -> line.replace("service=a name=web ", "").replace("agentless ", ""))
        .containsExactly(
            "registered instance",
            "check=a status=passing check changed its status",
            "check=a status=critical output=http://db/?... is down check changed its status",
            "note=check a was critical deregistered instance");
  }

  @Test
  void countsTheLinesBeyondItsLimit() {
    log.start();
    for (int i = 0; i < 60; i++) {
      web.start("a" + i, Duration.ZERO);
    }
    assertThat(lines()).hasSize(101).last().asString().startsWith("suppressed=20 ");
  }

  @Test
  void warnsOfAnInstanceWithoutACheck() {
    log.start();
    web.node
        .run(
            new AgentlessRegistration(
                Optional.of(AgentlessServer.instance("a", "10.0.0.1")),
                List.of(),
                false,
                Registrant.UNKNOWN,
                Duration.ZERO))
        .join();
    assertThat(lines()).hasSize(2).last().asString().contains("service=a", "has no health check");
  }
}
