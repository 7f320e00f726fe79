package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.pool.MemberEventPublisher.MemberEventLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class MemberEventPublisherTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.server");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final MemberEventPublisher publisher = new MemberEventPublisher(new MemberEventLog(true));

  @BeforeEach
  void listen() {
    logger.setLevel(Level.INFO);
    logged.start();
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setLevel(null);
  }

  private void receive(String event, boolean inWan) {
    publisher.onPoolEvent(new PoolEvent.User(1, event, Bytes.utf8("server-2"), false), inWan);
  }

  @Test
  void logsAnAnnouncedLeader() {
    receive("consul:new-leader", false);
    assertThat(logged.list)
        .singleElement()
        .satisfies(line -> {
          assertThat(line.getMessage()).isEqualTo("New leader elected");
          assertThat(line.getKeyValuePairs()).hasToString("[payload=\"server-2\"]");
        });
  }

  @Test
  void namesTheProcedureOnlyForAnAgentOfAnOldRelease() {
    Map.of(
            "old", Map.of("role", "node", "ckv", "2.2.0 32ee92f2"),
            "new", Map.of("role", "node", "ckv", "2.3.0 cbea8b50"),
            "of-consul", Map.of("role", "node"))
        .forEach((name, tags) ->
            publisher.onPoolEvent(PoolMember.joined(name, "10.0.0.2", tags), false));

    assertThat(logged.list)
        .filteredOn(line -> line.getLevel().equals(Level.WARN))
        .singleElement()
        .satisfies(line -> {
          assertThat(line.getMessage()).contains("stop all agents", "on the same data");
          assertThat(line.getKeyValuePairs().getFirst()).hasToString("node=\"old\"");
        });
  }

  @Test
  void ignoresOtherEventsAndOtherDatacenters() {
    receive("consul:other", false);
    receive("consul:new-leader", true);
    assertThat(logged.list).isEmpty();
  }
}
