package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.gossip.serf.MemberStatus.ALIVE;
import static org.consulkv.gossip.serf.MemberStatus.FAILED;

import java.util.Map;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.junit.jupiter.api.Test;

class AgentReleasesTest {
  private final AgentReleases releases = new AgentReleases();

  private Member update(String name, String ip, MemberStatus status, Map<String, String> tags) {
    Member member = PoolMember.of(name, ip, tags, status);
    releases.onPoolEvent(new PoolEvent.Updated(member));
    return member;
  }

  private Member client(String name, String ip, MemberStatus status, String release) {
    return update(name, ip, status, Map.of("role", "node", "build", release + ":7cb61f3a"));
  }

  @Test
  void takesTheOldestAgentThatIsAliveAtTheAddress() {
    client("a", "10.0.0.1", ALIVE, "1.21.4");
    client("b", "10.0.0.1", ALIVE, "1.16.4");
    client("c", "10.0.0.1", FAILED, "1.9.0");
    client("d", "10.0.0.2", ALIVE, "1.10.12");

    assertThat(releases.at("10.0.0.1")).hasToString("1.16.4");
  }

  @Test
  void assumesNoNewerFieldAtAnAddressThatGossipHasNotReported() {
    client("a", "10.0.0.1", ALIVE, "1.21.4");

    assertThat(releases.at("10.0.0.9")).isEqualTo(AgentReleases.UNKNOWN);
    assertThat(releases.at("")).isEqualTo(AgentReleases.UNKNOWN);
  }

  @Test
  void forgetsAnAgentWhoseAddressAnOlderOneMayHaveTaken() {
    client("a", "10.0.0.1", ALIVE, "1.21.4");
    client("b", "10.0.0.2", ALIVE, "1.21.4");
    Member reaped = client("c", "10.0.0.3", ALIVE, "1.21.4");
    assertThat(releases.at("10.0.0.2")).hasToString("1.21.4");

    client("b", "10.0.0.2", FAILED, "1.21.4");
    releases.onPoolEvent(new PoolEvent.Reaped(reaped));

    assertThat(releases.at("10.0.0.2")).isEqualTo(AgentReleases.UNKNOWN);
    assertThat(releases.at("10.0.0.3")).isEqualTo(AgentReleases.UNKNOWN);
  }

  @Test
  void followsADowngrade() {
    client("a", "fd00::1", ALIVE, "1.21.4");
    client("b", "fd00::2", ALIVE, "1.7.3");
    assertThat(releases.at("fd00:0:0:0:0:0:0:1")).hasToString("1.21.4");

    client("a", "fd00::1", ALIVE, "1.10.12");
    assertThat(releases.at("fd00::1")).hasToString("1.10.12");
  }

  @Test
  void takesAnUnreadableTagForTheOldestRelease() {
    client("a", "10.0.0.1", ALIVE, "1.21.4");
    client("b", "10.0.0.1", ALIVE, "custom");

    assertThat(releases.at("10.0.0.1")).isEqualTo(AgentReleases.UNKNOWN);
  }

  @Test
  void ignoresServersAndAgentsOfThisProgram() {
    update(
        "own", "10.0.0.1", ALIVE, Map.of("role", "node", "build", "1.22.100:", "ckv", "1.1.0 a"));
    update("server", "10.0.0.1", ALIVE, Map.of("role", "consul", "build", "1.21.4:"));

    assertThat(releases.at("10.0.0.1")).isEqualTo(AgentReleases.UNKNOWN);
  }
}
