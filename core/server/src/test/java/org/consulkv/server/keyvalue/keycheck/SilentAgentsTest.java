package org.consulkv.server.keyvalue.keycheck;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.util.List;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.membership.FakeClusterMembers;
import org.consulkv.state.kv.Binding;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SilentAgentsTest {
  private final BoundKeys keys = new BoundKeys(new TestServer(aliveAgent()));

  private static FakeClusterMembers aliveAgent() {
    var members = new FakeClusterMembers();
    members.put(FakeClusterMembers.client(BoundKeys.NODE, "", "10.0.0.1"));
    return members;
  }

  @BeforeEach
  void bindAPassingKey() {
    keys.node.time.advance(ofMinutes(2)); // the leader registers the member
    keys.put("a", new Binding(List.of(), BoundKeys.tcp("{}"), ofSeconds(30)));
    keys.report("a", PASSING, "fine");
  }

  @Test
  void theKeyOfASilentAgentIsCriticalUntilItsNextReportAndIsNotDeleted() {
    keys.node.time.advance(ofSeconds(179));
    assertThat(keys.health("a").status()).isEqualTo(PASSING);
    keys.node.time.advance(ofSeconds(62));
    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);

    long index = keys.index();
    keys.node.time.advance(ofHours(1));
    assertThat(keys.index()).isEqualTo(index);
    keys.report("a", PASSING, "fine");
    assertThat(keys.health("a").status()).isEqualTo(PASSING);
  }

  @Test
  void anyReportOfTheAgentKeepsItsKeysPassing() {
    long index = keys.index();
    for (int i = 0; i < 20; i++) {
      keys.node.time.advance(ofSeconds(90));
      keys.node.run(new KeyCheckOperations.Report("N", List.of())).join();
    }

    assertThat(keys.index()).isEqualTo(index);
  }

  @Test
  void aTtlCheckDoesNotDependOnTheAgent() {
    keys.put("b", BoundKeys.ttl(ofHours(1), ofSeconds(0)));
    keys.heartbeat("b", PASSING);
    keys.node.time.advance(ofMinutes(10));

    assertThat(keys.health("a").status()).isEqualTo(CRITICAL);
    assertThat(keys.health("b").status()).isEqualTo(PASSING);
  }
}
