package org.consulkv.server.discovery.agentless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.engine.permission.Access.WRITE;
import static org.consulkv.state.agentless.AgentlessNode.NAME;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.server.keyvalue.txn.TxnOperations;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two tenants have separate keys, and may both write the service of the instance `a`.
class LockProtectionTest {
  private static final Caller CREATOR = tenant("creator", "web", "a/");
  private static final Caller OTHER = tenant("other", "web", "b/");

  private final AgentlessServer cluster = new AgentlessServer();
  private final TestServer node = cluster.node;

  enum Way {
    DESTROY,
    DEREGISTER_INSTANCE,
    DEREGISTER_CHECK,
    CATALOG_INSTANCE,
    CATALOG_CHECK,
    TRANSACTION_INSTANCE,
    TRANSACTION_CHECK,
    REPLACE_INSTANCE,
    REPLACE_CHECK,
    FAIL_CHECK;

    Action<?> toEnd(String session) {
      var instance = AgentlessServer.instance("a", "10.0.0.2").toBuilder().node(NAME).build();
      return switch (this) {
        case DESTROY -> new SessionOperations.Destroy(session);
        case DEREGISTER_INSTANCE ->
            new AgentlessOperations.Deregister("A", "", 0, Duration.ZERO, "");
        case DEREGISTER_CHECK -> new AgentlessOperations.Deregister("", "A", 0, Duration.ZERO, "");
        case CATALOG_INSTANCE ->
            new CatalogWrites.Change(new CatalogCommand.Deregister(NAME, "a", ""), false);
        case CATALOG_CHECK ->
            new CatalogWrites.Change(new CatalogCommand.Deregister(NAME, "", "a"), false);
        case TRANSACTION_INSTANCE -> transaction(new TxnOp.ServiceOp(CatalogVerb.DELETE, instance));
        case TRANSACTION_CHECK ->
            transaction(
                new TxnOp.CheckOp(
                    CatalogVerb.DELETE, AgentlessServer.ttl("a", Duration.ZERO).initialRow()));
        case REPLACE_INSTANCE ->
            new AgentlessRegistration(
                Optional.of(AgentlessServer.instance("a", "10.0.0.1")),
                List.of(),
                true,
                Registrant.UNKNOWN,
                Duration.ZERO);
        case REPLACE_CHECK ->
            new AgentlessRegistration(
                Optional.empty(),
                List.of(AgentlessServer.ttl("a", Duration.ofHours(1))),
                false,
                Registrant.UNKNOWN,
                Duration.ZERO);
        case FAIL_CHECK -> heartbeat(Beat.of(Check.CRITICAL, ""));
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusesToFreeTheLockOfAnotherTenant(Way way) {
    String session = holdLock(CREATOR);

    assertDenied(run(OTHER, way.toEnd(session)));
    assertThat(node.get("a/lock").orElseThrow().session()).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void refusesATenantThatMayWriteTheSessionsOfAllNodes(Way way) {
    String session = holdLock(CREATOR);
    Caller other = tenant("other", "web", "b/", Rule.prefix(Resource.SESSION, "", WRITE));

    assertDenied(run(other, way.toEnd(session)));
    assertThat(node.get("a/lock").orElseThrow().session()).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void permitsTheNextTokenWithOtherRulesIfItMayWriteTheKeys(Way way) {
    String session = holdLock(CREATOR);

    assertEnds(tenant("next", "web", "a/lock"), way, session);
  }

  @ParameterizedTest
  @EnumSource
  void permitsTheCreatorAfterItHasLostTheKeys(Way way) {
    String session = holdLock(CREATOR);

    assertEnds(tenant("creator", "web", "c/"), way, session);
  }

  @ParameterizedTest
  @EnumSource
  void keepsALockThatIsAcquiredBetweenTheCheckAndTheCommit(Way way) {
    String session = create(CREATOR);
    node.log.overtakeNext(CommandCodec.encode(lock("a/lock", session)));

    assertThat(run(OTHER, way.toEnd(session))).isCompletedExceptionally();
    assertThat(node.get("a/lock").orElseThrow().session()).isPresent();
  }

  @Test
  void refusesEveryUseIfOneOfManyKeysIsForeign() {
    String session = create(CREATOR);
    for (int i = 0; i < 100; i++) {
      assertThat(node.lock("b/" + i, session)).isTrue();
    }
    assertThat(node.lock("c/last", session)).isTrue();

    assertDenied(run(OTHER, new SessionOperations.Renew(session)));
    assertDenied(run(OTHER, new KvWrites.Put(lock("b/own", session))));
    assertDenied(run(OTHER, new SessionOperations.Destroy(session)));
  }

  @Test
  void acceptsGoodNewsFromAnyWriterOfTheServiceButNoPresence() {
    var _ = holdLock(CREATOR);

    assertThat(run(OTHER, heartbeat(Beat.of(Check.WARNING, "")))).isCompleted();
    assertDenied(run(OTHER, heartbeat(Beat.of(Check.PASSING, "").opening("request"))));
  }

  @Test
  void theMaintenanceOfAnotherTenantFreesNoLock() {
    var _ = holdLock(CREATOR);

    assertThat(run(OTHER, new Maintenance.Switch(NAME, "a", true, ""))).isCompleted();
    assertThat(node.get("a/lock").orElseThrow().session()).isPresent();
  }

  @Test
  void doesNotLetASessionPinTheInstanceOfAForeignService() {
    String session = holdLock(tenant("reader", "db", "a/"));

    assertEnds(OTHER, Way.DEREGISTER_INSTANCE, session);
  }

  private void assertEnds(Caller caller, Way way, String session) {
    assertThat(run(caller, way.toEnd(session))).isCompleted();
    assertThat(node.store.snapshot().rows(SessionTable.TABLE).toList()).isEmpty();
  }

  private static void assertDenied(CompletableFuture<?> result) {
    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(PermissionDeniedException.class);
  }

  private String holdLock(Caller caller) {
    String session = create(caller);
    assertThat(node.lock("a/lock", session)).isTrue();
    return session;
  }

  private String create(Caller caller) {
    cluster.start("a", Duration.ZERO);
    node.time.advance(Duration.ofSeconds(1));
    var session = new NewSession(NAME, "", Duration.ZERO, "", "1h", List.of("a"), List.of(), null);
    return run(caller, new SessionOperations.Create(session)).join().id().text();
  }

  private <R> CompletableFuture<R> run(Caller caller, Action<R> action) {
    return node.server.gateway().execute(Envelope.of(caller, Runnable::run), action);
  }

  private static KvCommand.Lock lock(String key, String session) {
    return new KvCommand.Lock(Key.of(key), Bytes.EMPTY, 0, session);
  }

  private static Action<?> heartbeat(Beat beat) {
    return new AgentlessOperations.Heartbeat("a", "", beat, 0, "");
  }

  private static Action<?> transaction(TxnOp operation) {
    return new TxnOperations.Run(new TxnCommand(List.of(operation)));
  }

  private static Caller tenant(String accessor, String service, String keys) {
    return tenant(accessor, service, keys, Rule.exact(Resource.SESSION, NAME, WRITE));
  }

  private static Caller tenant(String accessor, String service, String keys, Rule sessions) {
    List<Rule> rules =
        List.of(
            sessions,
            Rule.exact(Resource.SERVICE, service, WRITE),
            Rule.prefix(Resource.KEY, keys, WRITE));
    ResolvedToken token = ResolvedToken.of(Authorizer.of(rules, false), accessor);
    return Caller.of(() -> token, AuditTrail.NONE, CallerId.SYSTEM);
  }
}
