package org.consulkv.node.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.limits.memory.Account;
import org.consulkv.node.view.Demand.Level;
import org.consulkv.node.view.ViewAnswer.Source;
import org.consulkv.node.view.ViewCalls.SavedView;
import org.consulkv.server.discovery.catalog.ServiceSubject;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ViewsTest {
  private static final ServiceSubject WEB = new ServiceSubject("web");
  private static final String TOKEN = Writes.secret(0);
  private static final Duration HOUR = Duration.ofHours(1);

  private final SimulatedServers servers = new SimulatedServers(() -> Duration.ofMillis(1));
  private Views views = agent(1 << 24, new LastKnownPolicy(HOUR, QueryOptions.ANY_AGE));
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

  private Views agent(long limitBytes, LastKnownPolicy policy) {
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
    CompletableFuture<ViewAnswer<View<E>>> answer = views.get(subject, token, demand);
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

  private void outage() {
    servers.members.forEach(SimulatedServers.Member::cutOff);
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

    assertThat(views.get(new ServiceSubject("WEB"), TOKEN, demand(Level.FOLLOWED))).isCompleted();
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
  void stopsFollowingAnUnreadViewAndResumesFromItsIndex() {
    var _ = ask(Level.FOLLOWED);
    pass(1800);
    long calls = servers.calls;

    servers.commit(new CatalogCommand.Deregister("n1", "", ""));
    pass(1800);
    assertThat(servers.calls).isEqualTo(calls);

    assertThat(ask(Level.FOLLOWED).join().value().rows()).hasSize(99);
  }

  @Test
  void resumesFromItsIndexAfterAllServersHaveRestarted() {
    var _ = ask(Level.FOLLOWED);
    long whole = servers.answeredBytes;
    outage();
    servers.members.forEach(SimulatedServers.Member::restart);
    servers.heal();
    pass(30);
    servers.commit(new CatalogCommand.Deregister("n1", "", ""));
    pass(1);

    assertThat(views.get(WEB, TOKEN, demand(Level.FOLLOWED)).resultNow().value().rows())
        .hasSize(99);
    assertThat(servers.answeredBytes - whole).isLessThan(whole / 30);
  }

  @Test
  void spreadsTheReturnOfManyAgentsOverTime() {
    List<Views> agents =
        IntStream.range(0, 200)
            .mapToObj(
                seed -> servers.newAgent(seed, 1 << 24, new LastKnownPolicy(HOUR, HOUR), _ -> {}))
            .toList();
    agents.forEach(agent -> agent.get(WEB, TOKEN, demand(Level.FOLLOWED)).isDone());
    pass(1);
    outage();
    pass(120);
    servers.heal();

    List<Long> back = new ArrayList<>();
    for (int second = 0; second < 20; second++) {
      pass(1);
      back.add(
          agents.stream()
              .map(agent -> agent.get(WEB, TOKEN, demand(Level.FOLLOWED)))
              .filter(answer -> !answer.isDone() || answer.join().source() != Source.LAST_KNOWN)
              .count());
    }
    assertThat(back.getFirst()).isLessThan(50);
    assertThat(back.getLast()).isEqualTo(200);
  }

  @Test
  void leavesAServerThatHasLostItsLeader() {
    for (SimulatedServers.Member member : servers.members) {
      int instances = ask(Level.FOLLOWED).join().value().rows().size();
      member.loseLeader();
      servers.commit(Writes.instance("new" + instances, "web", "web", Check.PASSING));
      pass(6);

      assertThat(views.get(WEB, TOKEN, demand(Level.FOLLOWED)).resultNow().value().rows())
          .hasSize(instances + 1);
      servers.heal();
    }
  }

  @Test
  void asksServersWithoutALeaderOnlyForStaleReaders() {
    RecordedRead<?> waiting = watch(reads(), Level.LINEARIZABLE, Long.MAX_VALUE);
    pass(1);
    servers.members.forEach(SimulatedServers.Member::loseLeader);
    pass(10);

    assertThat(waiting.isForwarded).isTrue();
    assertThat(ask(Level.LINEARIZABLE)).isCompletedExceptionally();
    ViewAnswer<?> stale = ask(Level.FOLLOWED).join();
    assertThat(stale.source()).isEqualTo(Source.SERVER);
    assertThat(stale.contact().last()).isGreaterThan(Duration.ofSeconds(9));
  }

  @Test
  void forwardsADefaultQueryAtOnceInsteadOfWaitingTwiceForALeader() {
    var _ = ask(Level.FOLLOWED);
    servers.members.forEach(SimulatedServers.Member::loseLeader);
    pass(10);
    servers.members.forEach(SimulatedServers.Member::holdBarriers);

    RecordedRead<?> read = watch(reads(), Level.LINEARIZABLE, 1);
    servers.time.advance(Duration.ofMillis(100));

    assertThat(read.isForwarded).isTrue();
  }

  @Test
  void correctsTheViewOfAServerThatHasLostItsLeader() {
    views.correctLastKnownBy(
        new Views.Overlay() {
          @Override
          public <E> View<E> apply(View<E> view) {
            return View.of(view.subject(), view.head(), view.rows().subList(1, 100));
          }
        });
    assertThat(ask(Level.STALE).join().value().rows()).hasSize(100);

    servers.members.forEach(SimulatedServers.Member::loseLeader);
    pass(10);

    assertThat(ask(Level.STALE).join().value().rows()).hasSize(99);
    assertThat(ask(Level.FOLLOWED).join().value().rows()).hasSize(99);
  }

  @Test
  void keepsTheAgeOfAViewThatARestartedServerConfirmsWithoutALeader() {
    var _ = ask(Level.FOLLOWED);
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
    servers.members.stream().skip(1).forEach(SimulatedServers.Member::cutOff);
    pass(10);
    servers.members.getFirst().holdBarriers();

    var answer = ask(WEB, TOKEN, new Demand(Level.STALE, QueryOptions.ANY_AGE, true, HOUR));
    pass(1);

    assertThat(answer.resultNow().source()).isEqualTo(Source.LAST_KNOWN);
    assertThat(answer.resultNow().value().rows()).hasSize(101);
  }

  @Test
  void givesTheLastKnownViewWithItsAgeWithinAllLimits() {
    var _ = ask(Level.FOLLOWED);
    pass(100);
    outage();
    pass(50);

    ViewAnswer<?> last = views.get(WEB, TOKEN, demand(Level.STALE)).resultNow();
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
    var _ = ask(Level.FOLLOWED);
    outage();
    long calls = servers.calls;

    assertThat(views.get(WEB, TOKEN, demand(Level.LINEARIZABLE))).isCompletedExceptionally();
    assertThat(servers.calls).isEqualTo(calls);
  }

  @Test
  void deniesTheLastKnownViewByTheDownPolicy() {
    views = agent(1 << 24, new LastKnownPolicy(HOUR, Duration.ofSeconds(30)));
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
    List<SavedView> saved = views.save(_ -> true);
    views.close();
    views = agent(1 << 24, new LastKnownPolicy(HOUR, HOUR));
    saved.forEach(view -> views.restore(view, Duration.ZERO));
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
    views = agent(limit, new LastKnownPolicy(HOUR, HOUR));
    var _ = ask(Level.FOLLOWED);
    for (int i = 0; i < 2000; i++) {
      var _ = views.get(new ServiceSubject("typo" + i), TOKEN, demand(Level.FOLLOWED));
      servers.time.advance(Duration.ofMillis(5));
    }
    assertThat(views.get(WEB, TOKEN, demand(Level.FOLLOWED))).isCompleted();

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
    views = agent(limit, new LastKnownPolicy(HOUR, HOUR));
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
