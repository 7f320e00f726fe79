package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.InstanceLookup;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.discovery.query.Datacenters;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.Command;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Each cause of an invalidation reaches each kind of view, also one that is not followed.
class InvalidationTest {
  private static final String TOKEN = Writes.secret(0);
  private static final ServiceSubject WEB = new ServiceSubject("web");
  private static final KeySubject OTHER = new KeySubject(Key.of("other"), false);

  private final FakeServers servers = new FakeServers();
  private final Views views =
      servers.newAgent(1, 1 << 20, FakeServers.policy(Duration.ofHours(1)), _ -> {});

  @BeforeEach
  void register() {
    views.context().cluster().add(List.of(RemoteTokens.OPERATION));
    for (int token = 0; token < 2; token++) {
      servers.commit(new AclCommand.Create(Writes.policy(token, Writes.EVERYTHING)));
      servers.commit(Writes.token(token, null));
    }
    servers.commit(Writes.put("other", "1"));
    servers.commit(Writes.put("app/a", "1"));
    servers.commit(Writes.instance("n1", "web", "web", Check.PASSING));
    servers.heal();
  }

  static List<Subject<?>> subjects() {
    return List.of(
        WEB,
        new KeySubject(Key.of("app/a"), false),
        new KeySubject(Key.of("app/"), true),
        new KeySubject(Key.of("app/"), true, true),
        new InstanceLookup("web", HealthReads.Target.CONNECT, ""),
        new CatalogReads.Services(),
        new Datacenters());
  }

  private <E> CompletableFuture<ViewAnswer<View<E>>> ask(
      Subject<E> subject, String token, Level level) {
    var demand =
        new Demand(level, QueryOptions.ANY_AGE, level != Level.STALE, Duration.ofSeconds(3));
    var answer = views.get(subject, "", token, demand);
    servers.time.advance(Duration.ofSeconds(4));
    return answer;
  }

  private boolean answersInAnOutage(Subject<?> subject, String token) {
    servers.members.forEach(FakeServers.Member::cutOff);
    return Stream.of(Level.STALE, Level.CACHED)
        .anyMatch(level -> ask(subject, token, level).state() == Future.State.SUCCESS);
  }

  /// The agent learns of the command only through a view of another key.
  private void assertEndsOnlyTheTokensView(Subject<?> subject, Command command) {
    assertThat(ask(subject, TOKEN, Level.STALE)).isCompleted();
    assertThat(ask(subject, Writes.secret(1), Level.STALE)).isCompleted();
    assertThat(ask(OTHER, TOKEN, Level.CACHED)).isCompleted();

    servers.commit(command);
    servers.time.advance(Duration.ofSeconds(1));

    assertThat(answersInAnOutage(subject, TOKEN)).isFalse();
    assertThat(answersInAnOutage(subject, Writes.secret(1))).isTrue();
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void aDeletedTokenLosesItsViews(Subject<?> subject) {
    assertEndsOnlyTheTokensView(subject, new AclCommand.DeleteToken(Writes.id(0)));
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void aTokenThatIsDeniedOneViewLosesTheOthers(Subject<?> subject) {
    assertEndsOnlyTheTokensView(subject, new AclCommand.Update(Writes.policy(0, "")));
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void aNarrowedTokenLosesItsViews(Subject<?> subject) {
    String rules = "key \"other\" { policy = \"read\" }";
    assertEndsOnlyTheTokensView(subject, new AclCommand.Update(Writes.policy(0, rules)));
  }

  @Test
  void aRecheckEndsTheViewsOfADeletedTokenThatAreNotFollowed() {
    assertThat(ask(WEB, TOKEN, Level.STALE)).isCompleted();
    servers.commit(new AclCommand.DeleteToken(Writes.id(0)));
    servers.heal();

    views.recheck(TOKEN);
    servers.time.advance(Duration.ofSeconds(1));

    assertThat(answersInAnOutage(WEB, TOKEN)).isFalse();
  }

  @Test
  void rechecksOnlyTokensThatHaveViewsAndEachOnceAtATime() {
    assertThat(ask(WEB, TOKEN, Level.STALE)).isCompleted();
    long before = servers.calls;

    Stream.of(TOKEN, TOKEN, Writes.secret(1), "x".repeat(100_000)).forEach(views::recheck);
    servers.time.advance(Duration.ofSeconds(1));

    assertThat(servers.calls - before).isEqualTo(1);
  }

  @Test
  void aTokenThatThisDatacenterHasDeletedLosesItsViewsOfOthers() {
    Bytes token = Bytes.utf8("hash");
    var contact = new ReplicaStatus.Contact(true, Duration.ZERO);
    var revoked = new Provenance(1, 0, 10, 0, 0, 0, 0, contact, 0);
    var sent = new Provenance(2, 0, 99, 0, 0, 7, 0, contact, 0);
    var remote = new Views.Key(WEB, "dc2", token);

    Invalidation.Test here = new Invalidation().ofToken("", token, revoked, true).orElseThrow();
    Invalidation.Test third = new Invalidation().ofToken("dc3", token, revoked, true).orElseThrow();

    assertThat(here.isOutdated(remote, sent)).isTrue();
    assertThat(third.isOutdated(remote, sent)).isFalse();
  }

  @Test
  void aCachedResultIsFetchedAgainOnceItsTokenHasExpired() {
    servers.commit(new AclCommand.Create(Writes.policy(2, Writes.EVERYTHING)));
    servers.commit(Writes.token(2, servers.time.now().plusSeconds(60)));
    servers.heal();
    assertThat(ask(new Datacenters(), Writes.secret(2), Level.CACHED)).isCompleted();

    servers.time.advance(Duration.ofSeconds(60));

    assertThat(views.save(_ -> true)).isEmpty();
    assertThat(ask(new Datacenters(), Writes.secret(2), Level.CACHED)).isCompletedExceptionally();
  }

  @Test
  void aDenialAloneEndsNoOtherView() {
    servers.commit(new AclCommand.Update(Writes.policy(0, "key \"other\" { policy = \"read\" }")));
    servers.heal();
    assertThat(ask(OTHER, TOKEN, Level.STALE)).isCompleted();

    assertThat(ask(new KeySubject(Key.of("app/a"), false), TOKEN, Level.STALE))
        .isCompletedExceptionally();

    assertThat(answersInAnOutage(OTHER, TOKEN)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void aRestoreEndsTheViewsFromBeforeTheFirstSubscription(Subject<?> subject) {
    assertThat(ask(subject, Writes.secret(1), Level.STALE)).isCompleted();
    assertThat(ask(OTHER, TOKEN, Level.CACHED)).isCompleted();

    servers.restore(servers.states.get(5));
    servers.time.advance(Duration.ofSeconds(1));

    assertThat(answersInAnOutage(subject, Writes.secret(1))).isFalse();
    assertThat(answersInAnOutage(OTHER, TOKEN)).isTrue();
  }

  @Test
  void aPurgeEndsOnlyTheViewsOfKeysThatAreNotFollowed() {
    var deleted = new KeySubject(Key.of("app/a"), false);
    assertThat(ask(deleted, TOKEN, Level.STALE)).isCompleted();
    assertThat(ask(WEB, TOKEN, Level.STALE)).isCompleted();
    assertThat(ask(OTHER, TOKEN, Level.CACHED)).isCompleted();

    servers.commit(new HistoryCommand.Purge(Key.of("app/a")));
    servers.heal();
    assertThat(ask(new Datacenters(), Writes.secret(1), Level.STALE)).isCompleted();

    assertThat(answersInAnOutage(deleted, TOKEN)).isFalse();
    assertThat(answersInAnOutage(WEB, TOKEN)).isTrue();
    assertThat(answersInAnOutage(OTHER, TOKEN)).isTrue();
  }

  static List<Command> removalsOfAKey() {
    return List.of(
        new HistoryCommand.Purge(Key.of("other")),
        new AclCommand.DeleteToken(Writes.id(0)),
        new AclCommand.Update(Writes.policy(0, "")));
  }

  @ParameterizedTest
  @MethodSource("removalsOfAKey")
  void aServerThatIsBehindUndoesNoInvalidation(Command command) {
    FakeServers.Member behind = servers.members.getFirst();
    behind.loseLeader();
    behind.cutOff();
    servers.commit(command);
    servers.time.advance(Duration.ofSeconds(1));
    var _ = ask(WEB, TOKEN, Level.STALE);
    behind.isReachable = true;
    servers.members.stream().skip(1).forEach(FakeServers.Member::cutOff);

    var _ = ask(OTHER, TOKEN, Level.STALE);
    var _ = ask(OTHER, TOKEN, Level.STALE);

    assertThat(answersInAnOutage(OTHER, TOKEN)).isFalse();
  }

  @Test
  void oneCauseRewritesTheFileOnce() {
    subjects().forEach(subject -> assertThat(ask(subject, TOKEN, Level.STALE)).isCompleted());
    var invalidations = new AtomicInteger();
    views.onInvalidation(invalidations::incrementAndGet);
    servers.commit(new AclCommand.DeleteToken(Writes.id(0)));
    servers.heal();

    assertThat(ask(OTHER, TOKEN, Level.STALE)).isCompletedExceptionally();

    assertThat(invalidations).hasValue(1);
  }

  @Test
  void aServerThatLoadsASnapshotReportsOnlyARealPurge() throws IOException {
    var store = new Store();
    var _ = store.apply(List.of(CommandCodec.encode(Writes.put("a", "1"))));
    assertThat(reloaded(store).purgeIndex()).isZero();

    var _ = store.apply(List.of(CommandCodec.encode(new HistoryCommand.Purge(Key.of("a")))));
    long purged = store.snapshot().index();
    var _ = store.apply(List.of(CommandCodec.encode(Writes.put("a", "2"))));

    assertThat(reloaded(store).purgeIndex()).isEqualTo(purged);
  }

  private static Store reloaded(Store store) throws IOException {
    var file = new ByteArrayOutputStream();
    store.capture().writeTo(file);
    var loaded = new Store();
    loaded.restore(new ByteArrayInputStream(file.toByteArray()));
    return loaded;
  }

  @Test
  void aDeniedReadWithoutAViewDoesNotRewriteTheFile() {
    var invalidations = new AtomicInteger();
    views.onInvalidation(invalidations::incrementAndGet);

    assertThat(ask(OTHER, "", Level.STALE)).isCompletedExceptionally();

    assertThat(invalidations).hasValue(0);
  }

  private void readFromDivergedServer(Level level) {
    FakeServers.Member diverged = servers.members.getFirst();
    servers.members.stream().skip(1).forEach(FakeServers.Member::cutOff);
    diverged.replaceNextCommandBy(Writes.instance("n2", "wrong", "web", Check.PASSING));
    servers.commit(Writes.instance("n2", "right", "web", Check.PASSING));
    diverged.findLeader();
    var _ = ask(WEB, TOKEN, level);
    assertThat(ids(ask(WEB, TOKEN, level))).contains("wrong");
    diverged.restart();
    servers.heal();
  }

  private static List<String> ids(CompletableFuture<ViewAnswer<View<Health>>> answer) {
    return answer.resultNow().value().rows().stream().map(one -> one.service().id()).toList();
  }

  @ParameterizedTest
  @EnumSource(Level.class)
  void replacesTheRowsOfADivergedServerAtTheSameIndex(Level level) {
    readFromDivergedServer(level);
    servers.time.advance(Duration.ofSeconds(1));

    assertThat(ids(ask(WEB, TOKEN, level))).containsExactly("web", "right");
  }

  @Test
  void appliesNoChangesToTheRowsOfADivergedServer() {
    readFromDivergedServer(Level.STALE);
    assertThat(ask(WEB, Writes.secret(1), Level.STALE))
        .isCompleted(); // starts the server's history
    servers.commit(Writes.instance("n3", "later", "web", Check.PASSING));
    servers.heal();

    assertThat(ids(ask(WEB, TOKEN, Level.STALE))).containsExactly("web", "right", "later");
  }

  @Test
  void aRepairConcernsTheViewsUpToItsIndexAndOnlyOnce() {
    var invalidation = new Invalidation();
    var view = new Views.Key(WEB, "", Bytes.EMPTY);
    var _ = invalidation.ofState("", state(1, 10, 0, true));

    Invalidation.Test repaired = invalidation.ofState("", state(1, 30, 20, true)).orElseThrow();

    assertThat(repaired.isOutdated(view, state(1, 20, 0, true))).isTrue();
    assertThat(repaired.isOutdated(view, state(1, 21, 0, true))).isFalse();
    assertThat(repaired.isOutdated(new Views.Key(WEB, "dc2", Bytes.EMPTY), state(1, 20, 0, true)))
        .isFalse();
    assertThat(invalidation.ofState("", state(1, 31, 20, true))).isEmpty();
  }

  @Test
  void onlyAServerWithStateAndALeaderProvesANewCluster() {
    var invalidation = new Invalidation();
    Provenance first = state(1, 10, 0, true);
    var _ = invalidation.ofState("", first);

    assertThat(invalidation.ofState("", Provenance.NONE)).isEmpty();
    assertThat(invalidation.ofState("", state(3, 50, 0, false))).isEmpty();
    assertThat(invalidation.isObsolete(new Views.Key(WEB, "", Bytes.EMPTY), state(3, 50, 0, false)))
        .isTrue();
    assertThat(invalidation.ofState("", state(3, 2, 0, true)))
        .hasValueSatisfying(test ->
            assertThat(test.isOutdated(new Views.Key(WEB, "", Bytes.EMPTY), first)).isTrue());
  }

  private static Provenance state(long cluster, long index, long repairIndex, boolean hasLeader) {
    return new Provenance(
        cluster,
        1,
        index,
        repairIndex,
        0,
        0,
        0,
        new ReplicaStatus.Contact(hasLeader, Duration.ZERO),
        0);
  }
}
