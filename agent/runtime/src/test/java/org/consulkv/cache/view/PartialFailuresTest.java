package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.limits.memory.Account;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.query.QueryFailover;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.query.ExecuteOptions;
import org.consulkv.server.discovery.query.QueryOperations;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.junit.jupiter.api.Test;

/// One server, one datacenter or one query fails, and the rest works.
class PartialFailuresTest {
  private static final KeySubject KEY = new KeySubject(Key.of("a"), false);
  private static final QueryOperations.Execute QUERY =
      new QueryOperations.Execute("q", new ExecuteOptions(0, false, "", "", ""));
  private static final String TOKEN = Writes.secret(0);

  private final FakeServers servers = new FakeServers();
  private final Views views =
      servers.newAgent(1, 1 << 20, FakeServers.policy(Duration.ofHours(1)), _ -> {});

  PartialFailuresTest() {
    views.context().cluster().add(QueryFailover.OPERATIONS);
    servers.commit(new AclCommand.Create(Writes.policy(0, Writes.EVERYTHING)));
    servers.commit(Writes.token(0, null));
    put("old");
  }

  private void put(String value) {
    servers.commit(Writes.put("a", value));
    pass(1);
  }

  private void pass(long seconds) {
    servers.time.advance(Duration.ofSeconds(seconds));
  }

  private static Demand demand(Level level) {
    return new Demand(level, QueryOptions.ANY_AGE, false, Duration.ofSeconds(2));
  }

  private <E> ViewAnswer<View<E>> ask(Subject<E> subject, Level level) {
    var answer = views.get(subject, "", TOKEN, demand(level));
    for (int i = 0; i < 10 && !answer.isDone(); i++) {
      pass(1);
    }
    return answer.resultNow();
  }

  private String staleValue() {
    return ask(KEY, Level.STALE).value().rows().getFirst().value().toUtf8();
  }

  private void createQuery(PreparedQuery.ServiceQuery service) {
    var id = new QueryId(new UUID(0, 1));
    var query = new PreparedQuery(id, "q", "", "", service, "", PreparedQuery.Template.NONE, 0, 0);
    servers.commit(new QueryCommand.Put(query));
    pass(1);
  }

  @Test
  void aDatacenterThatDoesNotAnswerMakesNoLocalViewStale() {
    assertThat(staleValue()).isEqualTo("old");
    put("new");
    Cluster cluster = views.context().cluster();

    var remote = cluster.execute(QUERY, CallOptions.of(TOKEN, QueryOptions.STALE).in("dc2"));
    for (int i = 0; i < 100 && !remote.isDone(); i++) {
      pass(1);
    }

    assertThat(remote).isCompletedExceptionally();
    assertThat(staleValue()).isEqualTo("new");
  }

  @Test
  void aSlowFailoverDoesNotMakeAPreparedQueryStale() {
    var failover = new PreparedQuery.Failover(0, List.of("dc2"), null);
    createQuery(
        new PreparedQuery.ServiceQuery("web", failover, false, null, "", null, null, null, false));
    servers.commit(Writes.instance("n", "web", "web", "passing"));
    pass(1);
    assertThat(QUERY.instances(ask(QUERY, Level.STALE).value())).hasSize(1);

    servers.commit(Writes.instance("n", "web", "web", "critical"));
    pass(1);

    assertThat(QUERY.instances(ask(QUERY, Level.STALE).value())).isEmpty();
  }

  @Test
  void aPreparedQueryAtAnotherServerDoesNotTurnAWaitIntoPolling() {
    var none = new PreparedQuery.Failover(0, List.of(), null);
    createQuery(
        new PreparedQuery.ServiceQuery("web", none, false, null, "", null, null, null, false));
    View<KvEntry> view = ask(KEY, Level.STALE).value();
    views.subscription(KEY, "", TOKEN).close();
    Cluster cluster = views.context().cluster();
    FakeServers.Member usual = servers.members.get(servers.lastCalled);
    usual.isReachable = false;
    var executed = cluster.execute(QUERY, CallOptions.of(TOKEN, QueryOptions.STALE));
    pass(10);
    assertThat(executed).isCompleted();
    usual.isReachable = true;

    var wait =
        cluster.call(
            ViewEncoding.request(KEY, view, 1 << 20),
            CallOptions.of(
                TOKEN, QueryOptions.STALE.blocking(view.index(), Duration.ofMinutes(1))));
    pass(1);

    assertThat(servers.members.get(servers.lastCalled)).isEqualTo(usual);
    assertThat(wait).isNotDone();
  }

  @Test
  void aStaleReadLeavesAServerThatHasLostItsLeader() {
    assertThat(staleValue()).isEqualTo("old");
    servers.members.get(servers.lastCalled).loseLeader();
    put("new");
    pass(4);

    assertThat(staleValue()).isEqualTo("new");
  }

  @Test
  void staleAnswersEndSoonAfterAnOutageWithoutFurtherReads() {
    assertThat(staleValue()).isEqualTo("old");
    servers.members.forEach(FakeServers.Member::cutOff);
    var _ = views.context().cluster().execute(QUERY, CallOptions.of(TOKEN).withoutHolding());
    pass(4);
    servers.heal();
    put("new");
    pass(5);

    assertThat(staleValue()).isEqualTo("new");
  }

  @Test
  void aNewViewIsNotOlderThanAnEarlierAnswer() {
    assertThat(staleValue()).isEqualTo("old");
    FakeServers.Member first = servers.members.get(servers.lastCalled);
    servers.members.stream().filter(it -> !it.equals(first)).forEach(it -> it.lags = true);
    put("new");
    assertThat(staleValue()).isEqualTo("new");
    views.subscription(KEY, "", TOKEN).close();

    first.isReachable = false;

    assertThat(staleValue()).isEqualTo("new");
  }

  @Test
  void aWaitThatTimesOutInAnOutageIsNotOlderThanAnAnswerOfAServer() {
    assertThat(staleValue()).isEqualTo("old");
    put("new");
    var _ = views.context().cluster().execute(QUERY, CallOptions.of(TOKEN));
    pass(1);
    long seenIndex = servers.states.getLast().index();
    servers.members.forEach(FakeServers.Member::cutOff);
    var read = new RecordedRead<View<KvEntry>>(servers.executor, _ -> {});

    new ViewReads(views, servers.executor, Account.ofSlots(1 << 30))
        .read(
            new CurrentView<>(KEY),
            "",
            TOKEN,
            demand(Level.STALE),
            QueryOptions.STALE.blocking(seenIndex, Duration.ofSeconds(5)),
            ResultEncoder.none(),
            read);
    pass(10);

    assertThat(read.isForwarded).isTrue();
  }

  @Test
  void aMissingPreparedQueryIsNoAnswerInAnOutage() {
    assertThat(ask(QUERY, Level.CACHED).value().isEmpty()).isTrue();
    servers.members.forEach(FakeServers.Member::cutOff);

    var answer = views.get(QUERY, "", TOKEN, demand(Level.CACHED));
    pass(10);

    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void aMissingPreparedQueryIsNotCached() {
    assertThat(ask(QUERY, Level.CACHED).value().isEmpty()).isTrue();

    createQuery(PreparedQuery.ServiceQuery.of("web"));

    assertThat(ask(QUERY, Level.CACHED).value().isEmpty()).isFalse();
  }
}
