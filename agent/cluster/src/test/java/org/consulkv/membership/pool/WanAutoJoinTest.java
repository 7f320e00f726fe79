package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.environment.AgentException;
import org.consulkv.gossip.swim.Address;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class WanAutoJoinTest {
  private final VirtualTime time = new VirtualTime();
  private final GossipServerDirectory servers = new GossipServerDirectory("dc1");
  private final Set<String> inWan = new HashSet<>(Set.of("n1.dc1"));
  private final List<Address> joined = new ArrayList<>();
  private boolean reachable = true;

  @Test
  void joinsNewServersToTheWanPool() {
    try (WanAutoJoin flood = start()) {
      servers.onChange(flood::joinMissing);
      servers.onPoolEvent(
          PoolMember.joined("n1", "10.0.0.1", PoolMember.server("dc1", "1")), false);
      servers.onPoolEvent(
          PoolMember.joined("n2", "10.0.0.2", PoolMember.server("dc1", "2")), false);
      assertThat(joined).containsExactly(Address.of("10.0.0.2", 8302));
    }
  }

  @Test
  void retriesUntilTheServerIsAMember() {
    reachable = false;
    servers.onPoolEvent(PoolMember.joined("n2", "10.0.0.2", PoolMember.server("dc1", "2")), false);
    try (WanAutoJoin _ = start()) {
      time.advance(Duration.ofSeconds(130));
      assertThat(joined).hasSize(2);
      inWan.add("n2.dc1");
      time.advance(Duration.ofMinutes(5));
      assertThat(joined).hasSize(2);
    }
  }

  @Test
  void ignoresFailedServersAndThoseWithoutAWanPool() {
    Map<String, String> tags = PoolMember.server("dc1", "2");
    tags.remove("wan_join_port");
    servers.onPoolEvent(PoolMember.joined("n2", "10.0.0.2", tags), false);
    servers.onPoolEvent(PoolMember.failed("n3", "10.0.0.3", PoolMember.server("dc1", "3")), false);
    try (WanAutoJoin flood = start()) {
      flood.joinMissing();
      assertThat(joined).isEmpty();
    }
  }

  private WanAutoJoin start() {
    return new WanAutoJoin(
        servers::servers, () -> inWan, this::join, time, new SeededRandomSource(1), Runnable::run);
  }

  private void join(Address address) {
    joined.add(address);
    if (!reachable) {
      throw new AgentException("not there");
    }
  }
}
