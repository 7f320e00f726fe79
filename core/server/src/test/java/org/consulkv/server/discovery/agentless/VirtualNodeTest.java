package org.consulkv.server.discovery.agentless;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.server.TestServer;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.state.Outcome;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogOutcome;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class VirtualNodeTest {
  @Test
  void canBeRemovedOnlyWhileItIsEmptyAndReturnsWithTheNextSession() {
    var node = new TestServer();
    String session = createSession(node);
    assertThat(remove(node)).isInstanceOf(Outcome.Failed.class);

    node.run(new SessionOperations.Destroy(session)).join();
    assertThat(remove(node)).isEqualTo(CatalogOutcome.DONE);
    assertThat(AgentlessNode.of(node.store.snapshot())).isEmpty();
    assertThat(
            node.store.snapshot().first(CatalogTables.NODE_NAME, AgentlessNode.NAME, WatchSet.NONE))
        .isEmpty();

    long index = node.store.snapshot().index();
    createSession(node);
    assertThat(AgentlessNode.of(node.store.snapshot())).isPresent();
    assertThat(node.store.snapshot().index())
        .as("one command, so that no removal can come between the node and its session")
        .isEqualTo(index + 1);
  }

  private static Outcome remove(TestServer node) {
    return node.server.writes().propose(new CatalogCommand.Deregister("_AgentLess", "", "")).join();
  }

  private static String createSession(TestServer node) {
    var session =
        new NewSession(AgentlessNode.NAME, "", Duration.ZERO, "", "1h", List.of(), List.of(), null);
    return node.run(new SessionOperations.Create(session)).join().id().text();
  }
}
