package org.consulkv.server.engine.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.operator.LoadOperations;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Charge;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class TokenLimiterTest {
  private static final Key KEY = Key.of("app/a");
  private static final Duration TTL = Duration.ofMinutes(1);

  /// The reserve of a token that is limited to one request per second.
  private static final int RESERVE = 10;

  private final TestServer node = new TestServer();
  private final TokenLimiter limiter = new TokenLimiter(node.store::snapshot, node.time);
  private final Caller noisy = caller(1);
  private final Caller other = caller(2);

  @Test
  void admitsTheRateOfALimitedTokenAndAllRequestsOfOthers() {
    limit(noisy, 10);
    assertThat(admitted(noisy)).isEqualTo(10);
    assertThat(admitted(other)).isEqualTo(100);

    node.time.advance(Duration.ofMillis(550));
    assertThat(admitted(noisy)).isEqualTo(5);
  }

  @Test
  void followsChangesOfOneLimitWithoutRefillingOthers() {
    limit(noisy, 10);
    assertThat(admitted(noisy)).isEqualTo(10);

    limit(other, 3);
    assertThat(admitted(noisy)).isZero();
    limit(noisy, 20);
    assertThat(admitted(noisy)).isEqualTo(20);
    assertThat(node.run(new LoadOperations.DeleteLimit(noisy.accessor())))
        .isCompletedWithValue(true);
    assertThat(admitted(noisy)).isEqualTo(100);
  }

  @Test
  void usesNothingOfTheLimitForAFurtherStepOfARequest() {
    limit(noisy, 1);

    assertThat(read(Envelope.of(noisy, Runnable::run).with(Charge.exempt().countedElsewhere())))
        .isCompleted();
    assertThat(read(Envelope.of(noisy, Runnable::run))).succeedsWithin(Duration.ZERO);
    assertThat(read(Envelope.of(noisy, Runnable::run))).isCompletedExceptionally();
  }

  private CompletableFuture<?> read(Envelope envelope) {
    return node.server.gateway().read(envelope, new CatalogReads.Exists("web"), QueryOptions.STALE);
  }

  @Test
  void admitsTheSyncOfAnAgentWhenOtherRequestsHaveUsedTheRate() {
    var web = new Node("", "web", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    var register =
        new Register(web, false, Optional.of(Service.of("web", "s", "s", 80)), List.of());
    limit(noisy, 1);
    assertThat(change(register, false)).isCompleted();
    assertThat(change(register, false).exceptionNow()).hasMessageContaining("rate limit exceeded");

    assertThat(read(new SyncReads.View("web"))).isCompleted();
    assertThat(change(new Deregister("web", "s", ""), true)).isCompleted();
    assertThat(change(register, true)).isCompleted();
  }

  @Test
  void limitsTheSyncOfAnAgentToTheReserve() {
    var web = new Node("", "web", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    limit(noisy, 1);

    long entries =
        entriesOf(i -> {
          var service = Optional.of(Service.of("web", "s", "s", 1 + i));
          var _ = change(new Register(web, false, service, List.of()), true);
        });

    assertThat(entries).isEqualTo(RESERVE);
  }

  @Test
  void leavesOutTheNotesOfHeartbeatsBeyondTheLimit() {
    putKey(TTL);
    limit(noisy, 1);

    long entries = entriesOf(i -> assertThat(heartbeat("passing", "note " + i)).isCompleted());

    assertThat(entries).as("the first status, and one note").isEqualTo(2);
  }

  @Test
  void limitsHeartbeatsThatChangeTheStatus() {
    putKey(TTL);
    limit(noisy, 1);

    assertThat(entriesOf(i -> heartbeat(i % 2 == 0 ? "warning" : "passing", "").isDone()))
        .isEqualTo(RESERVE);
    assertThat(heartbeat("passing", "")).as("the stored status").isCompleted();
    assertThat(heartbeat("warning", "").exceptionNow()).hasMessageContaining("rate limit exceeded");
  }

  @Test
  void limitsTheResultsOfProbes() {
    putKey(Duration.ZERO);
    limit(noisy, 1);
    String id =
        node.store.snapshot().first(BindingTables.ID, KEY, WatchSet.NONE).orElseThrow().ownId();

    long entries =
        entriesOf(i -> {
          var result = new CheckResult(id, "passing", "output " + i);
          var _ = run(new KeyCheckOperations.Report("n", List.of(result)));
        });

    assertThat(entries).isEqualTo(RESERVE);
  }

  @Test
  void limitsRenewalsButNotThoseThatAKeyNeeds() {
    putKey(TTL);
    limit(noisy, 1);
    var missing = new KvWrites.Renew(Key.of("missing"), TTL);

    assertThat(entriesOf(_ -> run(missing).isDone())).isEqualTo(RESERVE);
    assertThat(run(new KvWrites.Renew(KEY, Duration.ZERO))).isCompletedWithValue(true);
    assertThat(run(new KvWrites.Renew(KEY, Duration.ZERO))).isCompletedExceptionally();
  }

  @Test
  void limitsTheFreeRenewalsOfManyKeys() {
    limit(noisy, 1);

    long free =
        IntStream.range(0, 1_000)
            .takeWhile(i -> limiter.admitRenewal(noisy, Key.of("k" + i), TTL).isZero())
            .count();

    assertThat(free).isEqualTo(10L * RESERVE + RESERVE);
  }

  @Test
  void renewsNoLongKeyForFree() {
    limit(noisy, 1);

    long admitted =
        IntStream.range(0, 50)
            .takeWhile(
                i -> limiter.admitRenewal(noisy, Key.of("k".repeat(2_000) + i), TTL).isZero())
            .count();

    assertThat(admitted).isEqualTo(RESERVE);
  }

  @Test
  void limitsTheFreeRenewalsOfAShortTtl() {
    limit(noisy, 1);

    long free =
        IntStream.range(0, 50)
            .takeWhile(_ -> {
              node.time.advance(Duration.ofMillis(10));
              return limiter.admitRenewal(noisy, KEY, Duration.ofMillis(20)).isZero();
            })
            .count();

    assertThat(free).isEqualTo(1 + RESERVE);
  }

  @Test
  void delaysARenewalThatExceedsTheReserve() {
    putKey(TTL);
    limit(noisy, 1);
    var renew = new KvWrites.Renew(KEY, Duration.ZERO);
    for (int i = 0; i <= RESERVE; i++) {
      assertThat(run(renew)).isCompleted();
    }

    CompletableFuture<Boolean> delayed = run(renew);
    assertThat(delayed).isNotDone();
    node.time.advance(Duration.ofMillis(1001));
    assertThat(delayed).isCompletedWithValue(true);
  }

  /// The number of log entries that 100 requests write.
  private long entriesOf(IntConsumer request) {
    long before = node.store.snapshot().index();
    IntStream.range(0, 100).forEach(request);
    return node.store.snapshot().index() - before;
  }

  /// Stores a key with a TTL and a check.
  ///
  /// @param checkTtl zero for a check that an agent probes
  private void putKey(Duration checkTtl) {
    var entry = new Node("", "n", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    node.server.writes().propose(new Register(entry, false, Optional.empty(), List.of())).join();
    String type = checkTtl.isZero() ? "tcp" : "ttl";
    var own = new Binding.OwnCheck("n", type, "", Bytes.utf8("{}"), checkTtl, "critical");
    var set = new KvCommand.Set(KEY, Bytes.EMPTY, 0);
    var binding = new Binding(List.of(), own, Duration.ZERO);
    node.server.writes().propose(new ExtendedKvCommand.Write(set, TTL, binding)).join();
  }

  private CompletableFuture<Void> heartbeat(String status, String note) {
    return run(new KeyCheckOperations.Heartbeat(KEY, status, note));
  }

  private <R> CompletableFuture<R> run(Action<R> action) {
    return node.server.gateway().execute(Envelope.of(noisy, Runnable::run), action);
  }

  private CompletableFuture<Void> change(CatalogCommand command, boolean automatic) {
    return node.server
        .gateway()
        .execute(Envelope.of(noisy, Runnable::run), new CatalogWrites.Change(command, automatic));
  }

  private CompletableFuture<?> read(Read<?> read) {
    return node.server
        .gateway()
        .read(Envelope.of(noisy, Runnable::run), read, QueryOptions.DEFAULT);
  }

  private void limit(Caller caller, int rate) {
    assertThat(node.run(new LoadOperations.SetLimit(caller.accessor(), rate)))
        .isCompletedWithValue(true);
  }

  /// The number of 100 requests that pass.
  private int admitted(Caller caller) {
    int admitted = 0;
    for (int i = 0; i < 100; i++) {
      try {
        limiter.admit(caller);
        admitted++;
      } catch (ApiException refused) {
        assertThat(refused.kind()).isEqualTo(ErrorKind.TOO_MANY_REQUESTS);
      }
    }
    return admitted;
  }

  private Caller caller(int id) {
    Token token =
        Token.of(new AclId(new UUID(7, id)), "secret" + id, "", Grants.NONE, Instant.EPOCH);
    node.server.writes().propose(new AclCommand.Create(token)).join();
    var resolved = new ResolvedToken(Optional.of(token), Authorizer.UNRESTRICTED, WatchSet.NONE);
    return Caller.of(() -> resolved, AuditTrail.NONE, CallerId.SYSTEM);
  }
}
