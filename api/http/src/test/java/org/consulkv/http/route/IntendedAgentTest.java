package org.consulkv.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import org.consulkv.net.HostPort;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IntendedAgentTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          own address,        10.0.1.1:9 10.0.0.1:8500,   10.0.1.1:9,  server, true
          caller behind NAT,  172.17.0.2:7 10.0.0.1:8500, 10.0.1.1:9,  server, true
          wildcard,           10.0.0.1:9 0.0.0.0:8500,    10.0.0.1:9,  server, true
          advertised address, 10.0.1.1:9 192.0.2.1:8500,  10.0.1.1:9,  server, true
          host port,          10.0.1.1:9 10.0.9.9:8500,   10.0.1.1:9,  client, true
          Service of servers, 10.0.1.1:9 10.0.9.9:8500,   10.0.1.1:9,  server, false
          balancer,           10.0.1.1:9 10.0.9.9:8500,   10.0.9.9:8,  client, false
          local balancer,     127.0.0.1:9 127.0.0.1:8500, 10.0.1.1:8,  server, false
          balancer beside it, 10.0.1.1:9 10.0.0.1:8501,   10.0.0.1:8,  server, false
          round-robin DNS,    10.0.1.1:9 -,               10.0.1.1:9,  client, false
          malformed,          a:b c:99999,                10.0.1.1:9,  client, false
          """)
  void tellsItsOwnAddressFromASharedOne(
      String way, String declared, String seen, String role, boolean isDirect) {
    IntendedAgent agent = agent(role.equals("server"), _ -> true);
    assertThat(
            agent.isDirect(
                DeclaredConnection.parse(declared), address(seen), address("10.0.0.1:8500")))
        .as(way)
        .isEqualTo(isDirect);
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.9:8500, false", "192.0.2.1:8500, true", "127.0.0.2:8500, true"})
  void theAddressOfAPassthroughBalancerIsShared(String called, boolean isDirect) {
    var declared = DeclaredConnection.parse("10.0.1.1:9 " + called);
    assertThat(
            agent(true, IntendedAgent::isOnNetworkInterface)
                .isDirect(declared, address("10.0.1.1:9"), address(called)))
        .isEqualTo(isDirect);
  }

  private static IntendedAgent agent(boolean isServer, Predicate<InetAddress> isOfInterface) {
    List<String> advertised = List.of("127.0.0.1", "192.0.2.1");
    return new IntendedAgent("a", advertised, isServer, false, () -> false, isOfInterface);
  }

  private static InetSocketAddress address(String text) {
    HostPort parsed = HostPort.parse(text);
    return new InetSocketAddress(parsed.host(), parsed.port());
  }
}
