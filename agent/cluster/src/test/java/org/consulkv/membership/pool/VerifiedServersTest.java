package org.consulkv.membership.pool;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.ServerInfo;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VerifiedServersTest {
  private static final Member SERVER = member("s2", "10.0.0.2", "id2");
  private static final Member MOVED = member("s2", "10.0.0.9", "id2");

  private final VirtualTime time = new VirtualTime();
  private final GossipServerDirectory gossip = new GossipServerDirectory("dc1");
  private final Map<InetSocketAddress, ServerInfo> answers = new HashMap<>();
  private final List<InetSocketAddress> calls = new ArrayList<>();
  private VerifiedServers servers = start(true);

  @Test
  void ignoresAMemberUntilItAnswersAsAServer() {
    announce(SERVER);
    assertThat(servers.servers()).isEmpty();
    assertThat(servers.withUnverified()).extracting(ServerInfo::voter).containsExactly(false);

    runs(SERVER);
    time.advance(ofSeconds(2));

    assertThat(servers.servers()).containsExactly(info(SERVER));
    assertThat(servers.withUnverified()).containsExactly(info(SERVER));
  }

  @Test
  void makesNoCallsWhileGossipAgrees() {
    known(SERVER);
    time.advance(ofMinutes(5));
    assertThat(calls).hasSize(1);
  }

  @Test
  void keepsWhatAServerSaysOfItselfWhateverGossipSays() {
    known(SERVER);
    List<Member> forged =
        new ArrayList<>(List.of(server(MemberStatus.FAILED), server(MemberStatus.LEFT), MOVED));
    Map.of(
            "role",
            "node",
            "id",
            "other",
            "port",
            "1",
            "read_replica",
            "1",
            "expect",
            "9",
            "bootstrap",
            "1")
        .forEach((tag, value) -> {
          Map<String, String> tags = new HashMap<>(SERVER.tags());
          tags.put(tag, value);
          forged.add(PoolMember.of("s2", "10.0.0.2", tags, MemberStatus.ALIVE));
        });

    for (Member member : forged) {
      announce(member);
      time.advance(ofMinutes(1));
      assertThat(servers.servers()).as(member.toString()).containsExactly(info(SERVER));
    }
  }

  @Test
  void usesANewAddressOnlyWhenTheOldOneNoLongerAnswers() {
    known(SERVER);
    known(MOVED);
    assertThat(servers.addressOf("id2")).hasValue(info(SERVER).address());

    answers.remove(info(SERVER).address());
    time.advance(ofSeconds(2));

    assertThat(servers.addressOf("id2")).hasValue(info(MOVED).address());
  }

  @Test
  void doesNotUseAProxyOfAServer() {
    known(SERVER);
    answers.clear();
    answers.put(info(MOVED).address(), info(SERVER));

    announce(MOVED);
    assertThat(servers.servers()).containsExactly(info(SERVER));
    time.advance(ofSeconds(15));

    assertThat(servers.servers()).containsExactly(info(SERVER).notAlive());
  }

  @Test
  void believesAFailureOfAServerThatDoesNotAnswer() {
    known(SERVER);
    answers.clear();

    announce(server(MemberStatus.FAILED));
    assertThat(servers.servers()).containsExactly(info(SERVER).notAlive());

    known(SERVER);
    assertThat(servers.servers()).containsExactly(info(SERVER));
  }

  @Test
  void believesAServerThatHasLeftAndStillAnswers() {
    known(SERVER);
    known(server(MemberStatus.LEFT));
    runs(SERVER); // as a cluster of its own
    time.advance(ofMinutes(1));

    assertThat(servers.servers()).containsExactly(info(SERVER).notAlive());
  }

  @Test
  void forgetsAServerThatWasRemovedFromThePool() {
    known(SERVER);
    answers.clear();

    gossip.onPoolEvent(new PoolEvent.Reaped(SERVER), false);
    time.advance(ofSeconds(1));

    assertThat(servers.servers()).isEmpty();
  }

  @Test
  void noOtherMemberCanHaveTheIdOfThisServer() {
    Member self = member("s1", "10.0.0.1", "id1");
    announce(self);
    known(member("clone", "10.0.0.9", "id1"));

    assertThat(servers.servers()).containsExactly(info(self));
  }

  @Test
  void aClientAgentCallsOnlyAServerThatGossipTakesAway() {
    servers.close();
    servers = start(false);
    known(SERVER);
    assertThat(calls).isEmpty();

    for (Member forged : List.of(server(MemberStatus.LEFT), MOVED)) {
      announce(forged);
      assertThat(servers.servers()).containsExactly(info(SERVER));
    }
    answers.clear();
    announce(server(MemberStatus.FAILED));
    assertThat(servers.servers()).containsExactly(info(SERVER).notAlive());

    calls.clear();
    announce(SERVER);
    assertThat(servers.servers()).containsExactly(info(SERVER));
    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void usesNoServerOfAnOldReleaseButLetsItDelayABootstrap(boolean isServer) {
    servers.close();
    servers = start(isServer);

    announce(PoolMember.of("s2", "10.0.0.2", ofOldRelease("dc1"), MemberStatus.ALIVE));
    gossip.onPoolEvent(PoolMember.joined("s3.dc2", "10.0.0.3", ofOldRelease("dc2")), true);
    time.advance(ofMinutes(1));

    assertThat(servers.servers()).isEmpty();
    assertThat(servers.servers("dc2")).isEmpty();
    assertThat(servers.withUnverified()).extracting(ServerInfo::name).containsExactly("s2");

    known(SERVER);
    gossip.onPoolEvent(
        PoolMember.joined("s3.dc2", "10.0.0.3", PoolMember.server("dc2", "id2")), true);
    assertThat(servers.servers()).containsExactly(info(SERVER));
    assertThat(servers.servers("dc2")).hasSize(1);
  }

  private static Map<String, String> ofOldRelease(String datacenter) {
    Map<String, String> tags = PoolMember.server(datacenter, "id2");
    tags.put("ckv", "2.2.0 32ee92f2");

    return tags;
  }

  private VerifiedServers start(boolean server) {
    return new VerifiedServers(
        new VerifiedServers.Self("id1", "s1", "dc1", server),
        gossip,
        this::describe,
        _ -> true,
        time,
        time,
        new SeededRandomSource(1));
  }

  private void known(Member member) {
    runs(member);
    announce(member);
  }

  private void runs(Member member) {
    answers.put(info(member).address(), info(member));
  }

  private void announce(Member member) {
    gossip.onPoolEvent(new PoolEvent.Updated(member), false);
    time.advance(ofSeconds(1));
  }

  private CompletableFuture<ServerInfo> describe(InetSocketAddress address) {
    calls.add(address);
    ServerInfo answer = answers.get(address);
    return answer == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no answer"))
        : CompletableFuture.completedFuture(answer);
  }

  private static Member member(String name, String ip, String id) {
    return PoolMember.of(name, ip, PoolMember.server("dc1", id), MemberStatus.ALIVE);
  }

  private static Member server(MemberStatus status) {
    return PoolMember.of("s2", "10.0.0.2", SERVER.tags(), status);
  }

  private static ServerInfo info(Member member) {
    return MemberTags.server(member, false).orElseThrow();
  }
}
