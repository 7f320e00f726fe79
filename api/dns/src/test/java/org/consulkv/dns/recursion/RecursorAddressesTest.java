package org.consulkv.dns.recursion;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RecursorAddressesTest {
  private final Queue<Runnable> lookUps = new ArrayDeque<>();
  private String current = "10.0.0.1";
  private final RecursorAddresses addresses =
      new RecursorAddresses(_ -> Optional.of(InetAddress.ofLiteral(current)), lookUps::add);

  @Test
  void resolvesANameAgainAfterAFailureAndKeepsItsAddressMeanwhile() {
    var first = addresses.find("dns:53");
    lookUps.remove().run();
    assertThat(first).isCompletedWithValue(Optional.of(new InetSocketAddress("10.0.0.1", 53)));

    current = "10.0.0.2";
    addresses.failed("dns:53");
    addresses.failed("dns:53");
    assertThat(addresses.find("dns:53")).isCompletedWithValue(first.join());
    lookUps.remove().run();

    assertThat(addresses.find("dns:53"))
        .isCompletedWithValue(Optional.of(new InetSocketAddress("10.0.0.2", 53)));
    assertThat(lookUps).isEmpty();
  }
}
