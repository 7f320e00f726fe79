package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.cache.view.ViewAnswer.Source;
import org.consulkv.config.api.CacheConfig;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.junit.jupiter.api.Test;

/// Denials, refusals and limits that arrive while an agent has a view.
class ViewInterruptionsTest {
  private static final KeySubject KEYS = new KeySubject(Key.of("app/"), true);
  private static final KeySubject OTHER = new KeySubject(Key.of("other"), false);
  private static final String TOKEN = Writes.secret(0);
  private static final Duration HOUR = Duration.ofHours(1);

  private final FakeServers servers = new FakeServers();
  private Views views = agent();

  private Views agent() {
    return servers.newAgent(1, 1 << 20, new CachePolicy(HOUR, HOUR, QueryOptions.ANY_AGE), _ -> {});
  }

  private void createTokenAndKeys() {
    servers.commit(new AclCommand.Create(Writes.policy(0, Writes.EVERYTHING)));
    servers.commit(Writes.token(0, null));
    servers.commit(Writes.put("app/a", "1"));
    servers.commit(Writes.put("other", "1"));
    pass(1);
  }

  private void pass(long seconds) {
    servers.time.advance(Duration.ofSeconds(seconds));
  }

  private static Demand demand(Level level) {
    return new Demand(level, QueryOptions.ANY_AGE, level != Level.STALE, Duration.ofSeconds(3));
  }

  private CompletableFuture<ViewAnswer<View<KvEntry>>> ask(KeySubject subject, Level level) {
    CompletableFuture<ViewAnswer<View<KvEntry>>> answer =
        views.get(subject, "", TOKEN, demand(level));
    pass(4);
    return answer;
  }

  /// Starts a blocking query for the next change.
  private RecordedRead<View<KvEntry>> watch(Level level, long index) {
    var read = new RecordedRead<View<KvEntry>>(servers.executor, _ -> {});
    new ViewReads(views, servers.executor, Account.ofSlots(1 << 30))
        .read(
            new CurrentView<>(KEYS),
            "",
            TOKEN,
            new Demand(level, QueryOptions.ANY_AGE, true, Duration.ofSeconds(3)),
            QueryOptions.STALE.blocking(index, Duration.ofMinutes(10)),
            ResultEncoder.none(),
            read);
    pass(1);
    assertThat(read.hasEnded()).isFalse();
    return read;
  }

  @Test
  void keepsTheLastKnownViewIfOnlyAServerWithAnOlderStateDeniesIt() {
    servers.members.getFirst().loseLeader();
    createTokenAndKeys();
    assertThat(ask(KEYS, Level.LINEARIZABLE)).isCompleted();

    servers.members.stream().skip(1).forEach(FakeServers.Member::cutOff);
    pass(10);

    for (int i = 0; i < 10; i++) {
      assertThat(ask(KEYS, Level.STALE).join().source()).isEqualTo(Source.LAST_KNOWN);
    }
  }

  @Test
  void forgetsAllViewsOfATokenThatWasDeleted() {
    createTokenAndKeys();
    assertThat(ask(KEYS, Level.STALE)).isCompleted();
    assertThat(ask(OTHER, Level.STALE)).isCompleted();
    servers.commit(new AclCommand.DeleteToken(Writes.id(0)));
    pass(1);
    assertThat(ask(OTHER, Level.STALE)).isCompletedExceptionally();

    servers.members.forEach(FakeServers.Member::cutOff);

    assertThat(ask(KEYS, Level.STALE)).isCompletedExceptionally();
  }

  @Test
  void keepsTheOtherViewsOfATokenThatAServerDoesNotKnowYet() {
    servers.members.getFirst().loseLeader();
    createTokenAndKeys();
    assertThat(ask(KEYS, Level.LINEARIZABLE)).isCompleted();
    servers.members.stream().skip(1).forEach(FakeServers.Member::cutOff);
    pass(10);

    assertThat(ask(OTHER, Level.STALE)).isCompletedExceptionally();

    assertThat(ask(KEYS, Level.STALE)).isCompleted();
  }

  @Test
  void forwardsAStaleBlockingQueryWhenAServerRefusesItsView() {
    createTokenAndKeys();
    RecordedRead<?> waiting = watch(Level.STALE, ask(KEYS, Level.STALE).join().value().index());

    servers.commit(Writes.put("app/large", "x".repeat(300_000)));
    pass(1);

    assertThat(waiting.isForwarded).isTrue();
  }

  @Test
  void keepsAStaleBlockingQueryThroughAnOverloadWithFewCalls() {
    createTokenAndKeys();
    RecordedRead<?> waiting = watch(Level.STALE, ask(KEYS, Level.STALE).join().value().index());
    servers.isOverloaded = true;
    servers.members.forEach(member -> member.dropConnection(Duration.ZERO));
    long before = servers.calls;

    pass(30);

    assertThat(servers.calls - before).isBetween(3L, 15L);
    assertThat(waiting.hasEnded()).isFalse();
    servers.isOverloaded = false;
    servers.commit(Writes.put("app/a", "2"));
    pass(15);
    assertThat(waiting.hasEnded()).isTrue();
    assertThat(waiting.isForwarded).isFalse();
  }

  @Test
  void forwardsAStaleBlockingQueryIfAnOverloadDoesNotEnd() {
    createTokenAndKeys();
    RecordedRead<?> waiting = watch(Level.STALE, ask(KEYS, Level.STALE).join().value().index());
    servers.isOverloaded = true;
    servers.members.forEach(member -> member.dropConnection(Duration.ZERO));

    pass(90);

    assertThat(waiting.isForwarded).isTrue();
  }

  @Test
  void limitsTheRateOfFetchesOnlyWhileAllWaitingReadersAcceptTheCache() {
    servers.fetches = new CacheConfig(0.001, 1);
    views = agent();
    createTokenAndKeys();
    var _ = ask(KEYS, Level.CACHED);
    for (int i = 0; i < 3; i++) {
      servers.commit(Writes.put("app/a", "change " + i));
      pass(1);
    }
    long latest = servers.states.getLast().index();
    assertThat(ask(KEYS, Level.CACHED).join().value().index()).isLessThan(latest);

    for (int i = 0; i < 3; i++) {
      RecordedRead<?> waiting = watch(Level.LINEARIZABLE, servers.states.getLast().index());
      servers.commit(Writes.put("app/a", "lock " + i));
      pass(1);

      assertThat(waiting.answer).isNotNull();
    }
  }

  @Test
  void replacesTheViewWhicheverStepOfACallAChangeOfPermissionsInterrupts() {
    createTokenAndKeys();
    var stepsLeft = new AtomicInteger();
    servers.withinCall =
        () -> {
          if (stepsLeft.decrementAndGet() == 0) {
            servers.commit(new AclCommand.Update(Writes.policy(0, "")));
            servers.heal();
          }
        };
    int step = 0;
    while (true) {
      views = agent();
      stepsLeft.set(++step);
      var _ = ask(KEYS, Level.CACHED);
      if (stepsLeft.get() > 0) {
        break;
      }
      pass(1);
      List<KvEntry> rows = ask(KEYS, Level.CACHED).join().value().rows();
      assertThat(rows).as("after a change in step %d", step).isEmpty();
      views.close();
      servers.commit(new AclCommand.Update(Writes.policy(0, Writes.EVERYTHING)));
      pass(1);
    }
    assertThat(step).isGreaterThan(4);
  }

  @Test
  void keepsNoReplacedViewForAReadThatWaits() {
    createTokenAndKeys();
    RecordedRead<View<KvEntry>> read = watch(Level.LINEARIZABLE, 999_999_999);
    var seen = new WeakReference<>(views.get(KEYS, "", TOKEN, demand(Level.CACHED)).join().value());

    servers.commit(Writes.put("app/a", "2"));
    pass(1);
    System.gc();

    assertThat(seen.refersTo(null)).as("the replaced view was collected").isTrue();
    assertThat(read.hasEnded()).isFalse();
  }
}
