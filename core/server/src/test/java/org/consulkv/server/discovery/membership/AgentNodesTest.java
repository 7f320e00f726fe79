package org.consulkv.server.discovery.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class AgentNodesTest {
  private final Store store = new Store();
  private final AgentNodes agents = new AgentNodes();

  @SeededTest(runs = 100)
  void findsWhatAScanOfAllNodesFinds(Gen gen) {
    for (int step = 0; step < 60; step++) {
      String name = "n" + gen.below(12);
      apply(
          gen.onceIn(3)
              ? new Deregister(name, "", gen.onceIn(2) ? "" : Check.SERF_HEALTH)
              : register(name, gen.onceIn(4), gen.onceIn(3) ? Check.SERF_HEALTH : "other"));
      if (gen.onceIn(3)) {
        Snapshot state = store.snapshot();
        assertThat(agents.in(state))
            .isEqualTo(
                state.rows(CatalogTables.NODES).toList().stream()
                    .filter(node -> CatalogQueries.isAgent(state, node))
                    .toList());
      }
    }
  }

  @Test
  void doesNotVisitUnchangedExternalNodesAgain() {
    for (int at = 0; at < 2000; at++) {
      apply(register("n" + at, false, "other"));
    }
    assertThat(agents.in(store.snapshot())).isEmpty();
    apply(register("n7", false, Check.SERF_HEALTH));

    assertThat(agents.in(store.snapshot().metered(new RowMeter(100)))).hasSize(1);
  }

  private static Register register(String name, boolean hasSegment, String check) {
    Map<String, String> meta = hasSegment ? Map.of("consul-network-segment", "") : null;
    return new Register(
        new Node("", name, "10.0.0.1", "", null, meta, Locality.NONE, 0, 0),
        false,
        Optional.empty(),
        List.of(Check.of(name, check, check, Check.PASSING)));
  }

  private void apply(CatalogCommand command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }
}
