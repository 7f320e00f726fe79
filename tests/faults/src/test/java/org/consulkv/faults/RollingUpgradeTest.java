package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.workload.Load;
import org.consulkv.faults.workload.StrictClients;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.UpgradeOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Agents of the previous release are replaced by the current build, one after the other, while
/// clients write and read.
@FaultTier
@UpgradeOnly
class RollingUpgradeTest {
  private static final int CLIENTS = 9;

  private final TestScale scale = TestScale.ofThisRun();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /// Access control and TLS are on, because they add calls between the agents. The election timeout
  /// is the default: with the shortest, a pause of a busy machine deposes the leader.
  @Test
  void failsNoRequestInAnUpgradeAndADowngrade() {
    Distribution older = Distribution.previous();
    UnaryOperator<NodeSettings> deployed =
        settings ->
            settings.running(older).secured(true).with("performance", "{ raft_multiplier = 5 }");
    try (Cluster cluster = Cluster.start(folder, 3, deployed)) {
      // An agent that left would be removed from the catalog, with the sessions of its clients.
      Node client =
          cluster.startClientAgent(it -> deployed.apply(it).with("leave_on_terminate", "false"));
      client.awaitRegistered();
      List<Node> agents = Stream.concat(cluster.nodes().stream(), Stream.of(client)).toList();
      try (Load load = Load.startOn(agents, CLIENTS, scale.seed())) {
        // In the same order, so that the client agent meets servers of the other release both ways.
        for (Distribution release : List.of(Distribution.current(), older)) {
          try (StrictClients strict =
              StrictClients.start(client.client(), cluster.nodes().getLast().client())) {
            for (Node server : cluster.nodes()) {
              strict.readFrom(cluster.others(server).getFirst().client());
              replace(server, release, agents, load);
              cluster.awaitHealthy(server);
              strict.awaitProgress(100);
            }
            assertThat(strict.failures()).as("failed requests%s", cluster.tails()).isEmpty();
          }
          replace(client, release, agents, load);
        }
        load.stop();
        load.check();
      }
      Replicas.assertAgree(cluster.nodes());
    }
  }

  @Test
  void finalizesAnUpgradeOnlyWhenAllServersRunTheNewRelease() {
    Distribution older = Distribution.previous();
    Distribution next = Distribution.current();
    try (Cluster cluster =
            Cluster.start(folder, 3, settings -> settings.running(older).secured(false));
        Load load = Load.startOn(cluster.nodes(), CLIENTS, scale.seed())) {
      List<Node> servers = cluster.nodes();
      Node client = cluster.startClientAgent(settings -> settings.running(next));
      client.awaitRegistered();
      assertThat(finalizeUpgrade(client)).contains("already finalized");

      Node last = cluster.leader();
      cluster.others(last).forEach(server -> replace(server, next, servers, load));
      awaitAnswer(client, "server " + last.settings().name() + " runs an older release");
      last.terminate();
      awaitAnswer(client, "server " + last.settings().name() + " does not answer");
      last.change(last.settings().running(next));
      last.start();
      Await.until(
          TimeLimits.HANG,
          () -> body(client.client().get("/v1/internal/doctor")).contains("upgrade-not-finalized"),
          () -> "the doctor advises to finalize" + cluster.tails());
      Node follower = cluster.others(cluster.leader()).getFirst();
      assertThat(finalizeUpgrade(follower)).contains("Finalized the upgrade");
      assertThat(finalizeUpgrade(client)).contains("already finalized");
      load.stop();
      load.check();
      Replicas.assertAgree(servers);

      assertRefusesToStart(last, older);
    }
  }

  @Test
  void formsANewClusterOfBothReleases() {
    Distribution older = Distribution.previous();
    var launched = new AtomicInteger();
    UnaryOperator<NodeSettings> firstIsOlder =
        settings -> launched.getAndIncrement() == 0 ? settings.running(older) : settings;
    try (Cluster cluster = Cluster.start(folder, 3, firstIsOlder)) {
      WriteAvailability.untilAllTakeWrites(cluster.nodes());

      Replicas.assertAgree(cluster.nodes());
      assertThat(finalizeUpgrade(cluster.nodes().getLast())).contains("runs an older release");
    }
  }

  private static void assertRefusesToStart(Node server, Distribution older) {
    server.terminate();
    server.change(server.settings().running(older));
    server.launch();
    // Until it has read its log, it forwards requests to the other servers.
    assertThat(server.awaitExit()).as("exit status of the older release").isNotZero();
    assertThat(server.log()).contains("later release");
  }

  private static void awaitAnswer(Node agent, String text) {
    Await.until(
        TimeLimits.HANG,
        () -> finalizeUpgrade(agent).contains(text),
        () -> "the answer \"" + text + "\" instead of: " + finalizeUpgrade(agent));
  }

  /// The output of the command, whether or not it succeeds.
  private static String finalizeUpgrade(Node agent) {
    try {
      Process command =
          agent.command("operator", "upgrade", "finalize").redirectErrorStream(true).start();
      try (InputStream output = command.getInputStream()) {
        return new String(output.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String body(Answer answer) {
    return answer instanceof Answer.Reply reply ? reply.body() : "";
  }

  private static void replace(Node agent, Distribution by, List<Node> all, Load load) {
    agent.terminate();
    agent.change(agent.settings().running(by));
    agent.start();
    WriteAvailability.untilAllTakeWrites(all);
    long before = load.done();
    Await.until(TimeLimits.HANG, () -> load.done() > before + 200, () -> "answers" + agent.tail());
  }
}
