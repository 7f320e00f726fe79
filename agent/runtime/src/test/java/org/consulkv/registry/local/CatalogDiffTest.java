package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.server.discovery.catalog.CatalogView;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.records.RecordVariants;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// A difference in any component leads to a change of the catalog.
class CatalogDiffTest {
  private static final Node NODE = RecordVariants.sample(Node.class);
  private static final Service SERVICE =
      RecordVariants.sample(Service.class).toBuilder().enableTagOverride(false).build();
  private static final Check CHECK = RecordVariants.sample(Check.class);

  private static LocalState state(Service service) {
    VirtualTime time = new VirtualTime();
    var state =
        new LocalState(
            NODE,
            time,
            new DeferredOutputs(time, new SeededRandomSource(1), Duration.ZERO),
            AgentTokens.DISABLED);
    var _ =
        state.put(
            new LocalService(service, "", Origin.LOCAL, false),
            List.of(new LocalCheck(CHECK, null, "", Origin.LOCAL)),
            false);
    return state;
  }

  private static boolean differs(Service local, Node node, Service service, Check check) {
    LocalState state = state(local);
    var _ = state.compare(new CatalogView(Optional.of(node), List.of(service), List.of(check)));
    return !state.steps().isEmpty();
  }

  @Test
  void equalEntriesNeedNoChange() {
    assertThat(differs(SERVICE, NODE, SERVICE, CHECK)).isFalse();
  }

  @Test
  void comparesEveryComponentOfTheNode() {
    assertThat(RecordVariants.variants(Node.class).entrySet())
        .filteredOn(variant -> !differs(SERVICE, variant.getValue(), SERVICE, CHECK))
        .map(variant -> variant.getKey())
        .containsExactly("createIndex", "modifyIndex");
  }

  /// The sample has `EnableTagOverride`.
  @Test
  void comparesEveryComponentOfAService() {
    Service local = RecordVariants.sample(Service.class);
    assertThat(RecordVariants.variants(Service.class).entrySet())
        .filteredOn(variant -> !differs(local, NODE, variant.getValue(), CHECK))
        .map(variant -> variant.getKey())
        .containsExactly("tags", "createIndex", "modifyIndex");
    assertThat(differs(SERVICE, NODE, SERVICE.toBuilder().tags(List.of()).build(), CHECK)).isTrue();
  }

  @Test
  void comparesEveryComponentOfACheck() {
    assertThat(RecordVariants.variants(Check.class).entrySet())
        .filteredOn(variant -> !differs(SERVICE, NODE, SERVICE, variant.getValue()))
        .map(variant -> variant.getKey())
        .containsExactly("serviceTags", "createIndex", "modifyIndex");
  }

  @Test
  void doesNotTakeTheTagsOfAnotherServiceWithTheSameId() {
    Service local = RecordVariants.sample(Service.class);
    Service other = local.toBuilder().name("other").tags(List.of("secret")).build();
    LocalState state = state(local);

    var _ = state.compare(new CatalogView(Optional.of(NODE), List.of(other), List.of()));

    assertThat(state.services()).map(LocalService::service).containsExactly(local);
  }
}
