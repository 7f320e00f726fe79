package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.cache.view.ViewAnswer.Source;
import org.consulkv.cache.view.ViewCalls.SavedView;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.discovery.query.Datacenters;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ViewsTest {
  private static final ServiceSubject WEB = new ServiceSubject("web");
  private static final String TOKEN = Writes.secret(0);
  private static final Duration HOUR = Duration.ofHours(1);

  private final FakeServers servers = new FakeServers();
  private Views views =
      agent(1 << 24, new CachePolicy(HOUR, QueryOptions.ANY_AGE, QueryOptions.ANY_AGE));
  private long resets;

  @BeforeEach
  void register() {
    servers.commit(new AclCommand.Create(Writes.policy(0, Writes.EVERYTHING)));
    servers.commit(Writes.token(0, null));
    for (int i = 0; i < 100; i++) {
      servers.commit(Writes.instance("n" + i, "web", "web", Check.PASSING));
    }
    pass(1);
  }

  private Views agent(long limitBytes, CachePolicy policy) {
    return servers.newAgent(1, limitBytes, policy, count -> resets += count);
  }

  private void pass(long seconds) {
    servers.time.advance(Duration.ofSeconds(seconds));
  }

  private static Demand demand(Level level) {
    return new Demand(level, QueryOptions.ANY_AGE, true, Duration.ofSeconds(1));
  }

  private <E> CompletableFuture<ViewAnswer<View<E>>> ask(
      Subject<E> subject, String token, Demand demand) {
    CompletableFuture<ViewAnswer<View<E>>> answer = views.get(subject, "", token, demand);
    pass(2);
    return answer;
  }

  private CompletableFuture<ViewAnswer<View<Health>>> ask(Level level) {
    return ask(WEB, TOKEN, demand(level));
  }

  private RecordedRead<View<Health>> watch(ViewReads reads, Level level, long index) {
    var read = new RecordedRead<View<Health>>(servers.executor, _ -> {});
    reads.read(
        new CurrentView<>(WEB),
        "",
        TOKEN,
        demand(level),
        QueryOptions.STALE.blocking(index, Duration.ofMinutes(10)),
        ResultEncoder.none(),
        read);
    return read;
  }

  private ViewReads reads() {
    return new ViewReads(views, servers.executor, Account.ofSlots(1 << 30));
  }

  private static <E> View<E> withoutFirst(View<E> view) {
    return View.of(view.subject(), view.head(), view.rows().subList(1, view.rows().size()));
  }

  /// A single read would end its subscription soon.
  private void follow() {
    var _ = ask(Level.FOLLOWED);
    var _ = ask(Level.FOLLOWED);
  }

  private void outage() {
    servers.members.forEach(FakeServers.Member::cutOff);
    pass(10);
  }

  @Test
  void receivesAChangeOnceForAllWatchersAndWithoutTheOtherInstances() {
    long index = ask(Level.FOLLOWED).join().value().index();
    long whole = servers.answeredBytes;
    ViewReads reads = reads();
    List<RecordedRead<View<Health>>> watchers =
        Stream.generate(() -> watch(reads, Level.LINEARIZABLE, index)).limit(50).toList();
    pass(1);
    assertThat(watchers).noneMatch(RecordedRead::hasEnded);

    servers.commit(Writes.instance("n7", "web", "web", Check.CRITICAL));
    pass(1);

    assertThat(watchers)
        .allMatch(read -> read.answer != null && read.answer.value().index() > index);
    assertThat(servers.answeredBytes - whole).isLessThan(whole / 30);
  }

  @Test
  void endsTheWaitForAMissingKeyWithTheIndexOfTheLastWrite() {
    servers.commit(Writes.put("a", ""));
    long index = servers.states.getLast().index();
    var read = new RecordedRead<Optional<KvEntry>>(servers.executor, _ -> {});
    QueryOptions options = QueryOptions.DEFAULT.blocking(index, Duration.ofSeconds(5));
    reads()
        .read(
            new KvReads.Get(Key.of("missing")),
            "",
            TOKEN,
            demand(Level.LINEARIZABLE),
            options,
            ResultEncoder.none(),
            read);
    pass(1);

    servers.commit(Writes.put("b", ""));
    pass(5);

    assertThat(Objects.requireNonNull(read.answer).value().index()).isEqualTo(index + 1);
  }

  @Test
  void answersFromAFollowedViewWithoutACall() {
    var _ = ask(Level.FOLLOWED);
    long calls = servers.calls;

    assertThat(views.get(new ServiceSubject("WEB"), "", TOKEN, demand(Level.FOLLOWED)))
        .isCompleted();
    assertThat(servers.calls).isEqualTo(calls);
  }

  @Test
  void doesNotSubscribeForOneStaleReadOrForANameThatDoesNotExist() {
    var _ = ask(WEB, TOKEN, new Demand(Level.STALE, QueryOptions.ANY_AGE, false, HOUR));
    var _ = ask(new ServiceSubject("typo"), TOKEN, demand(Level.FOLLOWED));
    pass(600);

    assertThat(servers.calls).isEqualTo(2);
  }

  @Test
  void singleReadsLeaveNoCallsWhileOtherKeysAreWritten() {
    servers.commit(new AclCommand.Create(Writes.policy(1, "")));
    servers.commit(Writes.token(1, null));
    servers.commit(Writes.put("a", ""));
    pass(1);
    ViewReads reads = reads();
    for (int i = 0; i < 200; i++) {
      reads.read(
          new KvReads.Entries(Key.of("none" + i)),
          "",
          Writes.secret(1),
          demand(Level.LINEARIZABLE),
          QueryOptions.DEFAULT.blocking(1, HOUR),
          ResultEncoder.none(),
          new RecordedRead<>(servers.executor, _ -> {}));
    }
    writeFor(1);
    long calls = servers.calls;

    writeFor(20);

    assertThat(servers.calls).isEqualTo(calls);
    assertThat(servers.openCalls()).isZero();
  }

  /// Writes a new key ten times in a second.
  private void writeFor(int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      servers.commit(Writes.put("n" + servers.states.size(), ""));
      servers.time.advance(Duration.ofMillis(100));
    }
  }

  @Test
  void stopsFollowingAViewThatChangesFarMoreOftenThanItIsRead() {
    var busy = new KeySubject(Key.of("n"), true);
    writeFor(1);
    var _ = ask(busy, TOKEN, demand(Level.CACHED));
    var _ = ask(busy, TOKEN, demand(Level.CACHED));
    long calls = servers.calls;

    writeFor(60);

    assertThat(servers.calls - calls).isBetween(10L, 40L);
    assertThat(ask(busy, TOKEN, demand(Level.CACHED)).join().value().rows()).hasSize(610);
  }

  @Test
  void followsAViewForLongOnlyAfterItsSecondRead() {
    var _ = ask(Level.FOLLOWED);
    pass(15);
    assertThat(servers.openCalls()).isZero();

    var _ = ask(Level.FOLLOWED);
    pass(1000);
    assertThat(views.get(WEB, "", TOKEN, demand(Level.FOLLOWED))).isCompleted();
  }

  @Test
  void followsTheWholeResultOfARead() {
    var services = new CatalogReads.Services();
    var _ = ask(services, TOKEN, demand(Level.CACHED));

    servers.commit(Writes.instance("n1", "db", "db", Check.PASSING));
    pass(1);

    View<Map<String, SortedSet<String>>> view =
        views.get(services, "", TOKEN, demand(Level.CACHED)).resultNow().value();
    assertThat(services.toResult(view)).containsOnlyKeys("db", "web");
  }

  @Test
  void fetchesAResultThatCannotBeFollowedAgainWhenItsReaderOrItsTokenNeedThat() {
    views = agent(1 << 24, new CachePolicy(HOUR, HOUR, Duration.ofSeconds(30)));
    Demand recent = new Demand(Level.CACHED, Duration.ofSeconds(3), true, HOUR);

    assertThat(ask(new Datacenters(), TOKEN, recent).join().wasKnown()).isFalse();
    assertThat(ask(new Datacenters(), TOKEN, recent).join().wasKnown()).isTrue();
    assertThat(ask(new Datacenters(), TOKEN, recent).join().wasKnown()).isFalse();
    pass(20);
    assertThat(ask(new Datacenters(), TOKEN, demand(Level.CACHED)).join().wasKnown()).isTrue();
    pass(20);
    assertThat(ask(new Datacenters(), TOKEN, demand(Level.CACHED)).join().wasKnown()).isFalse();
    assertThat(servers.calls).isEqualTo(3);
  }

  @Test
  @IntegrationTier
  void removesAViewThatWasNotReadForDays() {
    var _ = ask(Level.STALE);

    pass(Duration.ofHours(71).toSeconds());
    assertThat(views.size()).isOne();
    pass(Duration.ofHours(3).toSeconds());
    assertThat(views.size()).isZero();
  }

  @Test
  void aTokenDisplacesNeitherTheViewsOfDnsNorThoseOfAModestToken() {
    views = agent(1 << 20, FakeServers.policy(HOUR));
    servers.commit(new AclCommand.Create(Writes.policy(1, Writes.EVERYTHING)));
    servers.commit(Writes.token(1, null));
    servers.commit(Writes.put("for-dns", "x".repeat(200_000)));
    servers.commit(Writes.put("modest", "x"));
    pass(1);
    var large = new KeySubject(Key.of("for-dns"), false);
    var modest = new KeySubject(Key.of("modest"), false);
    var _ = ask(WEB, TOKEN, demand(Level.STALE).forDns());
    var _ = ask(large, TOKEN, demand(Level.STALE).forDns());
    var _ = ask(modest, Writes.secret(1), demand(Level.STALE));

    for (int i = 0; i < 40; i++) {
      servers.commit(Writes.put("big/" + i, "x".repeat(100_000)));
      assertThat(ask(new KeySubject(Key.of("big/" + i), false), TOKEN, demand(Level.LINEARIZABLE)))
          .isCompleted();
    }
    outage();

    assertThat(views.bytes()).isLessThanOrEqualTo(1 << 20);
    assertThat(ask(Level.STALE)).isCompleted();
    assertThat(ask(large, TOKEN, demand(Level.STALE))).isCompleted();
    assertThat(ask(modest, Writes.secret(1), demand(Level.STALE))).isCompleted();
  }

  @Test
  void stopsFollowingAnUnreadViewAndResumesFromItsIndex() {
    follow();
    pass(1800);
    long calls = servers.calls;

    servers.commit(new CatalogCommand.Deregister("n1", "", ""));
    pass(1800);
    assertThat(servers.calls).isEqualTo(calls);

    assertThat(ask(Level.FOLLOWED).join().value().rows()).hasSize(99);
  }

  @Test
  void resumesFromItsIndexAfterAllServersHaveRestarted() {
    follow();
    long whole = servers.answeredBytes;
    outage();
    servers.members.forEach(FakeServers.Member::restart);
    servers.heal();
    pass(30);
    servers.commit(new CatalogCommand.Deregister("n1", "", ""));
    pass(1);

    assertThat(views.get(WEB, "", TOKEN, demand(Level.FOLLOWED)).resultNow().value().rows())
        .hasSize(99);
    assertThat(servers.answeredBytes - whole).isLessThan(whole / 30);
  }

  @Test
  void spreadsTheReturnOfManyAgentsOverTime() {
    List<Views> agents =
        IntStream.range(0, 200)
            .mapToObj(seed ->
                servers.newAgent(
                    seed, 1 << 24, new CachePolicy(HOUR, HOUR, QueryOptions.ANY_AGE), _ -> {}))
            .toList();
    for (int i = 0; i < 2; i++) {
      agents.forEach(agent -> agent.get(WEB, "", TOKEN, demand(Level.FOLLOWED)).isDone());
      pass(1);
    }
    outage();
    pass(120);
    servers.heal();

    List<Long> back = new ArrayList<>();
    for (int second = 0; second < 20; second++) {
      pass(1);
      back.add(
          agents.stream()
              .map(agent -> agent.get(WEB, "", TOKEN, demand(Level.FOLLOWED)))
              .filter(answer -> !answer.isDone() || answer.join().source() != Source.LAST_KNOWN)
              .count());
    }
    assertThat(back.getFirst()).isLessThan(50);
    assertThat(back.getLast()).isEqualTo(200);
  }

  @Test
  void leavesAServerThatHasLostItsLeader() {
    for (FakeServers.Member member : servers.members) {
      int instances = ask(Level.FOLLOWED).join().value().rows().size();
      member.loseLeader();
      servers.commit(Writes.instance("new" + instances, "web", "web", Check.PASSING));
      pass(6);

      assertThat(views.get(WEB, "", TOKEN, demand(Level.FOLLOWED)).resultNow().value().rows())
          .hasSize(instances + 1);
      servers.heal();
    }
  }

  @Test
  void asksServersWithoutALeaderOnlyForStaleReaders() {
    RecordedRead<?> waiting = watch(reads(), Level.LINEARIZABLE, Long.MAX_VALUE);
    pass(1);
    servers.members.forEach(FakeServers.Member::loseLeader);
    pass(10);

    assertThat(waiting.isForwarded).isTrue();
    assertThat(ask(Level.LINEARIZABLE)).isCompletedExceptionally();
    ViewAnswer<?> stale = ask(Level.FOLLOWED).join();
    assertThat(stale.source()).isEqualTo(Source.SERVER);
    assertThat(stale.contact().last()).isGreaterThan(Duration.ofSeconds(9));
  }

  @Test
  void forwardsADefaultQueryAtOnceInsteadOfWaitingTwiceForALeader() {
    follow();
    servers.members.forEach(FakeServers.Member::loseLeader);
    pass(10);
    servers.members.forEach(FakeServers.Member::holdBarriers);

    RecordedRead<?> read = watch(reads(), Level.LINEARIZABLE, 1);
    servers.time.advance(Duration.ofMillis(100));

    assertThat(read.isForwarded).isTrue();
  }

  @Test
  void correctsTheViewOfAServerThatHasLostItsLeader() {
    servers.overlay = ViewsTest::withoutFirst;
    views = agent(1 << 24, FakeServers.policy(HOUR));
    assertThat(ask(Level.STALE).join().value().rows()).hasSize(100);

    servers.members.forEach(FakeServers.Member::loseLeader);
    pass(10);

    assertThat(ask(Level.STALE).join().value().rows()).hasSize(99);
    assertThat(ask(Level.FOLLOWED).join().value().rows()).hasSize(99);
  }

  @Test
  void keepsTheAgeOfAViewThatARestartedServerConfirmsWithoutALeader() {
    follow();
    servers.members.forEach(member -> member.loseLeader(Duration.ofDays(365)));
    pass(10);
    assertThat(ask(Level.STALE).join().source()).isEqualTo(Source.SERVER);

    outage();

    assertThat(ask(Level.STALE).join().contact().last()).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  void doesNotWaitForAServerThatIsBehindTheViewAndHasNoLeader() {
    servers.members.getFirst().loseLeader();
    servers.commit(Writes.instance("new", "web", "web", Check.PASSING));
    pass(10);
    var _ = ask(Level.FOLLOWED);
    pass(10);
    servers.members.stream().skip(1).forEach(FakeServers.Member::cutOff);
    pass(10);
    servers.members.getFirst().holdBarriers();

    var answer = ask(WEB, TOKEN, new Demand(Level.STALE, QueryOptions.ANY_AGE, true, HOUR));
    pass(1);

    assertThat(answer.resultNow().source()).isEqualTo(Source.LAST_KNOWN);
    assertThat(answer.resultNow().value().rows()).hasSize(101);
  }

  @Test
  void givesTheLastKnownViewWithItsAgeWithinAllLimits() {
    follow();
    pass(100);
    outage();
    pass(50);

    ViewAnswer<?> last = views.get(WEB, "", TOKEN, demand(Level.STALE)).resultNow();
    assertThat(last.source()).isEqualTo(Source.LAST_KNOWN);
    assertThat(last.contact().last()).isBetween(Duration.ofSeconds(59), Duration.ofSeconds(66));
    assertThat(ask(Level.LINEARIZABLE)).isCompletedExceptionally();
    assertThat(
            ask(
                WEB,
                TOKEN,
                new Demand(Level.STALE, Duration.ofSeconds(30), true, Duration.ofSeconds(1))))
        .isCompletedExceptionally();
    assertThat(ask(WEB, "another", demand(Level.STALE))).isCompletedExceptionally();
    pass(3600);
    assertThat(ask(Level.STALE)).isCompletedExceptionally();
  }

  @Test
  void forwardsDefaultReadersAtOnceWhileNoServerIsInReach() {
    follow();
    outage();
    long calls = servers.calls;

    assertThat(views.get(WEB, "", TOKEN, demand(Level.LINEARIZABLE))).isCompletedExceptionally();
    assertThat(servers.calls).isEqualTo(calls);
  }

  @Test
  void deniesTheLastKnownViewByTheDownPolicy() {
    views = agent(1 << 24, new CachePolicy(HOUR, Duration.ofSeconds(30), QueryOptions.ANY_AGE));
    var _ = ask(Level.FOLLOWED);
    outage();
    assertThat(ask(Level.CACHED)).isCompleted();

    pass(30);

    assertThat(ask(Level.CACHED).exceptionNow()).hasMessageContaining("acl.down_policy");
  }

  @Test
  void deniesTheLastKnownViewAfterItsTokenHasExpiredAlsoAcrossARestart() {
    servers.commit(new AclCommand.Create(Writes.policy(1, Writes.EVERYTHING)));
    servers.commit(Writes.token(1, servers.time.now().plusSeconds(100)));
    pass(1);
    var _ = ask(WEB, Writes.secret(1), demand(Level.FOLLOWED));
    outage();
    List<SavedView> saved = views.save(_ -> true).toList();
    views.close();
    views = agent(1 << 24, new CachePolicy(HOUR, HOUR, QueryOptions.ANY_AGE));
    saved.forEach(view -> views.restore(view, Duration.ZERO, _ -> true));
    assertThat(ask(WEB, Writes.secret(1), demand(Level.FOLLOWED))).isCompleted();

    pass(90);

    assertThat(ask(WEB, Writes.secret(1), demand(Level.FOLLOWED)).exceptionNow())
        .isInstanceOf(UnknownTokenException.class);
  }

  @Test
  void endsTheViewOfARevokedToken() {
    RecordedRead<?> waiting = watch(reads(), Level.CACHED, Long.MAX_VALUE);
    pass(1);

    servers.commit(new AclCommand.DeleteToken(Writes.id(0)));
    pass(1);

    assertThat(waiting.isForwarded).isTrue();
    assertThat(views.size()).isZero();
    assertThat(views.bytes()).isZero();
  }

  @Test
  void reportsARestoreWithItsIndex() {
    Snapshot earlier = servers.states.get(50);
    long index = ask(Level.FOLLOWED).join().value().index();
    RecordedRead<View<Health>> waiting = watch(reads(), Level.LINEARIZABLE, index);
    pass(1);

    servers.restore(earlier);
    pass(1);

    Indexed<View<Health>> result = Objects.requireNonNull(waiting.answer).value();
    assertThat(result.value().rows()).hasSize(48);
    assertThat(result.index()).isEqualTo(servers.states.getLast().restoreIndex());
    assertThat(resets).isEqualTo(1);
  }

  @Test
  void keepsWithinItsMemoryAndProtectsServicesFromNamesThatDoNotExist() {
    long limit = 1 << 20;
    views = agent(limit, new CachePolicy(HOUR, HOUR, QueryOptions.ANY_AGE));
    follow();
    for (int i = 0; i < 2000; i++) {
      var _ = views.get(new ServiceSubject("typo" + i), "", TOKEN, demand(Level.FOLLOWED));
      servers.time.advance(Duration.ofMillis(5));
    }
    assertThat(views.get(WEB, "", TOKEN, demand(Level.FOLLOWED))).isCompleted();

    for (int i = 0; i < 40; i++) {
      servers.commit(Writes.put("big/" + i, "x".repeat(100_000)));
      assertThat(ask(new KeySubject(Key.of("big/" + i), false), TOKEN, demand(Level.LINEARIZABLE)))
          .isCompleted();
      assertThat(views.bytes()).isLessThanOrEqualTo(limit);
    }
    assertThat(ask(new KeySubject(Key.of("big/"), true), TOKEN, demand(Level.STALE)).exceptionNow())
        .hasMessageContaining("too large");
  }

  @Test
  void forwardsAViewThatHasGrownBeyondItsMemoryByChanges() {
    long limit = 1 << 20;
    views = agent(limit, new CachePolicy(HOUR, HOUR, QueryOptions.ANY_AGE));
    var prefix = new KeySubject(Key.of("big/"), true);
    servers.commit(Writes.put("big/", ""));
    var _ = ask(prefix, TOKEN, demand(Level.LINEARIZABLE));

    for (int i = 0; i < 40; i++) {
      servers.commit(Writes.put("big/" + i, "x".repeat(100_000)));
      pass(1);
      assertThat(views.bytes()).isLessThanOrEqualTo(limit);
    }
    assertThat(ask(prefix, TOKEN, demand(Level.STALE))).isCompletedExceptionally();
  }
}
