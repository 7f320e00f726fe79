package org.consulkv.telemetry.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// The requests of these tests began hours ago, so the speed of the machine does not matter.
@Isolated
class RequestLogTest {
  private static final long HOUR = Duration.ofHours(1).toNanos();

  private final VirtualTime time = new VirtualTime();
  private final Logger logger = (Logger) LoggerFactory.getLogger("agent");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final long start = RequestTrace.nowNanos() - 10 * HOUR;
  private Duration threshold = Duration.ofHours(1);
  private int slow;
  private final RequestLog log = new RequestLog(() -> threshold, () -> slow++, time);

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

  @Test
  void reportsPhasesThatAddUpToTheDuration() {
    RequestTrace trace = began(Phase.QUEUE);
    trace.enter(Phase.DISK, start + HOUR);
    trace.enter(Phase.REPLICATION, start); // attributed time stays where it is
    trace.enter(Phase.APPLY, start + 8 * HOUR);

    finish(trace);

    assertThat(details(logged.list.getFirst()))
        .contains("queue=3600000.0ms", "replication=25200000.0ms", "slowest_phase=replication")
        .noneMatch(detail -> detail.startsWith("disk="));
    assertThat(trace.nanosIn(Phase.APPLY)).isEqualTo(trace.totalNanos() - 8 * HOUR);
  }

  @Test
  void aWaitIsNoSlowness() {
    finish(began(Phase.WAIT));

    assertThat(logged.list).isEmpty();
    assertThat(slow).isZero();
  }

  @Test
  void theTimeAfterAWaitIs() {
    RequestTrace trace = began(Phase.WAIT);
    trace.enter(Phase.EXECUTION, start + 8 * HOUR);

    finish(trace);

    assertThat(details(logged.list.getFirst())).contains("slowest_phase=execution");
  }

  @Test
  void anOpenStreamKeepsWaitingWhileItsPollsWork() {
    RequestTrace trace = began(Phase.WAIT);
    trace.waitUntilEnd();
    trace.enter(Phase.EXECUTION, start);

    finish(trace);

    assertThat(logged.list).isEmpty();
  }

  @Test
  void usesTheCurrentThreshold() {
    threshold = Duration.ZERO;
    finish(began(Phase.DISK));
    threshold = Duration.ofDays(1);
    finish(began(Phase.DISK));
    assertThat(logged.list).isEmpty();

    threshold = Duration.ofHours(9);
    finish(began(Phase.DISK));
    assertThat(logged.list).hasSize(1);
  }

  @Test
  void countsARequestOnce() {
    RequestTrace trace = began(Phase.DISK);
    finish(trace);
    finish(trace);

    assertThat(slow).isOne();
  }

  @Test
  void reportsHowManyWarningsItHasSuppressed() {
    for (int i = 0; i < 100; i++) {
      finish(began(Phase.DISK));
    }
    int warnings = logged.list.size();
    time.advance(RequestLog.INTERVAL);

    assertThat(warnings).isBetween(RequestLog.BURST, 99);
    assertThat(details(logged.list.getLast())).containsExactly("suppressed=" + (100 - warnings));
    assertThat(slow).isEqualTo(100);
  }

  @Test
  void ignoresTheWritesOfAgentsWhileItWarmsUp() {
    log.finishCall(began(Phase.DISK), "catalog.change", "");
    assertThat(logged.list).isEmpty();

    time.advance(RequestLog.WARM_UP);
    log.finishCall(began(Phase.DISK), "catalog.change", "");

    assertThat(details(logged.list.getFirst())).contains("method=catalog.change");
  }

  private RequestTrace began(Phase phase) {
    return new RequestTrace(1, 2, phase, start);
  }

  private void finish(RequestTrace trace) {
    log.finish(trace, logger, org.slf4j.event.Level.DEBUG, UnaryOperator.identity());
  }

  private static List<String> details(ILoggingEvent event) {
    return event.getKeyValuePairs().stream().map(pair -> pair.key + "=" + pair.value).toList();
  }
}
