package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent.Failed;
import org.consulkv.gossip.serf.PoolEvent.Joined;
import org.consulkv.gossip.serf.PoolEvent.Left;
import org.consulkv.gossip.serf.PoolEvent.NameLost;
import org.consulkv.gossip.serf.PoolEvent.QueryReceived;
import org.consulkv.gossip.serf.PoolEvent.Updated;
import org.consulkv.gossip.serf.PoolEvent.User;
import org.consulkv.gossip.serf.QueryFilter;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

@ProcessTier
class SerfInteroperabilityTest {
  @Test
  void joinsThroughASerfAgent() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real", "-tag", "role=web");
        TestMember ours = TestMember.start("ours")) {
      ours.join(serf.address());

      Member seen = ours.await(Joined.class, "real").member();
      assertThat(seen.tags()).isEqualTo(Map.of("role", "web"));
      assertThat(seen.address()).isEqualTo(serf.address());
      serf.awaitLine("EventMemberJoin: ours 127.0.0.1");
      assertThat(serf.member("ours"))
          .isEqualTo("ours " + ours.pool().address() + " alive language=java");
    }
  }

  @Test
  void acceptsASerfAgentThatJoins() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        TestMember ours = TestMember.start("ours")) {
      assertThat(serf.run("join", ours.pool().address().toString()))
          .contains("Successfully joined cluster");

      ours.await(Joined.class, "real");
      serf.awaitLine("EventMemberJoin: ours");
    }
  }

  @Test
  void learnsOfMembersThroughOthers() throws Exception {
    try (SerfAgent first = SerfAgent.start("first");
        SerfAgent second = SerfAgent.start("second");
        TestMember ours = TestMember.start("ours");
        TestMember other = TestMember.start("other")) {
      ours.join(first.address());
      other.join(ours.pool().address());
      second.run("join", other.pool().address().toString());

      first.awaitLine("EventMemberJoin: second");
      ours.await(Joined.class, "second");
      other.await(Joined.class, "second");
      second.awaitLine("EventMemberJoin: first");
    }
  }

  @Test
  void exchangesTags() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        TestMember ours = TestMember.start("ours")) {
      ours.join(serf.address());
      ours.await(Joined.class, "real");

      serf.run("tags", "-set", "colour=blue");
      assertThat(ours.await(Updated.class, "real").member().tags())
          .isEqualTo(Map.of("colour", "blue"));

      ours.pool().setTags(Map.of("colour", "red"));
      serf.awaitLine("EventMemberUpdate: ours");
      assertThat(serf.member("ours")).endsWith("colour=red");
    }
  }

  @Test
  void exchangesUserEvents() throws Exception {
    try (SerfAgent serf =
            SerfAgent.start("real", "-event-handler=user:hello=echo $SERF_USER_LTIME; cat");
        TestMember ours = TestMember.start("ours")) {
      ours.join(serf.address());
      serf.awaitLine("EventMemberJoin: ours");

      serf.run("event", "-coalesce=false", "deploy", "version 7");
      User event = ours.await(User.class, "deploy");
      assertThat(event.payload().toUtf8()).isEqualTo("version 7");
      assertThat(event.coalesce()).isFalse();

      var _ = ours.pool().fire("hello", Bytes.utf8("from java"), false);
      serf.awaitLine("Received event: user-event: hello");
      assertThat(serf.awaitLine("script output: ")).contains("script output: 2");
      serf.awaitLine("from java");
    }
  }

  @Test
  void answersQueries() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        TestMember ours = TestMember.start("ours")) {
      ours.join(serf.address());
      serf.awaitLine("EventMemberJoin: ours");
      Thread.ofVirtual()
          .start(() -> {
            var query = ours.await(QueryReceived.class, "sum").query();
            ours.pool().answer(query, Bytes.utf8("42 for " + query.from()));
          });

      String output =
          serf.run("query", "-timeout=4s", "-relay-factor=1", "-tag", "language=ja.a", "sum", "?");

      assertThat(output).contains("Ack from 'ours'", "Response from 'ours': 42 for real");
      assertThat(output).doesNotContain("'real'");
    }
  }

  @Test
  void sendsQueries() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real", "-event-handler=query:sum=cat");
        TestMember ours = TestMember.start("ours")) {
      ours.join(serf.address());
      ours.await(Joined.class, "real");

      var everyone = new QueryOptions(List.of(), true, 1, Duration.ofSeconds(4));
      assertThat(ours.query("sum", "thirteen", everyone))
          .containsExactlyInAnyOrder("ours got it", "real got it", "real: thirteen");

      var onlyOurs =
          new QueryOptions(
              List.of(new QueryFilter.Named(List.of("ours"))), true, 0, Duration.ofSeconds(1));
      assertThat(ours.query("sum", "thirteen", onlyOurs)).containsExactly("ours got it");
    }
  }

  @Test
  void seesAnAgentLeaveAndLeavesItself() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        TestMember ours = TestMember.start("ours");
        TestMember leaver = TestMember.start("leaver")) {
      ours.join(serf.address());
      leaver.join(serf.address());
      ours.await(Joined.class, "leaver");
      serf.awaitLine("EventMemberJoin: leaver");

      leaver.pool().leave().join();
      serf.awaitLine("EventMemberLeave: leaver");
      assertThat(serf.member("leaver")).contains(" left ");

      assertThat(serf.run("leave")).contains("Graceful leave complete");
      assertThat(ours.await(Left.class, "real").member().status()).isEqualTo(MemberStatus.LEFT);
    }
  }

  @Test
  void detectsAFailedAgentAndIsDetectedWhenItFails() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        SerfAgent survivor = SerfAgent.start("survivor");
        TestMember ours = TestMember.start("ours");
        TestMember victim = TestMember.start("victim")) {
      ours.join(serf.address());
      victim.join(serf.address());
      survivor.run("join", serf.address().toString());
      survivor.awaitLine("EventMemberJoin: victim");
      ours.await(Joined.class, "survivor");

      victim.crash();
      survivor.awaitLine("EventMemberFailed: victim");
      assertThat(survivor.member("victim")).contains(" failed ");
      ours.await(Failed.class, "victim");

      serf.kill();
      ours.await(Failed.class, "real");
      survivor.awaitLine("EventMemberFailed: real");

      ours.pool().forceLeave("real", false);
      ours.await(Left.class, "real");
      survivor.awaitLine("EventMemberLeave (forced): real");
      survivor.run("force-leave", "victim");
      ours.await(Left.class, "victim");
    }
  }

  @Test
  void exchangesNetworkCoordinates() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        TestMember ours = TestMember.start("ours")) {
      ours.join(serf.address());
      ours.await(Joined.class, "real");

      String estimate = serf.run("rtt", "ours", "real");
      while (!estimate.contains("rtt:")) {
        estimate = serf.run("rtt", "ours", "real");
      }

      assertThat(estimate).contains("Estimated ours <-> real rtt: ");
      Await.until(() -> ours.pool().coordinateOf("real").join().isPresent());
      var other = ours.pool().coordinateOf("real").join().orElseThrow();
      assertThat(ours.pool().coordinate().distanceTo(other)).isPositive();
    }
  }

  @Test
  void exchangesAStateThatNeedsManyReads() throws Exception {
    try (SerfAgent serf = SerfAgent.start("real");
        TestMember ours = TestMember.start("ours")) {
      for (int i = 0; i < 30; i++) {
        serf.run("event", "-coalesce=false", "e" + i, Keyring.encoded(noise(i, 300)));
        var _ = ours.pool().fire("o" + i, Bytes.utf8(Keyring.encoded(noise(-i, 300))), false);
      }

      assertThat(serf.run("join", "-replay", ours.pool().address().toString()))
          .contains("Successfully joined");

      for (int i = 0; i < 30; i++) {
        assertThat(ours.await(User.class, "e" + i).payload().toUtf8())
            .isEqualTo(Keyring.encoded(noise(i, 300)));
      }
      serf.awaitLine("user-event: o29");
    }
  }

  private static Bytes noise(int seed, int length) {
    byte[] bytes = new byte[length];
    new java.util.Random(seed).nextBytes(bytes);
    return Bytes.owning(bytes);
  }

  @Test
  void losesTheNameConflictAgainstTheFirstMember() throws Exception {
    try (SerfAgent first = SerfAgent.start("twin");
        SerfAgent judge = SerfAgent.start("judge");
        TestMember ours = TestMember.start("twin")) {
      judge.run("join", first.address().toString());
      first.awaitLine("EventMemberJoin: judge");

      ours.join(judge.address());

      ours.await(NameLost.class, "");
    }
  }
}
