package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.node.Retry.succeed;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Servers behind a load balancer get the setting for agentless registration together with their
/// upgrade, as with the Helm chart. They run the previous release at a state version without
/// agentless instances, so each of them has its own copy of an instance until it is finalized.
@FaultTier
class AgentlessUpgradeTest {
  private static final String VIRTUAL_NODE = "_agentless";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void registersLocallyUntilTheUpgradeIsFinalizedAndThenDropsTheLocalCopies() {
    Distribution older = Distribution.previous(folder);
    Distribution oldest = Distribution.withSecondStateVersion(folder);
    var launched = new AtomicInteger();
    UnaryOperator<NodeSettings> firstIsOldest =
        it -> it.running(launched.getAndIncrement() == 0 ? oldest : older).withAccessControl();
    try (Cluster cluster = Cluster.start(folder, 3, firstIsOldest)) {
      List<Node> servers = cluster.nodes();
      Node first = servers.getFirst();
      restart(first, first.settings().running(older), servers);
      List<String> names = servers.stream().map(server -> server.settings().name()).toList();
      NodeSettings beforeUpgrade = first.settings();
      servers.forEach(server -> register(server, "web"));
      register(first, "untouched");

      for (Node server : servers) {
        restart(server, upgraded(server), servers);
        register(server, "web");
        assertThat(nodeOfNewSession(server)).isEqualTo(server.settings().name());
      }
      servers.forEach(server -> register(server, "early"));
      awaitNodes(first, "early", names);
      awaitNodes(first, "web", names);

      assertRefusesExplicitRequests(first);
      assertThat(succeed("read the version", () -> first.client().get("/v1/operator/upgrade")))
          .containsPattern("\"StateVersion\": ?2");
      restart(first, beforeUpgrade, servers);
      restart(first, upgraded(first), servers);

      succeed("finalize", () -> first.client().post("/v1/operator/upgrade/finalize", ""));
      Node absent = servers.getLast();
      absent.terminate();
      register(first, "web");
      assertThat(nodeOfNewSession(first)).isEqualTo(VIRTUAL_NODE);
      awaitNodes(first, "web", List.of(VIRTUAL_NODE, absent.settings().name()));
      absent.start();
      awaitNodes(first, "web", List.of(VIRTUAL_NODE));

      // Without the setting, an agent would load a copy that is still saved, and keep it.
      restart(first, beforeUpgrade.running(Distribution.current()), servers);
      assertThat(
              KvJson.tree(
                      succeed("list the services", () -> first.client().get("/v1/agent/services")))
                  .fieldNames())
          .toIterable()
          .containsExactlyInAnyOrder("early", "untouched");
      awaitNodes(first, "web", List.of(VIRTUAL_NODE));
      awaitNodes(first, "early", names);
      Replicas.assertAgree(servers);
    }
  }

  private static void assertRefusesExplicitRequests(Node server) {
    for (Answer answer :
        List.of(
            server.client().put("/v1/agent/service/register?agentless", "{\"Name\":\"web\"}"),
            server
                .client()
                .put("/v1/session/create", "{\"Node\":\"_agentless\",\"TTL\":\"1h\"}"))) {
      assertThat(answer.reply().status()).isEqualTo(400);
      assertThat(answer.reply().body()).contains("consul operator upgrade finalize");
    }
  }

  private static NodeSettings upgraded(Node server) {
    return server
        .settings()
        .running(Distribution.current())
        .with("agentless", "{ enabled = true }");
  }

  private static void restart(Node server, NodeSettings settings, List<Node> all) {
    server.terminate();
    server.change(settings);
    server.start();
    WriteAvailability.untilAllTakeWrites(all);
  }

  private static void register(Node server, String name) {
    String service =
        """
        {"Name":"%s","Address":"192.0.2.1","Port":80,"Check":{"TTL":"1h","Status":"passing"}}
        """
            .formatted(name);
    succeed("register", () -> server.client().put("/v1/agent/service/register", service));
  }

  private static String nodeOfNewSession(Node server) {
    String created =
        succeed(
            "create a session",
            () -> server.client().put("/v1/session/create", "{\"TTL\":\"1h\"}"));
    String info = "/v1/session/info/" + KvJson.tree(created).path("ID").asText();
    return KvJson.tree(succeed("read the session", () -> server.client().get(info)))
        .findPath("Node")
        .asText();
  }

  /// Waits until exactly these nodes have an instance of the service.
  private static void awaitNodes(Node asked, String service, List<String> expected) {
    Supplier<List<String>> nodes =
        () ->
            KvJson.tree(
                    succeed(
                        "read the catalog",
                        () -> asked.client().get("/v1/catalog/service/" + service)))
                .findValuesAsText("Node")
                .stream()
                .sorted()
                .toList();
    Await.until(
        TimeLimits.HANG,
        () -> nodes.get().equals(expected.stream().sorted().toList()),
        () -> service + " is on " + expected + " instead of " + nodes.get() + asked.tail());
  }
}
