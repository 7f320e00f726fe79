package org.consulkv.server.engine.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.operator.LoadOperations;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.server.discovery.catalog.SyncReads;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class TokenLimiterTest {
  private final TestServer node = new TestServer();
  private final TokenLimiter limiter = new TokenLimiter(node.store::snapshot, node.time);
  private final Caller greedy = caller(1);
  private final Caller other = caller(2);

  @Test
  void admitsTheRateOfALimitedTokenAndAllRequestsOfOthers() {
    limit(greedy, 10);
    assertThat(admitted(greedy)).isEqualTo(10);
    assertThat(admitted(other)).isEqualTo(100);

    node.time.advance(Duration.ofMillis(550));
    assertThat(admitted(greedy)).isEqualTo(5);
  }

  @Test
  void followsChangesOfOneLimitWithoutRefillingOthers() {
    limit(greedy, 10);
    assertThat(admitted(greedy)).isEqualTo(10);

    limit(other, 3);
    assertThat(admitted(greedy)).isZero();
    limit(greedy, 20);
    assertThat(admitted(greedy)).isEqualTo(20);
    assertThat(node.run(new LoadOperations.DeleteLimit(greedy.accessor())))
        .isCompletedWithValue(true);
    assertThat(admitted(greedy)).isEqualTo(100);
  }

  @Test
  void needsTheNewVersionOfTheStateOnlyToStoreALimit() {
    assertThat(node.run(new LoadOperations.DeleteLimit(greedy.accessor())))
        .isCompletedWithValue(false);
    assertThatThrownBy(
            () -> node.run(new LoadOperations.SetLimit(new UUID(9, 9).toString(), 1)).join())
        .hasMessageContainingAll("stores no token", "without access control");
    assertThat(node.run(new LoadOperations.SetLimit(greedy.accessor(), 1)))
        .as("no server reports its release")
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("may run an older release");
  }

  @Test
  void usesNothingOfTheLimitForAFurtherStepOfARequest() {
    limit(greedy, 1);

    assertThat(read(Envelope.of(greedy, Runnable::run).countedElsewhere())).isCompleted();
    assertThat(read(Envelope.of(greedy, Runnable::run))).succeedsWithin(Duration.ZERO);
    assertThat(read(Envelope.of(greedy, Runnable::run))).isCompletedExceptionally();
  }

  private CompletableFuture<?> read(Envelope envelope) {
    return node.server.gateway().read(envelope, new CatalogReads.Exists("web"), QueryOptions.STALE);
  }

  @Test
  void neverRefusesTheSyncOfAnAgentBecauseThatWouldDelayItsOtherTokens() {
    var web = new Node("", "web", "10.0.0.1", "dc1", null, null, 0, 0);
    var register =
        new Register(web, false, Optional.of(Service.of("web", "s", "s", 80)), List.of());
    limit(greedy, 1);
    assertThat(change(register, false)).isCompleted();
    assertThat(change(register, false).exceptionNow()).hasMessageContaining("rate limit exceeded");

    assertThat(read(new SyncReads.View("web"))).isCompleted();
    assertThat(read(new SyncReads.MayWrite())).isCompleted();
    assertThat(change(new Deregister("web", "s", ""), true)).isCompleted();
    assertThat(change(register, true)).isCompleted();
  }

  private CompletableFuture<Void> change(CatalogCommand command, boolean automatic) {
    return node.server
        .gateway()
        .execute(Envelope.of(greedy, Runnable::run), new CatalogWrites.Change(command, automatic));
  }

  private CompletableFuture<?> read(Read<?> read) {
    return node.server
        .gateway()
        .read(Envelope.of(greedy, Runnable::run), read, QueryOptions.DEFAULT);
  }

  private void limit(Caller caller, int rate) {
    node.server.writes().propose(new Command.RaiseVersion(StateVersion.TOKEN_LIMITS)).join();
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
    return Caller.of(() -> resolved, AuditTrail.NONE);
  }
}
