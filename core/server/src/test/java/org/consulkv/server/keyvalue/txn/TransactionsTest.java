package org.consulkv.server.keyvalue.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.consulkv.state.txn.TxnOutcome.Failure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransactionsTest {
  private final TestServer node = new TestServer();
  private final Transactions transactions = node.server.capability(Transactions.class);

  @Test
  void transactionMayHave128OperationsAndNoMore() {
    assertThat(transactions.check(new TxnCommand(Collections.nCopies(128, set("a")))).operations())
        .hasSize(128);
    assertThatThrownBy(() -> transactions.check(new TxnCommand(Collections.nCopies(129, set("a")))))
        .hasMessage("Transaction contains too many operations (129 > 128)")
        .isInstanceOfSatisfying(
            ApiException.class,
            refused -> assertThat(refused.kind()).isEqualTo(ErrorKind.TOO_LARGE));
  }

  @Test
  void transactionDoesAllOrNothing() {
    assertThat(write(set("a"), set("b"))).isInstanceOf(TxnOutcome.Committed.class);
    assertThat(write(set("c"), kv(KvVerb.CHECK_NOT_EXISTS, "a", "")))
        .isEqualTo(new TxnOutcome.RolledBack(List.of(new Failure(1, "key \"a\" exists"))));
    assertThat(node.get("c")).isEmpty();
  }

  @Test
  void transactionDoesNotLockAKeyUnderALockDelay() {
    String holder = session(Duration.ofSeconds(10));
    String other = session(Duration.ZERO);
    node.lock("a", holder);
    node.server
        .capability(Sessions.class)
        .destroy(holder, CallerId.SYSTEM, node.server.writes())
        .join();

    assertThat(write(set("b"), kv(KvVerb.LOCK, "a", other)))
        .isEqualTo(
            new TxnOutcome.RolledBack(
                List.of(new Failure(1, "failed to lock key \"a\" due to lock delay"))));
    assertThat(node.get("b")).isEmpty();

    node.time.advance(Duration.ofSeconds(10));
    assertThat(write(set("b"), kv(KvVerb.LOCK, "a", other)))
        .isInstanceOf(TxnOutcome.Committed.class);
  }

  /// The service of these operations is not stored, but it is in the log.
  @ParameterizedTest
  @EnumSource(names = {"GET", "DELETE", "DELETE_CAS"})
  void commandThatServersCouldNotDecodeIsNotProposed(CatalogVerb verb) {
    var upstream = new Proxy.Upstream("", "db", "", "", 1, "", "", "", "");
    var upstreams = Collections.nCopies(Proxy.MAX_UPSTREAMS + 1, upstream);
    Service service =
        Service.of("node1", "web", "web", 80)
            .withMesh(new MeshSettings(false, Proxy.NONE.toBuilder().upstreams(upstreams).build()));

    assertThatThrownBy(() -> write(set("a"), new TxnOp.ServiceOp(verb, service)))
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessage("Invalid request: more than 10000 upstreams");

    assertThat(write(set("b"))).isInstanceOf(TxnOutcome.Committed.class);
  }

  private TxnOutcome write(TxnOp... operations) {
    return transactions
        .write(
            Authorizer.UNRESTRICTED,
            transactions.check(new TxnCommand(List.of(operations))),
            CallerId.SYSTEM,
            CommandProposer.NO_AUTHOR,
            () -> {})
        .join();
  }

  private String session(Duration lockDelay) {
    var asked = new NewSession("node1", "", lockDelay, "", "", List.of(), List.of(), List.of());
    return node.server
        .capability(Sessions.class)
        .create(asked, Caller.SYSTEM, node.server.writes())
        .join()
        .id()
        .text();
  }

  private static TxnOp set(String key) {
    return kv(KvVerb.SET, key, "");
  }

  private static TxnOp kv(KvVerb verb, String key, String session) {
    return new TxnOp.KvOp(verb, Key.of(key), Bytes.utf8("v"), 0, 0, session);
  }
}
