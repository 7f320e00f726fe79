package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.engine.log.CommandCost.COSTLY;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.Command;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckFailure;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;

class CommandCostTest {
  private static final NewSession ASKED =
      new NewSession("node1", "", Duration.ZERO, "", "", List.of(), List.of(), List.of());

  private final TestServer node = new TestServer();

  private int cost(Command command) {
    return CommandCost.of(command, node.store.snapshot());
  }

  private static TxnCommand deleting(String prefix, int times) {
    var op = new TxnOp.KvOp(KvVerb.DELETE_TREE, Key.of(prefix), Bytes.EMPTY, 0, 0, "");
    return new TxnCommand(Collections.nCopies(times, op));
  }

  @Test
  void onlyThePartsOfAStagedSyncUseTheShareOfTheServer() {
    CallerId caller = CallerId.ofToken("a");
    var stage = new SyncCommand.Stage(1, 0, List.of());
    var staged =
        new SyncCommand.Commit(1, 1, List.of(), Key.of("a/"), false, 0, "", false, null, false);
    var small =
        new SyncCommand.Commit(0, 0, List.of(), Key.of("a/"), false, 0, "", false, null, false);

    assertThat(CommandCost.share(stage, 1, caller)).isEqualTo(CallerId.SYSTEM);
    assertThat(CommandCost.share(staged, COSTLY, caller)).isEqualTo(caller);
    assertThat(CommandCost.share(small, 1, caller)).isEqualTo(caller);
  }

  @Test
  void deletingATreeCostsItsKeysAlsoInATransaction() {
    IntStream.range(0, 2 * COSTLY).forEach(i -> node.put((i < 9 ? "small/" : "large/") + i, ""));
    assertThat(cost(new KvCommand.DeleteTree(Key.of("small/")))).isEqualTo(9);
    assertThat(cost(new KvCommand.DeleteTree(Key.of("large/")))).isEqualTo(COSTLY);
    assertThat(cost(deleting("small/", 2))).isEqualTo(20);
    assertThat(cost(deleting("large/", 1))).isEqualTo(COSTLY);
    assertThat(cost(deleting("missing/", COSTLY))).isEqualTo(COSTLY);
  }

  @Test
  void endingASessionCostsItsLocksAlsoThroughItsNode() {
    SessionId session =
        node.server
            .capability(Sessions.class)
            .create(ASKED, Caller.SYSTEM, node.server.writes())
            .join()
            .id();
    var destroy = new SessionCommand.Destroy(session);
    var deregister = new CatalogCommand.Deregister("node1", "", "");
    assertThat(List.of(cost(destroy), cost(deregister))).allMatch(cost -> cost < 10);
    IntStream.range(0, COSTLY).forEach(i -> node.lock("lock/" + i, session.text()));
    assertThat(List.of(cost(destroy), cost(deregister))).containsOnly(COSTLY);
  }

  @Test
  void anAgentlessCheckCostsOnlyTheSessionsThatDependOnIt() {
    register("held");
    register("other");
    var asked =
        new NewSession(
            AgentlessNode.NAME, "", Duration.ZERO, "", "", List.of(), List.of(), List.of("held"));
    SessionId session =
        node.server
            .capability(Sessions.class)
            .create(asked, Caller.SYSTEM, node.server.writes())
            .join()
            .id();
    IntStream.range(0, COSTLY).forEach(i -> node.lock("lock/" + i, session.text()));

    assertThat(endingCheck("held")).allMatch(command -> cost(command) == COSTLY);
    assertThat(endingCheck("other")).allMatch(command -> cost(command) < 10);
    assertThat(cost(report("held", Check.CRITICAL))).isEqualTo(COSTLY - 1);
    assertThat(cost(report("held", Check.PASSING))).isOne();
    assertThat(cost(report("other", Check.CRITICAL))).isOne();
  }

  /// Registers an agentless instance with a passing check of the same id.
  private void register(String id) {
    var own =
        new OwnCheck(
            OwnCheck.SERVERS, "ttl", "", Bytes.utf8("{}"), Duration.ofHours(1), Check.PASSING);
    var check = new AgentlessCheck.Definition(id, id, "", id, "", "", own, Duration.ZERO, 0);
    node.server.writes().propose(registration(id, List.of(check))).join();
  }

  private static Command registration(String id, List<AgentlessCheck.Definition> checks) {
    return new AgentlessCommand.Register(
        "dc1", Optional.of(Service.of("", id, "web", 80)), checks, true, 0, Registrant.UNKNOWN);
  }

  private static List<Command> endingCheck(String id) {
    return List.of(
        registration(id, List.of()),
        new AgentlessCommand.Deregister(id, "web", 0, Claim.Host.UNKNOWN),
        new AgentlessCommand.RemoveFailed(List.of(new CheckFailure(id, 0, 0))),
        new CatalogCommand.Deregister(AgentlessNode.NAME, id, ""),
        new CatalogCommand.Deregister(AgentlessNode.NAME, "", id),
        new TxnCommand(
            List.of(
                new TxnOp.CheckOp(CatalogVerb.DELETE, Check.of(AgentlessNode.NAME, id, id, "")))));
  }

  private Command report(String id, String status) {
    AgentlessCheck check =
        node.store.snapshot().first(AgentlessCheck.ID, id, WatchSet.NONE).orElseThrow();
    return new AgentlessCommand.Report(
        List.of(new CheckResult(check.registration(), status, "")), "");
  }

  @Test
  void aCommandWithoutADeclaredCostIsCostly() {
    assertThat(cost(new Command() {})).isEqualTo(COSTLY);
  }
}
