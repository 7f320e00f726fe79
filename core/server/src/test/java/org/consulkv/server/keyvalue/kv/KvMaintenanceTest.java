package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.ports.LogException;
import org.consulkv.server.Server;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.state.Outcome;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvMaintenanceTest {
  private static final Duration STEP = Duration.ofMillis(250);
  private static final HistoryRetention MINUTE =
      new HistoryRetention(Duration.ofMinutes(1), 10, 1 << 20);

  private final TestServer node = new TestServer();
  private final List<Server> successors = new ArrayList<>();

  @AfterEach
  void close() {
    successors.forEach(Server::close);
  }

  private void put(String key, Duration ttl) {
    node.server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new KvWrites.Put(new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0), ttl, true, null, ""))
        .join();
  }

  @SeededTest(runs = 20)
  void expiresOnTimeWhileTheLeaderChanges(Gen gen) {
    var first = new TestServer();
    Duration ttl = Duration.ofMillis(1 + gen.below(20_000));
    first
        .server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new KvWrites.Put(new KvCommand.Set(Key.of("a"), Bytes.EMPTY, 0), ttl, true, null, ""))
        .join();
    Duration served = Duration.ofMillis(gen.below((int) ttl.toMillis()));
    first.time.advance(served);
    first.log.lead(false);

    var time = new VirtualTime();
    time.advance(Duration.ofDays(gen.below(100)));
    var log = new DirectLog<>(first.store);
    try (var _ =
        Server.start(
            log, first.store, time, time, new SeededRandomSource(2), first.server.config())) {
      log.lead(true);
      time.advance(ttl.minus(served).minusNanos(1));
      assertThat(first.get("a")).isPresent();
      time.advance(STEP.multipliedBy(2));
      assertThat(first.get("a")).isEmpty();
    }
  }

  /// Starts a server that applies one more reading of the leader, and replaces it after a delay.
  private DirectLog<Outcome> replace(DirectLog<Outcome> leader, Duration leaderless) {
    var log = new DirectLog<>(node.store);
    log.lead(false);
    var random = new SeededRandomSource(100L + successors.size());
    successors.add(
        Server.start(log, node.store, node.time, node.time, random, node.server.config()));
    node.time.advance(STEP.plusMillis(200));
    leader.lead(false);
    node.time.advance(leaderless);
    log.lead(true);
    return log;
  }

  @Test
  void losesNoTimeInManyChangesOfTheLeader() {
    put("a", Duration.ofSeconds(30));
    long dueNanos = node.time.nanos() + Duration.ofSeconds(30).toNanos();
    DirectLog<Outcome> leader = node.log;
    for (int i = 0; i < 20; i++) {
      leader = replace(leader, Duration.ZERO);
    }

    node.time.advance(Duration.ofNanos(dueNanos - node.time.nanos() - 1));
    assertThat(node.get("a")).isPresent();
    node.time.advance(STEP);
    assertThat(node.get("a")).isEmpty();
  }

  @Test
  void leavesTimeForARenewalAfterAnOutage() {
    put("a", Duration.ofSeconds(5));
    replace(node.log, Duration.ofMinutes(1));

    node.time.advance(Duration.ofSeconds(4));
    assertThat(node.get("a")).isPresent();
    node.time.advance(STEP);
    assertThat(node.get("a")).isEmpty();
  }

  @Test
  void deletesManyKeysInSmallCommandsAndThenWritesNothing() {
    for (int i = 0; i < 10_000; i++) {
      put("k" + i, Duration.ofSeconds(1));
    }
    node.time.advance(Duration.ofMillis(999));
    assertThat(node.store.keys()).isEqualTo(10_000);
    long index = node.store.snapshot().index();
    node.time.advance(Duration.ofMillis(1));
    assertThat(node.store.keys()).isZero();
    node.time.advance(Duration.ofSeconds(10));
    assertThat(node.store.snapshot().index()).isEqualTo(index + 5);
  }

  @Test
  void retriesAfterTheLogFailed() {
    put("a", Duration.ofSeconds(1));
    node.log.failWith(LogException.Reason.OVERLOADED);
    node.time.advance(Duration.ofSeconds(2));
    assertThat(node.get("a")).isPresent();
    node.log.failWith(null);
    node.time.advance(STEP);
    assertThat(node.get("a")).isEmpty();
  }

  private void leadWith(HistoryRetention retention) {
    var maintenance =
        new KvMaintenance(
            node.server.writes(),
            node.store::snapshot,
            node.time,
            node.time,
            ExpiryGuard.NONE,
            new SyncProposer(new SeededRandomSource(1)),
            Optional.of(retention));
    maintenance.start();
    maintenance.stop();
  }

  @Test
  void dropsOldChangesByTheStoredSettings() {
    leadWith(MINUTE);
    node.put("a", "1");
    node.time.advance(MINUTE.maxAge().minusMillis(1));
    assertThat(HistoryQueries.reachesBackTo(node.store.snapshot(), Long.MAX_VALUE)).isTrue();
    node.time.advance(STEP);
    assertThat(HistoryQueries.reachesBackTo(node.store.snapshot(), Long.MAX_VALUE)).isFalse();
    assertThat(HistoryQueries.isEnabled(node.store.snapshot())).isTrue();
  }

  @Test
  void keepsTheHistoryUntilAJumpOfTheClockHasLastedForItsMaximumAge() {
    leadWith(MINUTE);
    node.put("a", "1");
    node.time.moveWallClock(Duration.ofDays(30));
    node.time.advance(MINUTE.maxAge().minusSeconds(1));
    assertThat(HistoryQueries.reachesBackTo(node.store.snapshot(), Long.MAX_VALUE)).isTrue();
    node.put("a", "2");
    node.time.advance(MINUTE.maxAge().plus(STEP));
    assertThat(HistoryQueries.reachesBackTo(node.store.snapshot(), Long.MAX_VALUE)).isFalse();
  }

  @Test
  void findsAndDropsChangesByTheirTimeAfterTheClockWasAhead() {
    leadWith(MINUTE);
    node.time.moveWallClock(Duration.ofDays(30));
    node.put("a", "1");
    node.time.moveWallClock(Duration.ofDays(-30));
    node.put("a", "2");
    long index = node.store.snapshot().index();
    node.time.advance(Duration.ofSeconds(10));
    node.put("a", "3");
    HistoryPoint between = HistoryPoint.ofTime(node.time.now().minusSeconds(5).toEpochMilli());
    assertThat(HistoryQueries.indexOf(node.store.snapshot(), between)).isEqualTo(index);
    node.time.advance(MINUTE.maxAge().plus(STEP));
    assertThat(HistoryQueries.reachesBackTo(node.store.snapshot(), Long.MAX_VALUE)).isFalse();
  }

  @Test
  void rollsBackKeysWithTheTtlThatTheyHad() {
    leadWith(new HistoryRetention(Duration.ofDays(1), 10, 1 << 20));
    Duration ttl = Duration.ofSeconds(10);
    List<String> keys = List.of("expired", "overwritten", "tree/deleted");
    keys.forEach(key -> put(key, ttl));
    node.put("permanent", "1");
    var point = HistoryPoint.ofIndex(node.store.snapshot().index());
    node.put("overwritten", "2");
    node.server
        .gateway()
        .execute(Envelope.ofSystem(), new KvWrites.Delete(Key.of("tree/"), true))
        .join();
    put("permanent", ttl);
    node.time.advance(Duration.ofHours(1));

    node.server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new KvWrites.Rollback(Key.of(""), true, point, 0, "", false, false))
        .join();

    node.time.advance(ttl.minusNanos(1));
    assertThat(keys).allMatch(key -> node.get(key).isPresent());
    node.time.advance(STEP.multipliedBy(2));
    assertThat(keys).allMatch(key -> node.get(key).isEmpty());
    assertThat(node.get("permanent")).isPresent();
  }

  @Test
  void deletesTheHistoryWhenItIsDisabled() {
    leadWith(MINUTE);
    node.put("a", "1");
    leadWith(HistoryRetention.OFF);
    node.put("a", "2");
    assertThat(HistoryQueries.reachesBackTo(node.store.snapshot(), Long.MAX_VALUE)).isFalse();
  }

  @Test
  void leavesTimeForARenewalIfTheSameServerLeadsAgain() {
    put("a", Duration.ofSeconds(5));
    node.log.lead(false);
    node.time.advance(Duration.ofMinutes(1));
    node.log.lead(true);
    node.time.advance(Duration.ofSeconds(4));
    assertThat(node.get("a")).isPresent();

    node.time.advance(Duration.ofSeconds(1).plus(STEP));
    assertThat(node.get("a")).isEmpty();
  }
}
