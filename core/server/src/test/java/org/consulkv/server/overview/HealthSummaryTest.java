package org.consulkv.server.overview;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.server.access.Authorizer;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;

class HealthSummaryTest {
  @Test
  void hasTheLoggedTimeOfAFailureUnlessItIsUnknown() {
    assertThat(summaryOfAFailureAt(1000)).contains("\"Since\":\"1970-01-01T00:00:01Z\"");
    assertThat(summaryOfAFailureAt(0)).contains("critical").doesNotContain("Since");
  }

  private static String summaryOfAFailureAt(long millis) {
    Store store = new Store();
    Node node = new Node("", "n", "10.0.0.1", "", null, null, 0, 0);
    var register =
        new Register(
            node, false, Optional.empty(), List.of(Check.of("n", "c", "c", Check.CRITICAL)));
    store.apply(
        List.of(CommandCodec.encode(new Command.Stamped(register, new Stamp(millis, "", null)))));
    var summary = new HealthSummary(store.snapshot(), Authorizer.UNRESTRICTED);
    return new String(HealthSummary.JSON.bytes(summary), UTF_8);
  }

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
    Snapshot state = store.snapshot().metered(new RowMeter(200 * 200));

    assertThatThrownBy(() -> new HealthSummary(state, Authorizer.UNRESTRICTED))
        .isInstanceOf(RowMeter.Exceeded.class);
  }
}
