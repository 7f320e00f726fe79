package org.consulkv.faults.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.node.Retry.succeed;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/// A rolling graceful restart of the client agents, under the [DiscoveryChecker] and with locks.
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Isolated("its six agents would starve other tests")
@FaultTier
@LongFaultsOnly
class GracefulRestartTest {
  private static final int FAILED = 4;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void changesNoLookupAndReleasesNoLock() {
    Deployment deployment = Deployment.start(folder);
    try (var checker = DiscoveryChecker.start(deployment, Long.getLong("faults.seed", 1))) {
      Node server = deployment.servers().getFirst();
      for (Node client : deployment.clients()) {
        String key = "/v1/kv/locks/" + Deployment.name(client);
        String session =
            KvJson.tree(
                    succeed(
                        "create a session", () -> client.client().put("/v1/session/create", "")))
                .path("ID")
                .asString();
        succeed("lock", () -> client.client().put(key + "?acquire=" + session, ""));

        checker.restartGracefully(client, () -> awaitFailureInGossip(server, client));

        assertThat(succeed("read the lock", () -> server.client().get(key))).contains(session);
      }
    }
  }

  private static void awaitFailureInGossip(Node server, Node client) {
    Supplier<JsonNode> member =
        () ->
            KvJson.tree(succeed("list the members", () -> server.client().get("/v1/agent/members")))
                .valueStream()
                .filter(it -> it.path("Name").asString().equals(Deployment.name(client)))
                .findAny()
                .orElseThrow();
    Await.until(
        TimeLimits.HANG,
        () -> member.get().path("Status").asInt() == FAILED,
        () -> "gossip declares the agent failed: " + member.get());
    assertThat(member.get().path("Tags").has("restart_until")).isTrue();
  }
}
