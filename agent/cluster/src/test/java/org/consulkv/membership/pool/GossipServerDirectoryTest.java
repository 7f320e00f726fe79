package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.Map;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.ServerInfo;
import org.junit.jupiter.api.Test;

class GossipServerDirectoryTest {
  private final GossipServerDirectory servers = new GossipServerDirectory("dc1");
  private int changes;

  @Test
  void readsTheTagsOfAServer() {
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    tags.put("expect", "3");
    servers.onPoolEvent(PoolMember.joined("n1", "10.0.0.1", tags), false);
    ServerInfo server = servers.byId("id1").orElseThrow();
    assertThat(server.name()).isEqualTo("n1");
    assertThat(server.address()).isEqualTo(new InetSocketAddress("10.0.0.1", 8300));
    assertThat(server.alive()).isTrue();
    assertThat(server.voter()).isTrue();
    assertThat(server.expect()).isEqualTo(3);
    assertThat(server.bootstrap()).isFalse();
  }

  @Test
  void ignoresClientAgentsAndOtherPrograms() {
    servers.onPoolEvent(PoolMember.joined("c1", "10.0.0.1", Map.of("role", "node")), false);
    servers.onPoolEvent(PoolMember.joined("s1", "10.0.0.2", Map.of()), false);
    servers.onPoolEvent(
        PoolMember.joined("x", "10.0.0.3", Map.of("role", "consul", "dc", "dc1", "port", "x")),
        false);
    assertThat(servers.servers()).isEmpty();
  }

  @Test
  void recognizesAReadReplica() {
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    tags.put("read_replica", "1");
    servers.onPoolEvent(PoolMember.joined("n1", "10.0.0.1", tags), false);
    assertThat(servers.servers()).extracting(ServerInfo::voter).containsExactly(false);
  }

  @Test
  void prefersTheServerThatIsAliveOfTwoWithTheSameId() {
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    servers.onPoolEvent(PoolMember.joined("new", "10.0.0.2", tags), false);
    servers.onPoolEvent(PoolMember.failed("old", "10.0.0.1", tags), false);
    assertThat(servers.byId("id1").orElseThrow().name()).isEqualTo("new");
    servers.onPoolEvent(PoolMember.failed("new", "10.0.0.2", tags), false);
    servers.onPoolEvent(PoolMember.joined("old", "10.0.0.1", tags), false);
    assertThat(servers.byId("id1").orElseThrow().name()).isEqualTo("old");
  }

  @Test
  void findsOtherDatacentersInTheWanPool() {
    servers.onPoolEvent(
        PoolMember.joined("n1", "10.0.0.1", PoolMember.server("dc1", "id1")), false);
    servers.onPoolEvent(
        PoolMember.joined("n1.dc1", "10.0.0.1", PoolMember.server("dc1", "id1")), true);
    servers.onPoolEvent(
        PoolMember.joined("n9.dc2", "10.9.0.1", PoolMember.server("dc2", "id9")), true);
    assertThat(servers.datacenters()).containsExactly("dc1", "dc2");
    assertThat(servers.servers("dc2")).extracting(ServerInfo::name).containsExactly("n9");
    assertThat(servers.servers("dc1")).hasSize(1);
    assertThat(servers.byId("id9")).isEmpty();
  }

  @Test
  void removesReapedMembers() {
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    servers.onPoolEvent(PoolMember.failed("n1", "10.0.0.1", tags), false);
    servers.onPoolEvent(
        new PoolEvent.Reaped(PoolMember.of("n1", "10.0.0.1", tags, MemberStatus.FAILED)), false);
    assertThat(servers.servers()).isEmpty();
  }

  @Test
  void notifiesListenersOfChangesOnly() {
    servers.onChange(() -> changes++);
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    servers.onPoolEvent(PoolMember.joined("n1", "10.0.0.1", tags), false);
    servers.onPoolEvent(PoolMember.joined("n1", "10.0.0.1", tags), false);
    servers.onPoolEvent(PoolMember.joined("c1", "10.0.0.7", Map.of()), false);
    assertThat(changes).isEqualTo(1);
  }

  @Test
  void ignoresServersOfConsulInBothPools() {
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    tags.remove("ft_consul_kv");
    servers.onPoolEvent(PoolMember.joined("n1", "10.0.0.1", tags), false);
    tags.put("dc", "dc2");
    servers.onPoolEvent(PoolMember.joined("n1.dc2", "10.0.0.1", tags), true);

    assertThat(servers.servers()).isEmpty();
    assertThat(servers.datacenters()).containsExactly("dc1");
  }

  @Test
  void ignoresAServerWithAnInvalidPort() {
    Map<String, String> tags = PoolMember.server("dc1", "id1");
    tags.put("port", "65536");
    servers.onPoolEvent(PoolMember.joined("n1", "10.0.0.1", tags), false);

    assertThat(servers.servers()).isEmpty();
  }
}
