package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.wire.PacketCodec;
import org.consulkv.membership.Member;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Agents that move, are cloned, are forged, or failed long ago.
@ProcessTier
class MembershipTest {
  /// No failure is detected during a test.
  private static final String RARE_PROBES = " gossip_lan { probe_interval = \"600s\" }";

  private static final String SERVER = TestCluster.SERVER + RARE_PROBES;
  private static final String CLIENT = TestCluster.CLIENT + RARE_PROBES;
  private static final String ALONE = "server = true bootstrap = true";
  private static final List<String> NAMES = List.of("s1", "s2", "s3");

  @Test
  void allAgentsRestartAtOnceWithOtherPorts(@TempDir Path folder) throws IOException {
    try (TestCluster cluster = threeServers(folder)) {
      TestAgent client = cluster.start("c1", CLIENT);
      Await.until(() -> client.put("/v1/kv/a", "1").equals("200 true"));
      for (TestAgent server : cluster.agents().subList(0, 3)) {
        cluster.stop(server);
      }

      for (String name : NAMES) {
        cluster.move(name);
        cluster.start(name, SERVER);
      }
      Await.until(() ->
          cluster.agents().stream().allMatch(agent -> agent.get("/v1/kv/a?raw").equals("200 1")));
      cluster.stop(client);
      cluster.move("c1");
      TestAgent moved = cluster.start("c1", CLIENT);

      int port = moved.agent.config().ports().serfLan();
      Await.until(() -> member(cluster.agents().getFirst(), "c1").port() == port);
      assertThat(cluster.agents()).noneMatch(agent -> agent.agent.ended().isDone());
    }
  }

  @Test
  void refusesACloneOfTheLeaderButNotARenamedServer(@TempDir Path folder) throws IOException {
    try (TestCluster cluster = threeServers(folder)) {
      TestAgent leader = leader(cluster);
      TestAgent follower = cluster.follower();
      String join = "/v1/agent/join/127.0.0.1:" + follower.agent.config().ports().serfLan();
      try (TestAgent clone =
          new TestAgent("node_name = \"z\" node_id = \"%s\"".formatted(leader.agent.nodeId()))) {
        assertThat(clone.put(join, ""))
            .startsWith("500")
            .contains("has conflicting node ID '" + leader.agent.nodeId() + "' with member 'z'");
        assertThat(clone.agent.members(false)).hasSize(1);
        assertThat(follower.put("/v1/kv/a", "1")).isEqualTo("200 true");
        assertThat(follower.agent.members(false)).hasSize(3);
      }

      cluster.stop(follower);
      Files.move(cluster.data(name(follower)), cluster.data("renamed"));
      TestAgent renamed = cluster.start("renamed", SERVER);

      Await.until(() -> renamed.get("/v1/kv/a?raw").equals("200 1"));
      Await.until(() -> leader.get("/v1/operator/raft/configuration").contains("renamed"));
      Await.until(() -> !leader.get("/v1/catalog/nodes").contains('"' + name(follower) + '"'));
    }
  }

  @Test
  void forgedGossipDoesNotChangeTheServers(@TempDir Path folder) throws IOException {
    try (TestCluster cluster = threeServers(folder);
        DatagramSocket attacker = new DatagramSocket()) {
      TestAgent leader = leader(cluster);
      TestAgent follower = cluster.follower();
      Await.until(
          () -> leader.get("/v1/catalog/service/consul").split("ServicePort", -1).length == 4);
      List<TestAgent> servers = cluster.agents();
      TestAgent client = cluster.start("c1", CLIENT);
      Await.until(() ->
          servers.stream()
              .allMatch(
                  server -> client.get("/v1/agent/members").contains('"' + name(server) + '"')));
      client.awaitRegistered();
      // The leader registers the servers, and each adds its metadata with its first sync.
      Await.until(() -> !leader.get("/v1/catalog/service/consul").contains("\"NodeMeta\":null"));
      String raft = leader.get("/v1/operator/raft/configuration");
      String catalog = leader.get("/v1/catalog/service/consul");
      Map<String, String> phantom = serverTags(leader);
      phantom.put("id", "11111111-2222-3333-4444-555555555555");
      Map<String, String> foreign = new HashMap<>(phantom);
      foreign.remove("ft_consul_kv");
      foreign.put("id", "21111111-2222-3333-4444-555555555555");

      // Each is said to have left, and to have returned at another address.
      for (TestAgent server : servers) {
        send(attacker, client, hijack(server));
      }
      send(attacker, follower, hijack(leader));
      send(attacker, leader, hijack(follower));
      send(
          attacker,
          leader,
          List.of(
              alive("phantom", phantom),
              alive("foreign", foreign),
              alive("a\0b", Map.of("id", "\0")),
              alive("marker", Map.of())));

      Await.until(() -> leader.get("/v1/catalog/nodes").contains("marker"));
      assertThat(follower.put("/v1/kv/a", "1")).isEqualTo("200 true");
      assertThat(client.put("/v1/kv/a", "2")).isEqualTo("200 true");
      assertThat(leader.get("/v1/operator/raft/configuration")).isEqualTo(raft);
      assertThat(leader.get("/v1/catalog/service/consul")).isEqualTo(catalog);
      assertThat(leader.get("/v1/operator/autopilot/health")).doesNotContain("phantom", "foreign");
    }
  }

  @Test
  void forceLeaveRemovesANodeThatFailedBeforeAllOthersStarted(@TempDir Path folder)
      throws IOException {
    try (TestCluster cluster = new TestCluster(folder)) {
      TestAgent first = cluster.start("s1", ALONE);
      for (String name : List.of("dead1", "dead2")) {
        TestAgent dead = cluster.start(name, TestCluster.CLIENT);
        dead.awaitRegistered();
        cluster.stop(dead);
      }
      cluster.stop(first);
      TestAgent server = cluster.start("s1", ALONE);
      TestAgent client = cluster.start("c1", TestCluster.CLIENT);
      client.awaitRegistered();
      assertThat(server.get("/v1/catalog/nodes")).contains("dead1", "dead2");

      assertThat(server.consul("force-leave", "dead1")).isEmpty();
      assertThat(client.consul("force-leave", "-prune", "dead2")).isEmpty();

      Await.until(() -> !server.get("/v1/catalog/nodes").contains("dead"));
      assertThat(client.consul("force-leave", "never")).contains("No node found with name 'never'");
    }
  }

  private static TestCluster threeServers(Path folder) throws IOException {
    TestCluster cluster = new TestCluster(folder);
    for (String name : NAMES) {
      cluster.start(name, SERVER);
    }
    Await.until(cluster::allRead);
    return cluster;
  }

  private static TestAgent leader(TestCluster cluster) {
    return cluster.agents().stream()
        .filter(agent -> agent.agent.router().leads())
        .findFirst()
        .orElseThrow();
  }

  private static String name(TestAgent agent) {
    return agent.agent.config().node().name();
  }

  private static Member member(TestAgent asked, String name) {
    return asked.agent.members(false).stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static Map<String, String> serverTags(TestAgent server) {
    Map<String, String> tags = new HashMap<>(member(server, name(server)).tags());
    tags.put("ft_consul_kv", "yes");
    tags.put("port", Integer.toString(FreePort.next()));
    return tags;
  }

  private static List<SwimMessage> hijack(TestAgent server) {
    return List.of(
        new SwimMessage.Dead(100, name(server), name(server)),
        alive(name(server), serverTags(server)));
  }

  private static SwimMessage alive(String name, Map<String, String> tags) {
    Address address = Address.of("127.0.0.1", FreePort.next());
    return new SwimMessage.Alive(
        101, new Node(name, address, TagCodec.encode(tags), ProtocolVersions.OURS));
  }

  private static void send(DatagramSocket socket, TestAgent to, List<SwimMessage> messages)
      throws IOException {
    byte[] packet = PacketCodec.encode(messages, false, false).toArray();
    socket.send(
        new DatagramPacket(
            packet,
            packet.length,
            InetAddress.getLoopbackAddress(),
            to.agent.config().ports().serfLan()));
  }
}
