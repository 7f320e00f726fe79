package org.consulkv.server.engine.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Command;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.junit.jupiter.api.Test;

/// A query of the agent itself is refreshed on the thread that applies the change.
class NestedRefreshTest {
  private final TestServer node = new TestServer();

  private void apply(Command command) {
    node.server.writes().propose(command).join();
  }

  private void register() {
    var entry = new Node("", "n", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    apply(
        new CatalogCommand.Register(
            entry,
            false,
            Optional.empty(),
            List.of(Check.of("n", Check.SERF_HEALTH, "", Check.PASSING))));
  }

  /// The index can be from another server, which is ahead of this one.
  @Test
  void keepsWaitingWhenOneCommandRemovesItsRowsFromTwoTables() {
    register();
    long index = node.store.snapshot().index() + 1;
    var waiting =
        node.server
            .gateway()
            .read(
                Envelope.ofSystem(),
                new SyncReads.NodeEntry("n"),
                QueryOptions.STALE.blocking(index, Duration.ofMinutes(5)));

    apply(new CatalogCommand.Deregister("n", "", ""));
    assertThat(waiting).isNotDone();

    register();
    assertThat(waiting).succeedsWithin(Duration.ofMinutes(1));
  }
}
