package org.consulkv.server.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailCheckTest {
  private final TestServer server = new TestServer();

  @BeforeEach
  void register() {
    var node = new Node("", "n", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    var check =
        new Check(
            "n",
            "c",
            "name",
            Check.PASSING,
            "notes",
            "fine",
            "s",
            "",
            null,
            "ttl",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0);
    var service = Service.of("n", "s", "web", 80);
    server
        .server
        .writes()
        .propose(new Register(node, false, Optional.of(service), List.of(check)))
        .join();
  }

  private void run(Action<Void> operation, String writableNode) {
    var rules =
        Authorizer.of(List.of(new Rule(Resource.NODE, writableNode, false, Access.WRITE)), false);
    var caller = Caller.of(() -> ResolvedToken.of(rules), AuditTrail.NONE, CallerId.SYSTEM);
    server.server.gateway().execute(Envelope.of(caller, Runnable::run), operation).join();
  }

  private Check stored() {
    return server
        .store
        .snapshot()
        .first(CatalogTables.CHECK_ID, new NodeScopedId("n", "c"), WatchSet.NONE)
        .orElseThrow();
  }

  @Test
  void changesOnlyTheStatusAndTheOutput() {
    Check before = stored();

    run(new FailCheck("N", "C", "web", "down"), "n");

    assertThat(stored().withIndexes(before.createIndex(), before.modifyIndex()))
        .isEqualTo(before.withResult(Check.CRITICAL, "down"));
  }

  @Test
  void logsNothingForTheSameResult() {
    run(new FailCheck("n", "c", "web", "down"), "n");
    long index = server.store.snapshot().index();

    run(new FailCheck("n", "c", "web", "down"), "n");

    assertThat(server.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void needsPermissionForTheNode() {
    assertThatThrownBy(() -> run(new FailCheck("n", "c", "web", ""), "other"))
        .hasMessageContaining("Permission denied");
  }

  @Test
  void neitherCreatesACheckNorChangesThatOfAnotherService() {
    long index = server.store.snapshot().index();

    assertThatThrownBy(() -> run(new FailCheck("n", "new", "web", ""), "n"))
        .hasMessageContaining("no such check");
    assertThatThrownBy(() -> run(new FailCheck("n", "c", "db", ""), "n"))
        .hasMessageContaining("no such check");
    assertThat(server.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void cutsALongOutput() {
    run(FailCheck.of(stored().withResult(Check.CRITICAL, "x".repeat(100_000))), "n");

    assertThat(stored().output()).hasSize(8_192);
  }

  @Test
  void addsTheMaintenanceOfAnInstanceOfTheNamedService() {
    var id = new NodeScopedId("n", Check.SERVICE_MAINTENANCE + "s");
    assertThatThrownBy(() -> run(new FailCheck("n", id.id(), "db", ""), "n"))
        .hasMessageContaining("no such check");

    run(new FailCheck("n", id.id(), "web", "deploying"), "n");

    assertThat(server.store.snapshot().first(CatalogTables.CHECK_ID, id, WatchSet.NONE))
        .hasValueSatisfying(check -> assertThat(check.notes()).isEqualTo("deploying"));
    assertThatThrownBy(() -> run(new RecoverCheck("n", id.id(), "web", false), "n"))
        .hasMessageContaining("cannot be set");
  }

  @Test
  void isTakenBackOnlyForItsNodeAndService() {
    Check before = stored();
    run(new FailCheck("n", "c", "web", "down"), "n");
    assertThatThrownBy(() -> run(new RecoverCheck("n", "c", "web", false), "other"))
        .hasMessageContaining("Permission denied");
    assertThatThrownBy(() -> run(new RecoverCheck("n", "c", "", false), "n"))
        .hasMessageContaining("no such check");

    run(new RecoverCheck("n", "c", "web", false), "n");

    assertThat(stored().withIndexes(before.createIndex(), before.modifyIndex()))
        .isEqualTo(before.withResult(Check.PASSING, RecoverCheck.OUTPUT));
  }
}
