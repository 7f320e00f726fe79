package org.consulkv.server.keyvalue.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.engine.permission.Access.WRITE;
import static org.consulkv.server.engine.permission.Resource.KEY;
import static org.consulkv.server.engine.permission.Resource.SERVICE;
import static org.consulkv.server.engine.permission.Resource.SESSION;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.txn.TxnOperations;
import org.consulkv.server.keyvalue.txn.TxnResult;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionPermissionsTest {
  private static final Rule ONE_LINE = Rule.exact(SESSION, AgentlessNode.NAME, WRITE);
  private static final Rule ALL_SESSIONS = Rule.prefix(SESSION, "", WRITE);
  private static final Rule SHARED_KEYS = keys("shared/");

  private final TestServer node = new TestServer();

  @Test
  void refusesEveryUseOfTheSessionOfAnotherService() {
    Caller web = token(service("web"), SHARED_KEYS);
    Caller db = token(service("db"), SHARED_KEYS);
    String session = create(web);
    assertRefused(db, session);

    assertThat(run(web, lock("shared/held", session))).isCompleted();
    assertRefused(db, session);
    assertThat(node.get("shared/held").orElseThrow().session()).isPresent();
    assertPermitted(web, session);
  }

  @Test
  void permitsTheNextTokenOfAService() {
    Caller first = token(service("web"), service("web-sidecar-proxy"), keys("old/"));

    assertPermitted(token(service("WEB"), SHARED_KEYS), create(first));
  }

  @Test
  void needsAllServicesOfTheCreator() {
    String session = create(token(service("web"), service("metrics")));

    assertRefused(token(service("db"), service("metrics"), SHARED_KEYS), session);
    assertPermitted(token(Rule.prefix(SERVICE, "", WRITE), SHARED_KEYS), session);
  }

  @Test
  void identifiesACreatorWithoutAServiceOfItsOwnByItsKeys() {
    Rule allServices = Rule.prefix(SERVICE, "", WRITE);
    String session = create(token(allServices, keys("web/"), SHARED_KEYS));

    assertRefused(token(allServices, keys("db/"), SHARED_KEYS), session);
    assertRefused(token(allServices, Rule.exact(KEY, "web/", WRITE), SHARED_KEYS), session);
    assertPermitted(token(allServices, keys("web/"), keys("added/"), SHARED_KEYS), session);
  }

  @Test
  void permitsATokenWithTheSameRulesIfTheyIdentifyNobody() {
    String session = create(token());

    assertRefused(token(service("db"), SHARED_KEYS), session);
    assertThat(run(token(), new SessionOperations.Renew(session))).isCompleted();
  }

  @Test
  void storesABoundedOwnerForATokenWithManyRules() {
    var rules = new ArrayList<>(List.of(SHARED_KEYS));
    IntStream.range(0, 1_000).forEach(i -> rules.add(service("web" + i)));
    String session = create(token(rules.toArray(Rule[]::new)));

    assertThat(node.store.snapshot().rows(SessionTable.TABLE).toList().toString())
        .hasSizeLessThan(1_000);
    assertRefused(token(service("web0"), SHARED_KEYS), session);
    assertPermitted(token(rules.toArray(Rule[]::new)), session);
  }

  @Test
  void permitsTheCreatorAfterItsPolicyHasChanged() {
    String session = create(caller("one", ONE_LINE, service("old")));

    assertPermitted(caller("one", ONE_LINE, service("renamed"), SHARED_KEYS), session);
  }

  @Test
  void permitsAnOperatorWhoMayWriteAllSessions() {
    String session = create(token(service("web")));

    assertPermitted(caller("operator", Rule.prefix(SESSION, "", WRITE), SHARED_KEYS), session);
  }

  @Test
  void stillNeedsThePermissionForTheNode() {
    String session = create(token(service("web")));
    Caller reader =
        caller("reader", service("web"), Rule.exact(SESSION, AgentlessNode.NAME, Access.READ));

    assertDenied(run(reader, new SessionOperations.Destroy(session)));
  }

  @Test
  void remembersTheOwnerAfterAnElection() {
    String session = create(token(service("web")));
    electAgain();

    assertRefused(token(service("db"), SHARED_KEYS), session);
  }

  @Test
  void leavesTheSessionsOfAgentsToThePermissionForTheirNode() {
    Rule ofNode = Rule.exact(SESSION, "node1", WRITE);
    var create = new SessionOperations.Create(NewSession.of("node1"));
    String session = run(caller("web", ofNode, service("web")), create).join().id().text();

    assertPermitted(caller("db", ofNode, service("db"), SHARED_KEYS), session);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node1", AgentlessNode.NAME})
  void destroyingNeedsTheKeysThatTheSessionHolds(String host) {
    Caller web = caller("web", ALL_SESSIONS, keys("locks/web/"));
    String session = run(web, createOn(host, "")).join().id().text();
    assertThat(run(web, lock("locks/web/a", session))).isCompleted();
    var destroy = new SessionOperations.Destroy(session);

    assertDenied(run(caller("db", ALL_SESSIONS, keys("locks/db/")), destroy));
    assertThat(node.get("locks/web/a").orElseThrow().session()).isPresent();

    assertThat(run(caller("next", ALL_SESSIONS, keys("locks/")), destroy)).isCompleted();
    assertThat(node.get("locks/web/a").orElseThrow().session()).isEmpty();
  }

  @Test
  void aLockOfAnotherTeamDoesNotKeepTheCreatorFromDestroyingItsSession() {
    Caller web = caller("web", ALL_SESSIONS, keys("locks/web/"));
    String session = run(web, createOn("node1", "")).join().id().text();
    assertThat(run(caller("db", keys("locks/db/")), lock("locks/db/a", session))).isCompleted();

    assertThat(run(web, new SessionOperations.Destroy(session))).isCompleted();
    assertThat(node.store.snapshot().rows(SessionTable.TABLE).toList()).isEmpty();
  }

  @Test
  void storesTheNameFromConsulsLockCommandWithoutTheArguments() {
    String name = "Consul lock for 'backup --password=hunter2' at 'jobs/backup'";
    assertThat(run(caller("web", ALL_SESSIONS), createOn("node1", name))).isCompleted();

    assertThat(node.store.snapshot().rows(SessionTable.TABLE).toList().getFirst().name())
        .isEqualTo("Consul lock for 'backup' at 'jobs/backup'");
  }

  private static SessionOperations.Create createOn(String host, String name) {
    return new SessionOperations.Create(
        new NewSession(host, name, Duration.ZERO, "", "1h", List.of(), List.of(), null));
  }

  private void assertRefused(Caller caller, String session) {
    long index = node.store.snapshot().index();
    uses(session).forEach(use -> assertDenied(run(caller, use)));
    assertDenied(
        run(caller, new QueryOperations.Update(new UUID(1, 1).toString(), query(session))));
    transactions(session)
        .forEach(use -> {
          TxnResult result = run(caller, use).join();
          assertThat(result.failures().toString()).contains("Permission denied");
          assertThat(result.isDenied()).isTrue();
        });
    assertThat(node.store.snapshot().index()).isEqualTo(index);
  }

  private static void assertDenied(CompletableFuture<?> result) {
    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(PermissionDeniedException.class);
  }

  /// Ends the session.
  private void assertPermitted(Caller caller, String session) {
    transactions(session).forEach(use -> assertThat(run(caller, use).join().failures()).isEmpty());
    uses(session).forEach(use -> assertThat(run(caller, use)).as("%s", use).isCompleted());
    assertThat(node.store.snapshot().rows(SessionTable.TABLE).toList()).isEmpty();
  }

  private static List<Action<?>> uses(String session) {
    return List.of(
        new SessionOperations.Renew(session),
        lock("shared/other", session),
        new KvWrites.Put(new KvCommand.Unlock(Key.of("shared/held"), Bytes.EMPTY, 0, session)),
        new QueryOperations.Create("", query(session)),
        new SessionOperations.Destroy(session.toUpperCase(Locale.ROOT)));
  }

  private static List<TxnOperations.Run> transactions(String session) {
    return Stream.of(KvVerb.LOCK, KvVerb.UNLOCK)
        .map(verb -> new TxnOp.KvOp(verb, Key.of("shared/held"), Bytes.EMPTY, 0, 0, session))
        .map(part -> new TxnOperations.Run(new TxnCommand(List.of(part))))
        .toList();
  }

  private static KvWrites.Put lock(String key, String session) {
    return new KvWrites.Put(new KvCommand.Lock(Key.of(key), Bytes.EMPTY, 0, session));
  }

  private static PreparedQuery query(String session) {
    return new PreparedQuery(
        new QueryId(new UUID(0, 0)),
        "",
        session,
        "",
        PreparedQuery.ServiceQuery.of("web"),
        "",
        PreparedQuery.Template.NONE,
        0,
        0);
  }

  private String create(Caller caller) {
    var session =
        new NewSession(AgentlessNode.NAME, "", Duration.ZERO, "", "1h", List.of(), List.of(), null);
    return run(caller, new SessionOperations.Create(session)).join().id().text();
  }

  private <R> CompletableFuture<R> run(Caller caller, Action<R> action) {
    return node.server.gateway().execute(Envelope.of(caller, Runnable::run), action);
  }

  private void electAgain() {
    node.log.lead(false);
    node.log.lead(true);
  }

  /// A new token with the policy for locks, and these rules.
  private static Caller token(Rule... rules) {
    return caller(
        UUID.randomUUID().toString(),
        Stream.concat(Stream.of(ONE_LINE), Stream.of(rules)).toArray(Rule[]::new));
  }

  private static Caller caller(String accessor, Rule... rules) {
    ResolvedToken token = ResolvedToken.of(Authorizer.of(List.of(rules), false), accessor);
    return Caller.of(() -> token, AuditTrail.NONE, CallerId.SYSTEM);
  }

  private static Rule service(String name) {
    return Rule.exact(SERVICE, name, WRITE);
  }

  private static Rule keys(String prefix) {
    return Rule.prefix(KEY, prefix, WRITE);
  }
}
