package org.consulkv.gossip.serf;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolSimulation.Host;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// A member stores a bounded amount of data, whatever others send.
class FloodTest {
  private static final Address ATTACKER = Address.of("10.9.9.9", 8301);

  @SeededTest(runs = 1)
  void limitsTheNumberOfMembers(Gen gen) {
    Host host = new PoolSimulation(gen, SerfConfig.LAN).start("n1");

    for (int i = 0; i < 10_000; i++) {
      receive(host, alive("m" + i, Bytes.EMPTY));
    }

    assertThat(host.serf.members()).hasSize(8192);
  }

  @SeededTest(runs = 1)
  void forgetsTheOldestFailedMemberToAdmitANewOne(Gen gen) {
    var pool = new PoolSimulation(gen, SerfConfig.LAN);
    Host host = pool.start("n1");
    for (int i = 1; i < 8192; i++) {
      receive(host, alive("m" + i, Bytes.EMPTY));
      receive(host, new SwimMessage.Dead(1, "m" + i, "other"));
    }
    pool.run(ofSeconds(40));

    receive(host, alive("new", Bytes.EMPTY));

    assertThat(host.serf.members().size()).isEqualTo(8192);
    assertThat(host.serf.find("new")).isPresent();
    assertThat(host.serf.find("m1")).isEmpty();
  }

  @SeededTest(runs = 1)
  void ignoresMembersWithOversizedNamesOrTags(Gen gen) {
    Host host = new PoolSimulation(gen, SerfConfig.LAN).start("n1");

    receive(host, alive("x".repeat(513), Bytes.EMPTY));
    receive(host, alive("tags", Bytes.owning(new byte[513])));
    receive(host, alive("a\nleave\n", Bytes.EMPTY));

    assertThat(host.serf.members()).hasSize(1);
  }

  @SeededTest(runs = 1)
  void limitsTheEventsThatItRemembers(Gen gen) {
    Host host = new PoolSimulation(gen, SerfConfig.LAN).start("n1");

    for (int i = 0; i < 20_000; i++) {
      fire(host, 1 + i / 200, "e" + i, 400);
    }
    long reported = host.count(PoolEvent.User.class);
    fire(host, 1, "e0", 400);
    fire(host, 200, "long", 2000);

    assertThat(host.serf.delegateState().length()).isLessThan(1_000_000);
    assertThat(host.count(PoolEvent.User.class)).isEqualTo(reported).isEqualTo(20_000);
  }

  @SeededTest(runs = 1)
  void limitsTheKeyring(Gen gen) throws Keyring.Refused {
    Keyring keyring = Keyring.NONE;
    for (int i = 0; i < 64; i++) {
      keyring = keyring.install(Bytes.utf8("%016d".formatted(i)));
    }
    Keyring full = keyring;

    assertThatThrownBy(() -> full.install(Bytes.utf8("x".repeat(16))))
        .hasMessage("The keyring already has 64 keys; remove one first");
  }

  private static void fire(Host host, long time, String name, int bytes) {
    var event = new SerfMessage.UserEvent(time, name, Bytes.owning(new byte[bytes]), false);
    receive(host, new SwimMessage.User(SerfCodec.encode(event)));
  }

  private static SwimMessage alive(String name, Bytes meta) {
    return new SwimMessage.Alive(1, new Node(name, ATTACKER, meta, ProtocolVersions.OURS));
  }

  private static void receive(Host host, SwimMessage message) {
    host.step(new SerfInput.Received(ATTACKER, List.of(message)));
  }
}
