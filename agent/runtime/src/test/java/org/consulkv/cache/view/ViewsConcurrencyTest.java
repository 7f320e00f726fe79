package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;

/// Lets polls, readers and replies race for one view on real threads. The simulator has only one
/// thread, so it cannot show a missing lock. The seed fixes the steps, but not their interleaving.
@IntegrationTier
class ViewsConcurrencyTest {
  private final FakeServers servers = new FakeServers();
  private final List<Reading> readings = new ArrayList<>();

  /// The highest index that a reader has got.
  private final AtomicLong seen = new AtomicLong();

  /// @param leastIndex the lowest index that its answer may have
  private record Reading(long leastIndex, RecordedRead<View<KvEntry>> result) {}

  @SeededTest(runs = 15)
  void noReaderGoesBackOrSleepsThroughAChange(Gen gen) {
    servers.commit(new AclCommand.Create(Writes.policy(0, Writes.EVERYTHING)));
    servers.commit(Writes.token(0, null));
    write();
    servers.heal();
    try (var threads = new AgentThreads()) {
      servers.threads = threads;
      Views views =
          servers.newAgent(gen.number(), 1 << 24, FakeServers.policy(Duration.ofDays(1)), _ -> {});
      var reads = new ViewReads(views, threads, Account.ofSlots(1 << 30));

      for (int step = 0; step < 500; step++) {
        switch (gen.below(20)) {
          case 0 -> gen.oneOf(servers.members).dropConnection(Duration.ZERO);
          case 1, 2, 3, 4, 5, 6 -> write();
          default -> read(reads, threads, gen.oneOf(Level.values()), gen.onceIn(2));
        }
        servers.advance(Duration.ofMillis(gen.onceIn(30) ? 100 : gen.below(3)));
      }
      write();
      servers.advance(Duration.ofSeconds(30));

      assertThat(threads.failures()).isEmpty();
      assertThat(reads.waiting()).isZero();
    }
    assertThat(seen).hasPositiveValue();
    readings.forEach(ViewsConcurrencyTest::check);
  }

  private void write() {
    servers.commit(Writes.put("a", "after " + latestIndex()));
  }

  private long latestIndex() {
    return servers.states.getLast().index();
  }

  private void read(ViewReads reads, AgentThreads threads, Level level, boolean blocks) {
    long before = seen.get();
    var result =
        new RecordedRead<View<KvEntry>>(
            threads.nextLoop(), ended -> seen.accumulateAndGet(indexOf(ended), Math::max));
    readings.add(new Reading(level == Level.LINEARIZABLE ? latestIndex() : before, result));
    result
        .executor()
        .execute(() ->
            reads.read(
                new CurrentView<>(new KeySubject(Key.of("a"), false)),
                "",
                Writes.secret(0),
                new Demand(level, QueryOptions.ANY_AGE, true, Duration.ofSeconds(3)),
                blocks && before > 0
                    ? QueryOptions.STALE.blocking(before, Duration.ofMinutes(3))
                    : QueryOptions.STALE,
                ResultEncoder.none(),
                result));
  }

  /// Returns 0 if the read has no answer.
  private static long indexOf(RecordedRead<View<KvEntry>> read) {
    var answer = read.answer;
    return answer == null ? 0 : answer.value().value().rows().getFirst().modifyIndex();
  }

  private static void check(Reading reading) {
    RecordedRead<View<KvEntry>> result = reading.result();
    assertThat(result.hasEnded()).isTrue();
    assertThat(result.failure).isNull();
    if (!result.isForwarded) {
      assertThat(indexOf(result)).isGreaterThanOrEqualTo(reading.leastIndex());
    }
  }
}
