package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.environment.AgentException;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.net.PoolConfig;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimConfig;
import org.consulkv.membership.pool.JoinAttempt.KnownMembers;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The members neither gossip nor probe, so each knows only what joins have brought. The servers
/// know each other, and only the second one knows `hidden`.
class JoinAttemptTest {
  private static final Duration NEVER = Duration.ofDays(3650);

  private final List<GossipPool> started = new ArrayList<>();
  private GossipPool first;
  private GossipPool second;
  private GossipPool client;

  @BeforeEach
  void startPools() throws IOException {
    first = start("first", FreePort.next());
    second = start("second", FreePort.next());
    client = start("client", FreePort.next());
    join(second, KnownMembers.JOIN, first);
    join(start("hidden", FreePort.next()), KnownMembers.JOIN, second);
    awaitMember(first, "second");
    awaitMember(second, "hidden");
  }

  @AfterEach
  void closePools() {
    started.forEach(GossipPool::close);
  }

  @Test
  void onlyAnnouncesItselfToAKnownMember() {
    assertThat(JoinAttempt.join(client, addresses(first, second), KnownMembers.SKIP, _ -> {}))
        .isEqualTo(2);

    assertThat(names(client)).containsExactlyInAnyOrder("client", "first", "second");
    awaitMember(second, "client");
  }

  @Test
  void fetchesTheMembersOfAKnownMemberForAnExplicitJoin() {
    join(client, KnownMembers.JOIN, first, second);

    assertThat(names(client)).contains("hidden");
  }

  @Test
  void joinsASeparatePool() throws IOException {
    GossipPool separate = start("separate", FreePort.next());

    join(client, KnownMembers.SKIP, first, separate);

    assertThat(names(client)).contains("first", "separate");
    awaitMember(separate, "first");
  }

  @Test
  void joinsAnotherAgentAtTheAddressOfAKnownMember() throws IOException {
    second.close();
    GossipPool successor = start("successor", second.address().port());

    join(client, KnownMembers.SKIP, first, successor);

    assertThat(names(client)).contains("successor");
  }

  @Test
  void failsForAKnownMemberThatDoesNotAnswer() {
    join(client, KnownMembers.SKIP, first);
    second.close();

    assertThatThrownBy(() -> join(client, KnownMembers.SKIP, second))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("dial tcp " + second.address() + ": connect: connection refused")
        .hasNoCause();
  }

  /// Only a join announces that a member which had left is back.
  @Test
  void skipsNothingBeforeItsOwnFirstJoin() {
    join(first, KnownMembers.JOIN, client);
    awaitMember(client, "second");

    join(client, KnownMembers.SKIP, second);

    assertThat(names(client)).contains("hidden");
  }

  private static void join(GossipPool pool, KnownMembers known, GossipPool... others) {
    assertThat(JoinAttempt.join(pool, addresses(others), known, _ -> {})).isEqualTo(others.length);
  }

  private static List<String> addresses(GossipPool... pools) {
    return Stream.of(pools).map(pool -> pool.address().toString()).toList();
  }

  private static List<String> names(GossipPool pool) {
    return pool.members().stream().map(Member::name).toList();
  }

  private static void awaitMember(GossipPool pool, String name) {
    Await.until(
        Duration.ofSeconds(30), () -> pool.member(name).isPresent(), () -> "the member " + name);
  }

  private GossipPool start(String name, int port) throws IOException {
    var silent = new SwimConfig(NEVER, NEVER, 3, 4, 6, NEVER, 3, NEVER, 4, NEVER, NEVER, 1400, 8);
    var config =
        new PoolConfig(
            SerfConfig.of(silent),
            name,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            null,
            Map.of(),
            ProtocolVersions.OURS,
            true,
            PoolConfig.EncryptionMode.FULL,
            Duration.ofSeconds(30),
            PoolConfig.MemberAdmission.ALL,
            null,
            false);
    started.add(
        GossipPool.start(
            config, Keyring.NONE, new SystemClock(), new SystemRandomSource(), _ -> {}));
    return started.getLast();
  }
}
