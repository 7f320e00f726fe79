package org.consulkv.server.engine.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.server.engine.gateway.GatewayTest.assertRedirected;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.Startup;
import org.consulkv.ports.Startup.Phase;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Redirect.Motive;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The gateway of a server that has no state yet, or one that no leader has confirmed.
class MissingStateTest {
  private final TestServer node = new TestServer();
  private final Envelope forwardable =
      Envelope.ofSystem().with(new Envelope.Target("", _ -> false, false));

  private void enter(Phase phase) {
    node.log.lead(false);
    node.log.health().set(new Startup(phase, 0, 0));
  }

  private CompletableFuture<?> staleRead(Envelope envelope) {
    return node.server.gateway().read(envelope, new KvReads.Get(Key.of("a")), QueryOptions.STALE);
  }

  private CompletableFuture<?> routedRead() {
    Gateway gateway = node.server.gateway();
    Admitted admitted = gateway.admit(forwardable).join();
    return gateway.run(admitted, new KvReads.Get(Key.of("a")), QueryOptions.STALE);
  }

  @ParameterizedTest
  @EnumSource(names = {"VERIFYING", "RESTORING", "REPLAYING", "WAITING"})
  void failsAsWithoutALeader(Phase phase) {
    enter(phase);

    assertThat(staleRead(Envelope.ofSystem()).exceptionNow())
        .hasMessage("No cluster leader")
        .isInstanceOfSatisfying(
            UnusableStateException.class,
            error -> assertThat(error.kind()).isEqualTo(ErrorKind.NO_LEADER));
    assertThat(node.server.gateway().immediateCaller("", QueryOptions.STALE)).isNull();
  }

  @Test
  void answersAStaleReadFromItsOwnDiskWithoutALeader() {
    enter(Phase.LOADED);

    assertThat(staleRead(forwardable)).isCompleted();
  }

  @Test
  void sendsAStaleReadToTheLeader() {
    enter(Phase.WAITING);
    node.log.follow(Duration.ZERO);
    node.log.nameLeader("other");

    assertRedirected(routedRead(), Destination.LEADER, Motive.PREFERRED);
  }

  @Test
  void asksOtherServersWithoutALeaderAndAnswersOnceItHasLoadedItsState() {
    enter(Phase.REPLAYING);
    assertRedirected(routedRead(), Destination.ANY_SERVER, Motive.FAILED);

    enter(Phase.LOADED);
    assertThat(staleRead(forwardable)).isCompleted();
  }

  @Test
  void deniesNoReadUntilALeaderHasConfirmedItsState() {
    Caller powerless =
        Caller.of(
            () -> ResolvedToken.of(Authorizer.of(List.of(), false)),
            AuditTrail.NONE,
            CallerId.SYSTEM);
    enter(Phase.LOADED);
    assertThat(staleRead(Envelope.of(powerless, Runnable::run)).exceptionNow())
        .isInstanceOf(UnusableStateException.class);

    enter(Phase.CONFIRMED);
    assertThat(staleRead(Envelope.of(powerless, Runnable::run)).exceptionNow())
        .isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void callsNoTokenUnknownUntilALeaderHasConfirmedItsState() {
    enter(Phase.LOADED);
    assertThat(failureOfAnUnknownToken()).isInstanceOf(UnusableStateException.class);

    enter(Phase.CONFIRMED);
    assertThat(failureOfAnUnknownToken()).isInstanceOf(UnknownTokenException.class);
  }

  private Throwable failureOfAnUnknownToken() {
    Envelope envelope =
        Envelope.ofSystem()
            .guardedBy(_ -> {
              throw new UnknownTokenException();
            });
    return node.server.gateway().authenticate(envelope).exceptionNow();
  }
}
