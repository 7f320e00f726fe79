package org.consulkv.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.base.binary.Bytes;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class MemberListTest {
  private int decoded;
  private final MemberList members = new MemberList(this::id, new SeededRandomSource(1));

  @Test
  void doesNotDecodeTheIdOfAnUnchangedMember() {
    add(node("a", 'x'));
    decoded = 0;

    assertThat(members.findOtherWithId(node("a", 'x'))).isNull();
    assertThat(decoded).isZero();
  }

  @Test
  void findsTheHolderOfTheNewIdOfAKnownMember() {
    add(node("a", 'x'));
    MemberEntry holder = add(node("b", 'y'));

    assertThat(members.findOtherWithId(node("a", 'y'))).isSameAs(holder);
  }

  private MemberEntry add(Node node) {
    var entry = new MemberEntry(node, 1, NodeState.ALIVE, 0);
    members.add(entry);
    return entry;
  }

  private String id(Node node) {
    decoded++;
    return node.meta().toUtf8();
  }

  private static Node node(String name, char id) {
    var address = new Address(Bytes.owning(new byte[] {10, 0, 0, 1}), 8301);
    return new Node(name, address, Bytes.owning(new byte[] {(byte) id}), ProtocolVersions.OURS);
  }
}
