package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.consulkv.testkit.log.ScriptedHealth;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class ConditionLogTest {
  private final ScriptedHealth health = new ScriptedHealth();
  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.server");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void start() {
    logger.setLevel(Level.INFO);
    logged.start();
    logger.addAppender(logged);
    ConditionLog.start(new ServerConditions("a", health, id -> "node-" + id), Runnable::run);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setLevel(null);
  }

  @Test
  void logsEachCauseOnce() {
    health.set(new ServerCondition(Cause.HUNG_DISK, "2s"));
    health.set(new ServerCondition(Cause.HUNG_DISK, "3s"));
    health.set(ServerCondition.HEALTHY);

    assertThat(logged.list)
        .extracting(ILoggingEvent::getMessage)
        .containsExactly("this server is degraded", "this server is healthy again");
    assertThat(logged.list.getFirst().getKeyValuePairs().toString()).contains("hung-disk", "2s");
  }

  @Test
  void namesTheAwaitedVotersAndTheRiskOfARecovery() {
    health.set(new ServerCondition(Cause.LOST_LOG_END, "", List.of("b", "c")));
    health.set(new ServerCondition(Cause.LOST_LOG_END, "", List.of("c")));

    assertThat(logged.list.getLast().getKeyValuePairs().toString())
        .contains("awaited=\"node-c\"", "raft recover' would lose");
  }

  @Test
  void advisesToStartNoVoterThatRunsAndIsDamagedToo() {
    health.setPeer("b", new ServerCondition(Cause.DAMAGED_FILES, ""));
    health.set(new ServerCondition(Cause.DAMAGED_FILES, "", List.of("b")));

    assertThat(logged.list.getLast().getKeyValuePairs().toString())
        .contains("raft recover")
        .doesNotContain("node-b");
  }
}
