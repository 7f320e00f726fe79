package org.consulkv.state.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogDigestsTest {
  private static final List<String> ADDRESSES = List.of("10.0.0.1", "10.0.0.2", "fd00::1");

  private final Store store = new Store();
  private final CatalogDigests digests = store.digests();

  @SeededTest(runs = 100)
  void agreeWithTheRowsOfAnySnapshot(Gen gen) {
    List<Snapshot> history = new ArrayList<>();
    for (int step = 0; step < 40; step++) {
      apply(store, command(gen));
      history.add(store.snapshot());
      if (gen.onceIn(2)) {
        verify(gen.onceIn(4) ? gen.oneOf(history) : store.snapshot());
      }
    }
  }

  private static CatalogCommand command(Gen gen) {
    String node = "n" + gen.below(3);
    String id = "id" + gen.below(3);
    if (gen.onceIn(4)) {
      return new Deregister(node, gen.onceIn(3) ? "" : id, "");
    }
    Service service =
        Service.of(node, id, gen.oneOf(List.of("web", "Web", "web2", "db")), 1).toBuilder()
            .address(gen.oneOf(ADDRESSES))
            .tags(gen.list(2, () -> "t" + gen.below(4)))
            .build();
    return register(service, gen.oneOf(ADDRESSES));
  }

  private void verify(Snapshot state) {
    List<Service> instances = state.everything(CatalogTables.SERVICE_NAME, WatchSet.NONE).toList();
    List<Node> nodes = state.rows(CatalogTables.NODES).toList();
    Map<String, SortedSet<String>> tags = new TreeMap<>();
    for (Service instance : instances) {
      tags.computeIfAbsent(instance.name(), _ -> new TreeSet<>())
          .addAll(Optional.ofNullable(instance.tags()).orElse(List.of()));
    }
    assertThat(digests.tags(state, WatchSet.NONE).value()).isEqualTo(tags);
    assertThat(digests.services(state).stream().mapToInt(ServiceDigest::instances).sum())
        .isEqualTo(instances.size());
    assertThat(digests.totals(state).names()).isEqualTo(tags.size());
    assertThat(digests.totals(state).instances(_ -> true)).isEqualTo(instances.size());
    assertThat(digests.nodeCount(state)).isEqualTo(nodes.size());
    for (String address : ADDRESSES) {
      assertThat(digests.nodesMaybeAt(state, address))
          .isEqualTo(nodes.stream().filter(it -> it.address().equals(address)).toList());
      assertThat(digests.instancesMaybeAt(state, address))
          .isEqualTo(instances.stream().filter(it -> it.address().equals(address)).toList());
    }
  }

  @Test
  void visitOnlyTheInstancesOfChangedServices() {
    for (int at = 0; at < 1000; at++) {
      apply(store, register(Service.of("n" + at, "id", "s" + at % 10, 1), "10.0.0.1"));
    }
    assertThat(visited(digests::services)).isGreaterThan(1000);
    assertThat(visited(state -> digests.nodesMaybeAt(state, "10.9.9.9"))).isGreaterThan(1000);

    apply(store, register(Service.of("n0", "id", "s0", 2), "10.0.0.1"));

    assertThat(visited(digests::services)).isBetween(100L, 130L);
    assertThat(visited(state -> digests.nodesMaybeAt(state, "10.9.9.9"))).isZero();
    assertThat(visited(state -> digests.instancesMaybeAt(state, "10.9.9.9"))).isEqualTo(10);

    apply(store, register(Service.of("n0", "new", "s45", 2), "10.0.0.1"));
    assertThat(visited(digests::services)).isLessThan(30);
    apply(store, new Deregister("n0", "new", ""));
    assertThat(visited(digests::services)).isLessThan(30);
  }

  @Test
  void followARepairThatChangesNoIndex() throws IOException {
    apply(store, register(Service.of("n", "id", "web", 1), "10.0.0.1"));
    verify(store.snapshot());
    var correct = new Store();
    Service tagged = Service.of("n", "id", "web", 1).toBuilder().tags(List.of("new")).build();
    apply(correct, register(tagged, "10.0.0.2"));
    var image = new ByteArrayOutputStream();
    correct.capture().writeTo(image);

    store.restore(new ByteArrayInputStream(image.toByteArray()));

    verify(store.snapshot());
  }

  @ParameterizedTest
  @ValueSource(strings = {"64:ff9b::a00:c801", "0064:FF9B::0A00:C801", "64:ff9b::10.0.200.1"})
  void findEachFormOfAnIpv6Address(String form) {
    apply(store, register(Service.of("n", "id", "web", 1).toBuilder().address(form).build(), form));

    assertThat(digests.nodesMaybeAt(store.snapshot(), "64:ff9b:0:0:0:0:a00:c801")).hasSize(1);
    assertThat(digests.instancesMaybeAt(store.snapshot(), "64:ff9b:0:0:0:0:a00:c801")).hasSize(1);
  }

  private long visited(Consumer<Snapshot> query) {
    var meter = new RowMeter(Long.MAX_VALUE);
    query.accept(store.snapshot().metered(meter));
    return meter.stop();
  }

  private static Register register(Service service, String nodeAddress) {
    Node node = new Node("", service.node(), nodeAddress, "", null, null, Locality.NONE, 0, 0);
    return new Register(node, false, Optional.of(service), List.of());
  }

  private static void apply(Store target, CatalogCommand command) {
    target.apply(List.of(CommandCodec.encode(command)));
  }
}
