package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.registry.local.CatalogItem.OfService;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.server.discovery.unwritten.FailureIds;
import org.junit.jupiter.api.Test;

/// The failures that an agent names in gossip. This agent never syncs.
class UnwrittenLocalFailuresTest {
  private final SimulatedAgent agent = new SimulatedAgent();

  UnwrittenLocalFailuresTest() {
    agent.service("{\"Name\":\"web\",\"Check\":{\"TTL\":\"10s\"}}");
  }

  private List<Long> named() {
    return agent.state.unwrittenFailures().boxed().toList();
  }

  @Test
  void namesACheckFromItsFirstFailureUntilItRecovers() {
    assertThat(named()).isEmpty();

    agent.time.advance(Duration.ofSeconds(11));
    assertThat(named())
        .containsExactly(FailureIds.of(agent.state.check("service:web").orElseThrow().check()));

    agent.result("service:web", CheckStatus.WARNING, "slow");
    assertThat(named()).isEmpty();
  }

  @Test
  void namesARefusedDeregistrationAlthoughTheCatalogCannotBeRead() {
    agent.state.markRestored();
    var _ = agent.state.removeService("web", "");
    var item = new OfService("web");
    for (SyncPlan.SyncStep step : agent.state.steps()) {
      if (step.covers().containsKey(item)) {
        assertThat(agent.state.markRefused(item, step.version(item))).isTrue();
      }
    }
    assertThat(agent.state.refusedCount()).isOne();

    var _ = agent.state.compare(CatalogView.EMPTY);
    assertThat(named()).containsExactly(FailureIds.deregistered("WEB"));

    agent.service("{\"Name\":\"web\"}");
    assertThat(named()).isEmpty();
  }
}
