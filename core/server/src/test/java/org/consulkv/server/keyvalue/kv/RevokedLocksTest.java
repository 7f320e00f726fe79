package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.server.keyvalue.kv.FairLocks.KEY;
import static org.consulkv.server.keyvalue.kv.FairLocks.LIFETIME;
import static org.consulkv.server.keyvalue.kv.FairLocks.isGranted;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.state.Command;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// No grant precedes the deadline of a self-fencing session, unless its holder has stopped.
class RevokedLocksTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final FairLocks locks = new FairLocks();
  private final TestServer node = locks.node;

  enum Ending {
    DESTROY,
    DELETE,
    DELETE_FOLDER,
    RELEASE,
    KEY_TTL
  }

  private void end(String session, Ending how) {
    Command command =
        switch (how) {
          case DESTROY -> new SessionCommand.Destroy(SessionId.parse(session).orElseThrow());
          case DELETE -> new KvCommand.Delete(KEY);
          case DELETE_FOLDER -> new KvCommand.DeleteTree(Key.of("jobs/"));
          case RELEASE -> new KvCommand.Unlock(KEY, Bytes.EMPTY, 0, session);
          case KEY_TTL -> new ExtendedKvCommand.Renew(KEY, Duration.ofMillis(1));
        };
    var _ = node.server.writes().propose(command).join();
    node.time.advance(SECOND);
    assertThat(node.get(KEY.text()).flatMap(KvEntry::session)).isEmpty();
  }

  private void assertGrantedAfter(Duration time, CompletableFuture<QueuedAcquire.Result> waiter) {
    node.time.advance(time.minusMillis(1));
    assertThat(waiter).isNotDone();
    assertThat(node.lock(KEY.text(), locks.session("1h", null, null))).isFalse();
    node.time.advance(Duration.ofMillis(1));
    assertThat(isGranted(waiter)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aSuccessorWaitsForTheDeadlineOfTheLastRenewal(Ending how) {
    String holder = locks.holder();
    var waiter = locks.waiter();
    node.time.advance(SECOND);
    assertThat(locks.renew(holder)).isTrue();

    end(holder, how);

    assertThat(locks.renew(holder)).isFalse();
    assertGrantedAfter(LIFETIME.minus(SECOND), waiter);
  }

  @ParameterizedTest
  @EnumSource
  void aNewLeaderWaitsForTheWholeLifetime(Ending how) {
    end(locks.holder(), how);

    node.log.lead(false);
    node.log.lead(true);

    assertGrantedAfter(LIFETIME, locks.waiter());
  }

  @ParameterizedTest
  @EnumSource
  void aHolderThatHasStoppedEndsTheWait(Ending how) {
    String holder = locks.holder();
    var waiter = locks.waiter();
    end(holder, how);

    locks.stop(holder);

    assertThat(isGranted(waiter)).isTrue();
  }

  @Test
  void onlyAWriterOfTheKeyMayEndTheWait() {
    String holder = locks.holder();
    end(holder, Ending.DESTROY);

    var stopped =
        locks.runAs(
            () -> List.of(Rule.prefix(Resource.SESSION, "", Access.WRITE)),
            FairLocks.stopping(holder, false));

    assertThat(stopped.exceptionNow()).isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void theDeadlineHasTheStopTimeAndALockDelayFollowsIt() {
    assertThat(isGranted(locks.queue(locks.session("2s", Duration.ofSeconds(8), SECOND)))).isTrue();

    assertGrantedAfter(LIFETIME.plus(SECOND), locks.waiter());
  }

  @Test
  void aHolderThatHasStoppedCausesNoLockDelay() {
    String holder = locks.session("10s", Duration.ZERO, Duration.ofMinutes(1));
    assertThat(isGranted(locks.queue(holder))).isTrue();

    locks.stop(holder);

    assertThat(isGranted(locks.waiter())).isTrue();
  }

  @Test
  void anOrdinarySessionStillReleasesByDeletingItsKey() {
    assertThat(node.lock(KEY.text(), locks.session("10s", null, null))).isTrue();

    assertThat(node.delete(KEY.text())).isTrue();

    assertThat(isGranted(locks.waiter())).isTrue();
  }

  @Test
  void anOrdinarySessionKeepsTwiceItsTtlAndItsLockDelay() {
    assertThat(node.lock(KEY.text(), locks.session("10s", null, null))).isTrue();

    assertGrantedAfter(Duration.ofSeconds(35), locks.waiter());
  }

  @Test
  void onlyASelfFencingSessionMayHaveAShortTtl() {
    assertThat(locks.session("2s", Duration.ZERO, null)).isNotEmpty();
    assertThatThrownBy(() -> locks.session("2s", null, null)).hasMessageContaining("[10s=");
    assertThatThrownBy(() -> locks.session("1s", Duration.ZERO, null)).hasMessageContaining("[2s=");
    assertThatThrownBy(() -> locks.session("", Duration.ZERO, null))
        .hasMessageContaining("with a TTL");
  }

  @Test
  void theMinimumOfTheOperatorAppliesToAllSessions() {
    var strict = new TestServer(1, Duration.ofSeconds(10));
    var asked =
        new NewSession("node1", "", null, "", "2s", List.of(), List.of(), null, Duration.ZERO);

    assertThat(strict.run(new SessionOperations.Create(asked)).exceptionNow())
        .hasMessageContaining("[10s=");
  }
}
