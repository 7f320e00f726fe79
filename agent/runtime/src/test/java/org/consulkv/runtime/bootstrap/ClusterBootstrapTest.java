package org.consulkv.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class ClusterBootstrapTest {
  private static final Duration SOON = Duration.ofSeconds(5);
  private static final Duration LATER = Duration.ofMinutes(2);

  private final BootstrapSimulation servers = new BootstrapSimulation(1);

  @Test
  void startsAClusterWhenThereAreEnoughServers() {
    servers.start("b", 3);
    servers.start("a", 3);
    servers.time.advance(SOON);
    assertThat(servers.serving()).isEmpty();
    servers.start("c", 3);
    servers.time.advance(SOON);
    assertThat(servers.serving().values()).containsExactly(List.of("a", "b", "c"));
  }

  @Test
  void logsTheServerThatDoesNotAnswer() {
    Logger logger = (Logger) LoggerFactory.getLogger(ClusterBootstrap.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logger.setLevel(Level.INFO);
    logged.start();
    logger.addAppender(logged);
    try {
      servers.starting.add("c");
      servers.start("a", 3);
      servers.start("b", 3);
      servers.start("c", 3);
      servers.time.advance(SOON);
      assertThat(logged.list)
          .extracting(event -> event.getFormattedMessage() + event.getKeyValuePairs())
          .contains("waiting for a server to respond[server=\"c\"]")
          .noneMatch(message -> message.contains("Exception"));

      servers.starting.clear();
      servers.time.advance(SOON);
      assertThat(servers.serving()).hasSize(1);
    } finally {
      logger.detachAppender(logged);
      logger.setLevel(null);
    }
  }

  @Test
  void continuesSoonAfterAStartingServerAnswers() {
    servers.starting.add("c");
    for (String id : List.of("c", "b", "a")) {
      servers.start(id, 3);
    }
    servers.time.advance(Duration.ofMillis(100));

    servers.starting.clear();
    servers.time.advance(Duration.ofMillis(100));

    assertThat(servers.serving()).hasSize(1);
  }

  @Test
  void retriesUntilTheLogReturnsItsMembers() {
    servers.withoutLog.add("a");
    for (String id : List.of("a", "b", "c")) {
      servers.start(id, 3);
    }
    servers.time.advance(SOON);
    servers.withoutLog.clear();
    servers.time.advance(SOON);
    assertThat(servers.serving().values()).containsExactly(List.of("a", "b", "c"));
  }

  @Test
  void startsAClusterOfTheExpectedNumberOfServers() {
    for (String id : List.of("a", "b", "c", "d", "e")) {
      servers.start(id, 3);
    }
    servers.time.advance(SOON);
    assertThat(servers.serving().values())
        .singleElement()
        .satisfies(voters -> assertThat(voters).hasSize(3));
  }

  @Test
  void ignoresServersThatExpectAnotherNumber() {
    servers.start("a", 3);
    servers.start("b", 3);
    servers.start("c", 5);
    servers.time.advance(LATER);
    assertThat(servers.serving()).isEmpty();
  }

  @Test
  void acceptsCommandsWhenAnotherLeaderAddedTheLastServer() {
    var first = servers.start("a", 3);
    servers.start("b", 3);
    var late = servers.start("c", 3);
    servers.time.advance(Duration.ofMillis(515)); // the votes are given
    late.kill();
    servers.time.advance(SOON);
    first.follows("c");
    servers.time.advance(SOON);
    assertThat(first.serves).isTrue();
  }

  @Test
  void acceptsNoCommandsWhileAServerIsMissing() {
    servers.start("a", 3);
    servers.start("b", 3);
    var late = servers.start("c", 3);
    servers.time.advance(Duration.ofMillis(515)); // the votes are given
    late.kill();
    servers.time.advance(LATER);
    assertThat(servers.serving()).isEmpty();
    late.restart();
    servers.time.advance(LATER);
    assertThat(servers.serving().values()).containsExactly(List.of("a", "b", "c"));
  }

  @Test
  void continuesAfterARestart() {
    var first = servers.start("a", 3);
    servers.start("b", 3);
    servers.start("c", 3);
    servers.cut("a", "c");
    servers.time.advance(SOON);
    servers.cut.clear();
    servers.time.advance(Duration.ofMillis(515));
    first.kill();
    servers.time.advance(Duration.ofSeconds(1));
    first.restart();
    servers.time.advance(LATER);
    assertThat(servers.serving()).hasSize(1);
  }

  @Test
  void startsNoClusterNextToAnExistingOne() {
    for (String id : List.of("a", "b", "c")) {
      servers.start(id, 3);
    }
    servers.time.advance(SOON);
    for (String id : List.of("0", "1", "2")) {
      servers.start(id, 3);
    }
    servers.time.advance(LATER);
    assertThat(servers.serving()).hasSize(1);
  }

  @SeededTest(runs = 50)
  void startsAClusterDespiteASplitVote(Gen gen) {
    BootstrapSimulation simulation = new BootstrapSimulation(gen.number());
    simulation.slow.addAll(List.of("a>d", "b>c"));
    simulation.cut("a", "b");
    for (String id : List.of("a", "b", "c", "d")) {
      simulation.start(id, 3);
    }
    simulation.time.advance(Duration.ofSeconds(30));
    assertThat(simulation.serving().values())
        .singleElement()
        .satisfies(voters -> assertThat(voters).hasSize(3).contains("c", "d"));
  }

  @Test
  void startsAClusterAsSoonAsTheLastServerIsSeen() {
    servers.start("b", 3);
    servers.start("c", 3);
    servers.time.advance(SOON);
    servers.start("a", 3);
    servers.time.advance(Duration.ofMillis(100));
    servers.one("a").startRound();
    servers.time.advance(Duration.ofMillis(100));
    assertThat(servers.serving()).hasSize(1);
  }

  @SeededTest(runs = 300)
  void neverStartsTwoClustersWithoutTwiceTheExpectedServers(Gen gen) {
    BootstrapSimulation simulation = new BootstrapSimulation(gen.number());
    List<String> ids = List.of("a", "b", "c", "d", "e");
    for (String id : ids) {
      simulation.start(id, 3);
    }
    for (int step = 0; step < gen.size(); step++) {
      String one = gen.oneOf(ids);
      String other = gen.oneOf(ids);
      switch (gen.below(5)) {
        case 0 -> simulation.one(one).kill();
        case 1 -> restart(simulation, one);
        case 2 -> simulation.cut(one, other);
        case 3 -> simulation.cut.clear();
        default -> {}
      }
      simulation.time.advance(Duration.ofMillis(1 + gen.below(700)));
      assertThat(simulation.serving().size()).isLessThan(2);
    }
  }

  @SeededTest(runs = 100)
  void startsAClusterAfterAllFaultsHaveEnded(Gen gen) {
    BootstrapSimulation simulation = new BootstrapSimulation(gen.number());
    List<String> ids = List.of("a", "b", "c");
    ids.forEach(id -> simulation.start(id, 3));
    for (int step = 0; step < gen.size(); step++) {
      String one = gen.oneOf(ids);
      if (gen.onceIn(2)) {
        simulation.cut(one, gen.oneOf(ids));
      } else {
        simulation.one(one).kill();
      }
      simulation.time.advance(Duration.ofMillis(1 + gen.below(400)));
      ids.forEach(id -> restart(simulation, id));
      simulation.cut.clear();
    }
    simulation.time.advance(LATER);
    assertThat(simulation.serving()).hasSize(1);
  }

  private static void restart(BootstrapSimulation simulation, String id) {
    if (!simulation.one(id).running) {
      simulation.one(id).restart();
    }
  }
}
