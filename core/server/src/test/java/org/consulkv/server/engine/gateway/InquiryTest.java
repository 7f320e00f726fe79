package org.consulkv.server.engine.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.NoOutcomeException;
import org.consulkv.server.engine.log.ReplayedException;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.txn.TxnOperations;
import org.consulkv.server.keyvalue.txn.TxnResult;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Attempts of retryable writes, and inquiries about them, on one server.
class InquiryTest {
  private static final Key KEY = Key.of("a");
  private static final Action<KvOutcome> CREATE =
      new KvWrites.Put(new KvCommand.CompareAndSet(KEY, Bytes.EMPTY, 0, 0));

  private final TestServer node = new TestServer();
  private WriteAttempt attempt;

  @BeforeEach
  void startATerm() {
    node.store.enterTerm(1);
    attempt = new WriteAttempt(7, 1, node.server.gateway().position(), false);
  }

  private <R extends @Nullable Object> CompletableFuture<R> run(WriteAttempt as, Action<R> action) {
    var system = Envelope.ofSystem();
    var envelope =
        new Envelope(
            system.credentials(),
            system.sender(),
            system.target(),
            system.priority(),
            system.deadline(),
            as,
            system.records(),
            system.executor());
    return node.server.gateway().execute(envelope, action);
  }

  private static void assertRefused(CompletableFuture<?> result, long nextTerm) {
    assertThat(result.exceptionNow())
        .isInstanceOfSatisfying(
            AttemptRefusedException.class, it -> assertThat(it.next().term()).isEqualTo(nextTerm));
  }

  private void assertInconclusive(WriteAttempt asked) {
    assertThat(run(asked.inquiry(), CREATE).exceptionNow()).isInstanceOf(NoOutcomeException.class);
  }

  @Test
  void aFollowerAnswersAnInquiryWithTheFirstResultAndWritesNothing() {
    assertThat(run(attempt, CREATE).join()).isEqualTo(KvOutcome.DONE);
    node.log.follow(Duration.ZERO);
    long index = node.store.snapshot().index();

    assertThat(run(attempt.inquiry(), CREATE).join()).isEqualTo(KvOutcome.DONE);
    assertThat(node.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void anInquiryGetsTheResultsOfItsTransaction() {
    var transaction =
        new TxnOperations.Run(
            new TxnCommand(List.of(new TxnOp.KvOp(KvVerb.CAS, KEY, Bytes.EMPTY, 0, 0, ""))));
    TxnResult first = run(attempt, transaction).join();

    assertThat(first.isCommitted()).isTrue();
    assertThat(run(attempt.inquiry(), transaction).join())
        .usingRecursiveComparison()
        .isEqualTo(first);
  }

  @Test
  void anInquiryGetsTheErrorOfItsWrite() {
    var lock = new KvWrites.Put(new KvCommand.Lock(KEY, Bytes.EMPTY, 0, "no such session"));
    Throwable first = run(attempt, lock).exceptionNow();

    assertThat(run(attempt.inquiry(), lock).exceptionNow())
        .isInstanceOf(ReplayedException.class)
        .hasMessage(first.getMessage());
  }

  @Test
  void aMissingAttemptIsLostOnlyAfterItsTerm() {
    assertInconclusive(attempt);
    node.store.enterTerm(2);

    assertRefused(run(attempt.inquiry(), CREATE), 2);
    assertRefused(run(attempt, CREATE), 2);
    assertThat(node.get("a")).isEmpty();
  }

  @Test
  void refusesAPositionThatItsStateHasNotReached() {
    TermPosition now = attempt.after();
    var ahead = new TermPosition(now.cluster(), now.term(), now.index() + 1);

    assertRefused(run(new WriteAttempt(7, 1, ahead, false), CREATE), 1);
  }

  @Test
  void saysNothingAboutAnotherCluster() {
    node.store.enterTerm(2);
    var foreign = new WriteAttempt(7, 1, new TermPosition(2, 1, attempt.after().index()), false);

    assertInconclusive(foreign);
    assertRefused(run(foreign, CREATE), 2);
  }

  @Test
  void refusesAnActionThatIsNotRetryable() {
    long index = node.store.snapshot().index();

    assertRefused(run(attempt, new KvWrites.Purge(KEY)), 0);
    assertThat(node.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void forgetsOutcomesAfterAPurge() {
    var _ = run(attempt, CREATE).join();
    var _ = node.run(new KvWrites.Purge(KEY)).join();
    node.store.enterTerm(2);

    assertInconclusive(attempt);
  }

  @Test
  void acknowledgesNothingWhileWritesArePaused() {
    var _ = run(attempt, CREATE).join();
    node.server.writes().pauseWhile(() -> true, "paused");

    assertInconclusive(attempt);
  }

  @Test
  void anotherTokenGetsNoOutcomeAndNoPermissionToRepeat() {
    var tag = new AttemptTag(7, 1, 1, 12_345);
    var _ =
        node.store.apply(
            List.of(CommandCodec.tagged(CommandCodec.encode(new KvCommand.Delete(KEY)), tag)));
    node.store.enterTerm(2);

    assertInconclusive(attempt);
  }
}
