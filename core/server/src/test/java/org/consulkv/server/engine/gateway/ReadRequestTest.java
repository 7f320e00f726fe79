package org.consulkv.server.engine.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class ReadRequestTest {
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final TestServer node = new TestServer();
  private final AtomicReference<Authorizer> rules = new AtomicReference<>(reading("a", "b"));
  private final CompletableFuture<Indexed<List<String>>> wait = await();

  /// Needs the permission for `a`, and filters the keys `a` and `b`.
  private record Existing() implements Read<List<String>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.KEY, Access.READ, "a");
    }

    @Override
    public ResultFilter<List<String>> filter() {
      return ResultFilter.each(
          (caller, key) -> caller.allows(Resource.KEY, Access.READ, key), Resource.KEY);
    }

    @Override
    public Indexed<List<String>> evaluate(ReadContext context) {
      return KvQueries.get(context.snapshot(), context.watches(), Key.of("a"))
          .map(_ -> List.of("a", "b"));
    }
  }

  @Test
  void answersAfterAChange() {
    assertThat(wait).isNotDone();
    node.put("a", "2");

    assertThat(wait.resultNow().value()).containsExactly("a", "b");
  }

  @Test
  void answersAfterTheLongestWait() {
    node.time.advance(MAX_WAIT.minusNanos(1));
    assertThat(wait).isNotDone();

    node.time.advance(Duration.ofNanos(1));
    assertThat(wait).isCompleted();
    assertThat(node.server.blockingQueries().parked()).isZero();
  }

  @Test
  void stopsWaitingWhenItIsCancelled() {
    int timers = node.time.pending();
    wait.cancel(false);

    assertThat(node.server.blockingQueries().parked()).isZero();
    assertThat(node.time.pending()).isEqualTo(timers - 1);
  }

  @Test
  void filtersWithThePermissionsAtTheTimeOfTheAnswer() {
    rules.set(reading("a"));
    node.put("a", "2");

    assertThat(wait.resultNow().value()).containsExactly("a");
  }

  @Test
  void failsIfThePermissionWasRevokedDuringTheWait() {
    rules.set(reading("b"));
    node.put("a", "2");

    assertThat(wait.exceptionNow()).isInstanceOf(PermissionDeniedException.class);
    assertThat(await().exceptionNow()).isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void endsTheWaitWhenThePermissionsChange() {
    var waiting = awaitWithWatchedToken();

    rules.set(reading("a"));
    node.put("token", "changed");

    assertThat(waiting.resultNow().value()).containsExactly("a");
  }

  @Test
  void keepsWaitingIfAChangeOfTheTokenLeavesItsPermissions() {
    var waiting = awaitWithWatchedToken();

    node.put("token", "changed");
    assertThat(waiting).isNotDone();

    rules.set(reading("b"));
    node.put("token", "revoked");
    assertThat(waiting.exceptionNow()).isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void waitsAtTheBarrierBeforeItBlocks() {
    node.log.lead(false);
    var waiting =
        node.server
            .gateway()
            .read(Envelope.ofSystem(), new Existing(), QueryOptions.DEFAULT.blocking(0, MAX_WAIT));
    assertThat(waiting).isNotDone();

    node.log.lead(true);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(waiting).isCompleted();
  }

  @Test
  void dropsAReadThatIsCancelledAtTheBarrier() {
    var authentications = new AtomicInteger();
    Caller caller =
        Caller.of(
            () -> {
              authentications.incrementAndGet();
              return ResolvedToken.of(rules.get());
            },
            AuditTrail.NONE,
            CallerId.SYSTEM);
    node.log.lead(false);
    node.server
        .gateway()
        .read(Envelope.of(caller, Runnable::run), new Existing(), QueryOptions.DEFAULT)
        .cancel(false);
    int before = authentications.get();

    node.log.lead(true);
    node.time.advance(Duration.ofSeconds(1));

    assertThat(authentications).hasValue(before);
  }

  /// The key `token` stands for the rows that the caller's token is made of.
  private CompletableFuture<Indexed<List<String>>> awaitWithWatchedToken() {
    node.put("token", "created");
    Caller caller =
        Caller.of(
            () -> {
              var watches = new WatchSet();
              var _ = KvQueries.get(node.store.snapshot(), watches, Key.of("token"));
              return new ResolvedToken(Optional.empty(), rules.get(), watches);
            },
            AuditTrail.NONE,
            CallerId.SYSTEM);
    return node.server
        .gateway()
        .read(
            Envelope.of(caller, Runnable::run),
            new Existing(),
            QueryOptions.DEFAULT.blocking(node.store.snapshot().index(), MAX_WAIT));
  }

  private CompletableFuture<Indexed<List<String>>> await() {
    node.put("a", "1");
    Caller caller =
        Caller.of(() -> ResolvedToken.of(rules.get()), AuditTrail.NONE, CallerId.SYSTEM);
    return node.server
        .gateway()
        .read(
            Envelope.of(caller, Runnable::run),
            new Existing(),
            QueryOptions.STALE.blocking(node.store.snapshot().index(), MAX_WAIT));
  }

  private static Authorizer reading(String... keys) {
    return Authorizer.of(
        List.of(keys).stream().map(key -> new Rule(Resource.KEY, key, false, Access.READ)).toList(),
        false);
  }
}
