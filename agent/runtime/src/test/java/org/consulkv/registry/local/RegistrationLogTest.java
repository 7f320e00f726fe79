package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.checks.result.CheckStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// The lines that an agent logs about its services, including those about their checks.
@Isolated
class RegistrationLogTest {
  private final SimulatedAgent agent = new SimulatedAgent();
  private final Registrations registrations = agent.registrations;
  private final Logger logger = (Logger) LoggerFactory.getLogger("agent");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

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

  private void register(String id) {
    agent.service(
        """
        {"ID": "%1$s", "Name": "web", "Port": 80, "Check": {"CheckID": "%1$s", "TTL": "1m"}}
        """
            .formatted(id));
  }

  private List<String> lines() {
    return logged.list.stream()
        .map(line ->
            line.getKeyValuePairs().stream()
                .map(pair -> pair.key + "=" + pair.value)
                .collect(Collectors.joining(" ", line.getFormattedMessage() + ": ", "")))
        .toList();
  }

  @Test
  void logsEachChangeOnceWithItsReason() {
    register("a");
    register("a");
    registrations.heartbeat("a", CheckStatus.CRITICAL, StartingOutput.TEXT);
    registrations.heartbeat("a", CheckStatus.CRITICAL, "http://me:secret@db/ refused");
    registrations.heartbeat("a", CheckStatus.CRITICAL, "still refused");
    registrations.heartbeat("a", CheckStatus.PASSING, "fine");
    registrations.deregisterService("a");
    assertThat(lines())
        .containsExactly(
            "registered service: service=a name=web address= port=80",
            "Check status updated: check=a service=a status=starting",
            "Check is now critical: check=a service=a output=http://db/ refused",
            "Check status updated: check=a service=a status=passing",
            "deregistered service: service=a");
  }

  @Test
  void logsNoDiscardedOutput() {
    register("a");
    agent.runners.discardOutput(true);
    registrations.heartbeat("a", CheckStatus.CRITICAL, "private");
    assertThat(lines()).last().isEqualTo("Check is now critical: check=a service=a");
  }

  @Test
  void countsTheLinesBeyondItsLimits() {
    for (int i = 0; i < 130; i++) {
      register("a" + i);
      registrations.heartbeat("a" + i, CheckStatus.CRITICAL, "refused");
    }
    agent.time.advance(Duration.ofSeconds(5));
    assertThat(lines()).hasSize(202).filteredOn(it -> it.endsWith("suppressed=30")).hasSize(2);
  }

  @Test
  void anExpiryKeepsTheReasonFromBeforeARepeatedRegistration() {
    register("a");
    registrations.heartbeat("a", CheckStatus.WARNING, "disk nearly full");
    register("a");
    agent.time.advance(Duration.ofMinutes(1));
    assertThat(lines()).last().asString().contains("TTL expired", "disk nearly full");
  }
}
