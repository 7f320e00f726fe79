package org.consulkv.limits.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.limits.connections.ConnectionSlots.Slot;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
  private static final InetAddress ALICE = InetAddress.ofLiteral("10.0.0.1");
  private static final InetAddress BOB = InetAddress.ofLiteral("10.0.0.2");

  private final ConnectionSlots slots = new ConnectionSlots(4);
  private final List<String> closed = new ArrayList<>();

  private Slot open(InetAddress client, String name) {
    return slots.open(client, () -> closed.add(name));
  }

  @Test
  void closesTheConnectionThatWasNotUsedForTheLongestTime() {
    Slot first = open(ALICE, "1");
    Slot second = open(ALICE, "2");
    open(ALICE, "3");
    open(ALICE, "4");
    first.use();

    open(ALICE, "5");
    assertThat(closed).containsExactly("2");

    second.leave();
    open(ALICE, "6");
    assertThat(closed).containsExactly("2", "3");
    assertThat(slots.size()).isEqualTo(4);
  }

  @Test
  void keepsTheConnectionsOfClientsWithFew() {
    open(BOB, "bob's");
    for (int i = 0; i < 100; i++) {
      open(ALICE, "alice's");
    }

    assertThat(closed).hasSize(97).containsOnly("alice's");
  }

  @Test
  void countsNoConnectionTwice() {
    Slot slot = open(ALICE, "1");
    slot.leave();
    slot.leave();
    slot.use();

    assertThat(slots.size()).isZero();
  }
}
