package org.consulkv.routing.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.TreeMap;
import org.consulkv.membership.ServerInfo;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class ServerSelectorTest {
  private final List<ServerInfo> servers =
      List.of(server("v1"), server("r1").withoutVote(), server("v2"), server("r2").withoutVote());
  private final ServerSelector selector =
      new ServerSelector(() -> servers, () -> 1000, new SeededRandomSource(1));

  @Test
  void callsReadReplicasLastEvenAfterSlowAnswers() {
    assertThat(order()).hasSize(4);
    for (int i = 0; i < 20; i++) {
      selector.shuffle();
      selector.failed("v1");
      selector.failed("v2");
      assertThat(order()).hasSize(4).startsWith("v1", "v2").contains("r1", "r2");
    }
  }

  @Test
  void callsReadReplicasFirstWhileNoVoterIsInReach() {
    assertThat(order()).hasSize(4);
    for (String voter : List.of("v1", "v2")) {
      assertThat(order().getFirst()).startsWith("v");
      selector.failed(voter);
      selector.reached(voter, false);
    }
    assertThat(order()).endsWith("v1", "v2");

    selector.shuffle();
    assertThat(order().getFirst()).startsWith("v");
  }

  private List<String> order() {
    return selector.choices().stream().map(ServerSelector.Choice::id).toList();
  }

  private static ServerInfo server(String id) {
    var address = InetSocketAddress.createUnresolved(id, 8300);
    return new ServerInfo(id, id, "dc1", address, true, true, 0, false, "", new TreeMap<>());
  }
}
