package org.consulkv.server.overview;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.catalog.FailureTimes;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class HealthSummaryTest {
  @Test
  void countsEachFailingCheckOfANodeForEachOfItsServices() {
    Store store = new Store();
    Node node = new Node("", "n", "10.0.0.1", "", null, null, 0, 0);
    store.apply(
        IntStream.range(0, 200)
            .mapToObj(i ->
                new Register(
                    node,
                    false,
                    Optional.of(Service.of("n", "s" + i, "s" + i, 1)),
                    List.of(Check.of("n", "c" + i, "c", Check.CRITICAL))))
            .map(CommandCodec::encode)
            .toList());
    var times = new FailureTimes(new VirtualTime());
    Snapshot state = store.snapshot().metered(new RowMeter(200 * 200));

    assertThatThrownBy(() -> new HealthSummary(state, Authorizer.UNRESTRICTED, times))
        .isInstanceOf(RowMeter.Exceeded.class);
  }
}
