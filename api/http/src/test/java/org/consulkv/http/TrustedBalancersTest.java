package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.api.ProxyProtocolConfig;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class TrustedBalancersTest {
  private final VirtualTime time = new VirtualTime();
  private final TrustedBalancers balancers =
      new TrustedBalancers(this::resolve, time, Runnable::run);

  /// Empty while DNS fails.
  private String answer = "";

  private InetAddress[] resolve(String name) throws UnknownHostException {
    if (answer.isEmpty()) {
      throw new UnknownHostException(name);
    }
    return new InetAddress[] {InetAddress.ofLiteral(answer)};
  }

  private List<String> admittedWith(String newAnswer) {
    answer = newAnswer;
    time.advance(Duration.ofSeconds(5));
    return Stream.of("10.0.0.1", "10.0.0.2", "10.0.0.17")
        .filter(it -> balancers.contains(InetAddress.ofLiteral(it)))
        .toList();
  }

  @Test
  void followsANameAndKeepsItsAddressWhileDnsFails() {
    List<ListenAddress> port = List.of(new ListenAddress.Tcp("127.0.0.1", 8504));
    balancers.configure(new ProxyProtocolConfig(port, List.of("10.0.0.16/28"), List.of("lb")));

    assertThat(admittedWith("")).containsExactly("10.0.0.17");
    assertThat(admittedWith("10.0.0.1")).containsExactly("10.0.0.1", "10.0.0.17");
    assertThat(admittedWith("")).containsExactly("10.0.0.1", "10.0.0.17");
    assertThat(admittedWith("10.0.0.2")).containsExactly("10.0.0.2", "10.0.0.17");

    balancers.configure(new ProxyProtocolConfig(port, List.of("10.0.0.1"), List.of()));
    assertThat(admittedWith("10.0.0.2")).containsExactly("10.0.0.1");
  }
}
