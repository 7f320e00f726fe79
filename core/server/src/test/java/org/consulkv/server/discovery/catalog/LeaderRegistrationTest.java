package org.consulkv.server.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class LeaderRegistrationTest {
  private final TestServer node = new TestServer();

  @Test
  void newLeaderIsInTheCatalogAndHealthy() {
    assertThat(checks())
        .singleElement()
        .satisfies(check -> {
          assertThat(check.id()).isEqualTo("serfHealth");
          assertThat(check.name()).isEqualTo("Serf Health Status");
          assertThat(check.status()).isEqualTo("passing");
          assertThat(check.output()).isEqualTo("Agent alive and reachable");
        });
  }

  @Test
  void newLeaderWritesNothingAnewThatIsThereAlready() {
    long modified = checks().getFirst().modifyIndex();
    node.log.lead(false);
    node.log.lead(true);
    assertThat(checks().getFirst().modifyIndex()).isEqualTo(modified);
  }

  @Test
  void newLeaderTriesAgainUntilItIsRegistered() {
    var late = new TestServer();
    late.server.writes().propose(new CatalogCommand.Deregister("node1", "", "")).join();
    late.log.lead(false);
    late.log.failWith(Reason.STORAGE);
    late.log.lead(true);
    late.log.failWith(null);
    late.time.advance(Duration.ofSeconds(1));
    assertThat(late.store.snapshot().rows(CatalogTables.NODES).count()).isOne();
  }

  @Test
  void newLeaderCanHoldSessionsWithTheDefaultCheck() {
    assertThat(
            node.server
                .capability(Sessions.class)
                .create(NewSession.of("node1"), Caller.SYSTEM, node.server.writes()))
        .isCompleted();
    assertThat(
            node.server
                .capability(Sessions.class)
                .create(NewSession.of("other"), Caller.SYSTEM, node.server.writes()))
        .isCompletedExceptionally();
  }

  private List<Check> checks() {
    return CatalogQueries.nodeChecks(node.store.snapshot(), WatchSet.NONE, "node1").value();
  }
}
