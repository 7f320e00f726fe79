package org.consulkv.server.engine.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.safety.WithSafetySnapshot;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.server.keyvalue.kv.KvChanges;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.server.keyvalue.txn.Transactions;
import org.consulkv.server.keyvalue.txn.TxnOperations;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryOutcome;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.history.VersionedScan;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.state.txn.TxnOutcome;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Requests of clients while a rollback that deletes all keys under `big/` runs in the background.
class ReservationWaitTest {
  private static final Key TREE = Key.of("big/");
  private static final Key INSIDE = Key.of("big/1");
  private static final int KEYS = 17_000;

  private final TestServer node = new TestServer();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final HistoryPoint point;
  private final long filledIndex;

  ReservationWaitTest() {
    node.store.applyLargeCommandsOn(background::add);
    var retention = new HistoryRetention(Duration.ofDays(1), 10, 1 << 30);
    node.server.writes().proposeAsLeader(new HistoryCommand.Configure(retention, 0)).join();
    point = HistoryPoint.ofIndex(node.store.snapshot().index());
    node.store.apply(
        IntStream.range(0, KEYS)
            .mapToObj(
                i -> CommandCodec.encode(new KvCommand.Set(Key.of("big/" + i), Bytes.EMPTY, 0)))
            .toList());
    filledIndex = node.store.snapshot().index();
  }

  @AfterEach
  void close() {
    node.server.close();
  }

  private CompletableFuture<HistoryOutcome.Restored> rollBack() {
    return node.run(new KvWrites.Rollback(TREE, true, point, 0, "", false, false))
        .thenApply(WithSafetySnapshot::result);
  }

  private void finish() {
    background.remove().run();
  }

  private CompletableFuture<Boolean> exists(Key key, QueryOptions options) {
    return node.server
        .gateway()
        .read(Envelope.ofSystem(), new KvReads.Get(key), options)
        .thenApply(found -> found.value().isPresent());
  }

  private static QueryOptions blocking(long index) {
    return QueryOptions.DEFAULT.blocking(index, Duration.ofMinutes(5));
  }

  @Test
  void answersRequestsForOtherKeysAtOnce() {
    var rollback = rollBack();

    assertThat(node.put("other", "1")).isTrue();

    assertThat(exists(Key.of("other"), QueryOptions.DEFAULT)).isCompletedWithValue(true);
    assertThat(rollback).isNotDone();
    finish();
    assertThat(rollback).isCompletedWithValue(new HistoryOutcome.Restored(0, KEYS, 0));
  }

  @Test
  void answersOnlyStaleReadsFromTheStateBefore() {
    var _ = rollBack();

    var stale = exists(INSIDE, QueryOptions.STALE);
    var waiting =
        Stream.of(QueryOptions.DEFAULT, QueryOptions.STALE.staleFrom(filledIndex + 1), blocking(1))
            .map(options -> exists(INSIDE, options))
            .toList();

    assertThat(stale).isCompletedWithValue(true);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    finish();
    assertThat(waiting).noneMatch(CompletableFuture::join);
  }

  @Test
  void wakesBlockingQueriesFromBeforeAndDuringTheRollback() {
    var before = exists(INSIDE, blocking(filledIndex));
    var _ = rollBack();
    var during = exists(INSIDE, QueryOptions.STALE.blocking(filledIndex, Duration.ofMinutes(5)));
    node.put("other", "1");
    assertThat(List.of(before, during)).noneMatch(CompletableFuture::isDone);

    finish();

    assertThat(List.of(before, during)).noneMatch(CompletableFuture::join);
  }

  @Test
  void failsADefaultReadAfterTenSeconds() {
    var _ = rollBack();
    var read = exists(INSIDE, QueryOptions.DEFAULT);

    node.time.advance(Duration.ofSeconds(10));

    assertThat(LogErrors.translate(read.exceptionNow()).kind()).isEqualTo(ErrorKind.OVERLOADED);
  }

  @Test
  void delaysATransactionThatListsASurroundingTree() {
    var _ = rollBack();
    var list = new TxnOp.KvOp(KvVerb.GET_TREE, Key.of("b"), Bytes.EMPTY, 0, 0, "");
    var read = new TxnOperations.Run(new TxnCommand(List.of(list)));

    var current = node.run(read);
    var stale = node.server.gateway().execute(Envelope.ofSystem(), read, QueryOptions.STALE);

    assertThat(stale).isCompleted();
    assertThat(current).isNotDone();
    finish();
    assertThat(current).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void keepsAWriteOfAReservedKeyOutOfTheLogUntilTheEnd() {
    var _ = rollBack();

    var write = node.write(new KvCommand.CompareAndSet(INSIDE, Bytes.EMPTY, 0, 0));

    assertThat(node.put("other", "1")).isTrue();
    assertThat(write).isNotDone();
    finish();
    assertThat(write).isCompletedWithValue(true);
  }

  private String session() {
    var sessions = node.server.capability(Sessions.class);
    return sessions
        .create(NewSession.of("node1"), Caller.SYSTEM, node.server.writes())
        .join()
        .id()
        .text();
  }

  @Test
  void appliesALockDelayThatStartsWhileALockWaits() {
    Key key = Key.of("big/lock");
    String holder = session();
    String other = session();
    assertThat(node.lock(key.text(), holder)).isTrue();
    var _ = rollBack();
    var lock = node.write(new KvCommand.Lock(key, Bytes.EMPTY, 0, other));
    var operation = new TxnOp.KvOp(KvVerb.LOCK, key, Bytes.EMPTY, 0, 0, other);
    var inTransaction =
        node.server
            .capability(Transactions.class)
            .write(
                Authorizer.UNRESTRICTED,
                new TxnCommand(List.of(operation)),
                CallerId.SYSTEM,
                CommandProposer.NO_AUTHOR,
                () -> {});
    var free = node.write(new KvCommand.Lock(INSIDE, Bytes.EMPTY, 0, other));
    node.run(new SessionOperations.Destroy(holder)).join();

    finish();

    assertThat(lock).isCompletedWithValue(false);
    assertThat(inTransaction.join()).isInstanceOf(TxnOutcome.RolledBack.class);
    assertThat(free).isCompletedWithValue(true);
  }

  /// The writes that pass a rollback are not in the history yet.
  @Test
  void listsNoValueFromAfterTheRequestedTime() {
    Key key = Key.of("other");
    node.put("other", "old");
    var _ = rollBack();
    var at = HistoryPoint.ofTime(node.time.now().toEpochMilli() + 1);
    node.time.advance(Duration.ofSeconds(1));
    node.put("other", "new");
    Function<Snapshot, String> list =
        state ->
            Objects.requireNonNull(
                    new VersionedScan(state, key, HistoryQueries.indexOf(state, at))
                        .next(_ -> true))
                .value()
                .toUtf8();

    assertThatThrownBy(() -> list.apply(node.store.snapshot().guarded()))
        .isInstanceOf(Reservation.Conflict.class);
    finish();
    assertThat(list.apply(node.store.snapshot().guarded())).isEqualTo("old");
  }

  @Test
  void delaysOnlyTheCostlyWritesThatDependOnTheRollback() {
    var _ = rollBack();

    var dependent = node.run(new KvWrites.Delete(Key.of("big/1"), true));
    var operation = new TxnOp.KvOp(KvVerb.SET, Key.of("other"), Bytes.EMPTY, 0, 0, "");
    var independent =
        node.server.writes().propose(new TxnCommand(Collections.nCopies(2_000, operation)));

    assertThat(independent).isCompleted();
    assertThat(dependent).isNotDone();
    finish();
    assertThat(dependent).isCompleted();
  }

  @Test
  void resetsAStreamOfASurroundingPrefixAtTheEnd() {
    var start =
        new KvChanges(Key.of("b"), new ChangeId(filledIndex, ChangeId.WHOLE_GROUP, ""), true);
    var wakes = new AtomicInteger();
    ChangeSet.Next next = node.run(start).join().set().watch(wakes::incrementAndGet);
    var _ = rollBack();

    node.put("before", "1");

    ChangeSet quiet = next.read();
    assertThat(quiet.changes().orElseThrow()).isEmpty();
    wakes.set(0);
    next = quiet.watch(wakes::incrementAndGet);
    assertThat(wakes).hasValue(0);
    finish();
    assertThat(wakes).hasValue(1);
    assertThat(next.read().changes()).isEmpty();
    assertThat(next.read().entries()).hasSize(1);
  }
}
