package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.keyvalue.kv.FairLocks.KEY;
import static org.consulkv.server.keyvalue.kv.FairLocks.isGranted;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.session.SessionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockQueuesTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final FairLocks locks = new FairLocks();
  private final TestServer node = locks.node;

  @ParameterizedTest
  @ValueSource(ints = {10, 1000})
  void grantsInTheOrderOfArrivalWithTwoCommandsForEachTurn(int count) {
    String holder = locks.holder();
    List<String> sessions = Stream.generate(locks::session).limit(count).toList().reversed();
    var requests = sessions.stream().map(locks::queue).toList();
    long fence = 0;

    for (int i = 0; i < count; i++) {
      long index = node.store.snapshot().index();
      assertThat(requests.get(i)).isNotDone();
      locks.stop(holder);

      var acquired = (KvOutcome.Acquired) requests.get(i).resultNow().outcome();
      assertThat(acquired.fence()).isGreaterThan(fence);
      assertThat(node.store.snapshot().index()).isEqualTo(index + 2);
      fence = acquired.fence();
      holder = sessions.get(i);
    }
  }

  @Test
  void proposesTheNextAcquisitionBeforeTheReleaseIsCommitted() {
    String holder = locks.holder();
    var _ = locks.waiter();
    long entries = node.log.status().appliedIndex();
    node.log.holdNext(new CompletableFuture<>());

    assertThat(node.run(FairLocks.stopping(holder, false))).isNotDone();

    assertThat(node.log.status().appliedIndex()).isEqualTo(entries + 1);
  }

  @Test
  void keepsTheFirstPlaceIfItsAcquisitionOvertakesTheRelease() {
    String holder = locks.holder();
    var first = locks.waiter();
    var second = locks.waiter();
    var commit = new CompletableFuture<Void>();
    node.log.holdNext(commit);
    var _ = node.run(FairLocks.stopping(holder, false));

    commit.complete(null);
    node.time.advance(Duration.ZERO);

    assertThat(isGranted(first)).isTrue();
    assertThat(second).isNotDone();
  }

  @Test
  void keepsThePlaceOfAWaiterThatAsksAgainAtOnce() {
    String holder = locks.holder();
    String first = locks.session();
    var expired = locks.acquire(first, "", SECOND);
    var second = locks.waiter();
    node.time.advance(SECOND);
    assertThat(expired.resultNow().outcome()).isInstanceOf(KvOutcome.Refused.class);

    locks.stop(holder);

    assertThat(second).isNotDone();
    assertThat(isGranted(locks.queue(first))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void refusesNoFreeKeyBecauseOfWaitersThatHaveGivenUp(int waitMillis) {
    String holder = locks.holder();
    var _ = locks.acquire(locks.session(), "", SECOND);
    node.time.advance(SECOND);
    locks.stop(holder);

    var brief = locks.acquire(locks.session(), "", Duration.ofMillis(waitMillis));
    node.time.advance(Duration.ofMillis(waitMillis));

    assertThat(isGranted(brief)).isTrue();
  }

  @Test
  void keepsNoPlaceForACallerThatOnlyTries() {
    String holder = locks.holder();
    assertThat(isGranted(locks.acquire(locks.session(), "", Duration.ZERO))).isFalse();
    var waiter = locks.waiter();

    locks.stop(holder);

    assertThat(isGranted(waiter)).isTrue();
  }

  @Test
  void grantsNothingToACallerThatHasLeft() {
    String holder = locks.holder();
    var left = new CompletableFuture<Void>();
    var first = node.run(FairLocks.acquisition(locks.session(), "", Duration.ofMinutes(1), left));
    var second = locks.waiter();

    left.complete(null);
    locks.stop(holder);
    node.time.advance(LockQueues.VACANCY);

    assertThat(isGranted(first)).isFalse();
    assertThat(isGranted(second)).isTrue();
  }

  @Test
  void failsAWaiterWhoseSessionEnds() {
    String holder = locks.holder();
    String session = locks.session();
    var first = locks.queue(session);
    var second = locks.waiter();

    locks.stop(session);
    assertThat(first.exceptionNow()).hasMessageContaining("invalid session");
    locks.stop(holder);

    assertThat(isGranted(second)).isTrue();
  }

  @Test
  void repeatsTheGrantOfAHolderThatAsksAgain() {
    String holder = locks.session();
    var granted = locks.queue(holder);
    var _ = locks.waiter();

    assertThat(locks.queue(holder).resultNow()).isEqualTo(granted.resultNow());
  }

  @Test
  void grantsNothingToATokenThatHasLostItsPermission() {
    String holder = locks.holder();
    var rules = new AtomicReference<>(List.of(Rule.prefix(Resource.KEY, "jobs/", Access.WRITE)));
    var denied =
        locks.runAs(
            rules::get,
            FairLocks.acquisition(locks.session(), "", SECOND, new CompletableFuture<>()));
    var next = locks.waiter();

    rules.set(List.of());
    locks.stop(holder);

    assertThat(denied.exceptionNow()).isInstanceOf(PermissionDeniedException.class);
    assertThat(isGranted(next)).isTrue();
  }

  @Test
  void countsAWaiterAsABlockingQuery() {
    BlockingQueries queries = node.server.capability(BlockingQueries.class);
    String holder = locks.holder();
    int before = queries.parked();

    var _ = locks.waiter();
    assertThat(queries.parked()).isEqualTo(before + 1);
    locks.stop(holder);

    assertThat(queries.parked()).isEqualTo(before);
  }

  @Test
  void leavesAKeyFreeForPlainCallersAfterAStreakOfTurns() {
    String holder = locks.holder();
    String second = locks.session();
    var _ = locks.queue(second);
    locks.stop(holder);
    node.time.advance(LockQueues.STREAK);
    var third = locks.waiter();
    String plain = locks.session("1h", null, null);

    locks.stop(second);
    node.time.advance(LockQueues.GAP.minusMillis(1));
    assertThat(node.lock(KEY.text(), plain)).isTrue();
    node.time.advance(LockQueues.STREAK);
    assertThat(node.unlock(KEY.text(), plain)).isTrue();

    assertThat(isGranted(third)).isTrue();
  }

  @Test
  void endsAllWaitsWithTheLeadership() {
    var _ = locks.holder();
    var waiter = locks.waiter();

    node.log.lead(false);

    assertThat(waiter.resultNow().outcome()).isInstanceOf(KvOutcome.Refused.class);
    assertThat(node.server.capability(LockQueues.class).waiting(KEY)).isZero();
  }

  @Test
  void keepsTheValueUnlessItIsGivenOne() {
    assertThat(node.put(KEY.text(), "data")).isTrue();
    locks.stop(locks.holder());
    assertThat(node.get(KEY.text()).orElseThrow().value().toUtf8()).isEqualTo("data");

    assertThat(isGranted(locks.acquire(locks.session(), "mine", SECOND))).isTrue();

    assertThat(node.get(KEY.text()).orElseThrow().value().toUtf8()).isEqualTo("mine");
  }

  @Test
  void deletesOnlyAKeyThatNobodyHasWritten() {
    locks.stop(locks.holder());
    assertThat(node.get(KEY.text())).isEmpty();

    String holder = locks.holder();
    assertThat(node.put(KEY.text(), "data")).isTrue();
    locks.stop(holder);
    assertThat(node.get(KEY.text())).isPresent();

    assertThat(node.delete(KEY.text()) && node.put(KEY.text(), "")).isTrue();
    locks.stop(locks.holder());
    assertThat(node.get(KEY.text())).isPresent();
  }

  @Test
  void preparesTheNextSessionInTheCommandOfARelease() {
    String holder = locks.holder();
    long index = node.store.snapshot().index();

    SessionId next = node.run(FairLocks.stopping(holder, true)).join().successor();

    assertThat(node.store.snapshot().index()).isEqualTo(index + 1);
    assertThat(isGranted(locks.queue(String.valueOf(next)))).isTrue();
    assertThat(node.run(FairLocks.stopping(holder, true)).join().successor()).isNull();
    var waiter = locks.waiter();
    node.time.advance(FairLocks.LIFETIME.minusMillis(1));
    assertThat(waiter).isNotDone();
    node.time.advance(Duration.ofMillis(1));
    assertThat(isGranted(waiter)).isTrue();
  }
}
