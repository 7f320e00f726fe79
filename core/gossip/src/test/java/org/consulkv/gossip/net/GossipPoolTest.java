package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.PoolEvent.Joined;
import org.consulkv.gossip.serf.PoolEvent.User;
import org.consulkv.gossip.serf.QueryListener;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.gossip.swim.Address;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

class GossipPoolTest {
  @Test
  @ProcessTier
  void worksOverIpv6() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("::1");
    assertThat(NetworkInterface.getByInetAddress(loopback)).as("an interface with ::1").isNotNull();
    try (TestMember first = listeningOn("first", loopback);
        TestMember second = listeningOn("second", loopback)) {
      second.join(first.pool().address());

      assertThat(first.await(Joined.class, "second").member().address().toString())
          .startsWith("[::1]:");
      var _ = first.pool().fire("hello", Bytes.EMPTY, false);
      second.await(User.class, "hello");
    }
  }

  private static TestMember listeningOn(String name, InetAddress address) throws Exception {
    return TestMember.start(
        TestMember.config(name, new InetSocketAddress(address, 0), null, false));
  }

  @Test
  void reportsWhyJoiningFailed() throws Exception {
    try (TestMember member = TestMember.start("alone")) {
      var unreachable = List.of(Address.of("127.0.0.1", FreePort.next()));

      assertThatThrownBy(() -> member.pool().join(unreachable, false).join())
          .hasMessageContaining("Failed to join 127.0.0.1: dial tcp 127.0.0.1:")
          .hasMessageContaining("Connection refused");
    }
  }

  @Test
  void refusesUserEventsTagsAndQueriesAboveTheLimit() throws Exception {
    try (TestMember member = TestMember.start("ours")) {
      Bytes large = Bytes.owning(new byte[600]);
      QueryListener listener =
          new QueryListener() {
            @Override
            public void answered(String from, Bytes payload) {}

            @Override
            public void ended() {}
          };

      assertThatThrownBy(() -> member.pool().fire("large", large, false))
          .hasMessage("user event exceeds configured limit of 512 bytes before encoding");
      assertThatThrownBy(() -> member.pool().setTags(Map.of("k", "v".repeat(600))))
          .hasMessage("Encoded length of tags exceeds limit of 512 bytes");
      assertThatThrownBy(() ->
              member
                  .pool()
                  .query("q", Bytes.owning(new byte[1024]), QueryOptions.DEFAULT, listener))
          .hasMessage("query exceeds limit of 1024 bytes");
    }
  }

  @Test
  void requiresAnAdvertiseAddressIfItListensOnAllAddresses() {
    var everywhere = TestMember.config("ours", new InetSocketAddress(0), null, false);

    assertThatThrownBy(() ->
            GossipPool.start(
                everywhere, Keyring.NONE, new SystemClock(), new SystemRandomSource(), _ -> {}))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("advertise");
  }
}
