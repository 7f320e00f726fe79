package org.consulkv.runtime.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.Set;
import org.consulkv.ports.LogStatus.Peer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class MajorityLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("agent.server");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final MajorityLog log = new MajorityLog(id -> "node-" + id);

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

  private static Peer voter(String id) {
    return new Peer(id, "", true);
  }

  @Test
  void namesTheMissingVotersOnceAndReportsTheReturnOfALeader() {
    List<Peer> peers = List.of(voter("a"), voter("c"), voter("b"), new Peer("replica", "", false));
    log.lacksLeader(peers, Set.of("a", "replica")::contains);
    log.lacksLeader(peers, Set.of("a")::contains);
    log.hasLeader();
    log.hasLeader();

    assertThat(logged.list)
        .extracting(ILoggingEvent::getLevel)
        .containsExactly(Level.ERROR, Level.INFO);
    assertThat(logged.list.getFirst().getKeyValuePairs().toString())
        .contains("missing=\"node-b,node-c\"", "reachable=\"1\"", "needed=\"2\"");
  }

  @Test
  void isSilentBeforeTheBootstrapAndDuringAnElectionWithAMajority() {
    log.lacksLeader(List.of(), _ -> false);
    log.lacksLeader(List.of(voter("a"), voter("b"), voter("c")), Set.of("a", "b")::contains);
    log.hasLeader();

    assertThat(logged.list).isEmpty();
  }
}
