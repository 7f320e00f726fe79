package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.store.RecentOutcomes.Finding;
import org.junit.jupiter.api.Test;

/// The simulator of `tests/simulator` runs the protocol that relies on these findings.
class RecentOutcomesTest {
  @Test
  void anAttemptIsLostOnlyWhenItsTermHasEnded() {
    var outcomes = new RecentOutcomes(1 << 20);
    outcomes.enterTerm(1);
    assertThat(outcomes.find(1, 1, 1, 0)).isEqualTo(new Finding.Unknown());

    outcomes.enterTerm(2);

    assertThat(outcomes.find(1, 1, 1, 0)).isEqualTo(new Finding.Lost());
  }

  @Test
  void anAttemptThatMayHaveBeenEvictedIsNotLost() {
    var outcomes = new RecentOutcomes(3000);
    for (int number = 1; number <= 100; number++) {
      outcomes.add(new AttemptTag(1, number, 1, 7), number, KvOutcome.DONE);
    }
    outcomes.enterTerm(2);

    assertThat(outcomes.find(1, 1, 1, 0)).isEqualTo(new Finding.Unknown());
    assertThat(outcomes.find(1, 101, 1, 100)).isEqualTo(new Finding.Lost());
  }

  @Test
  void anAttemptFromBeforeAnInstalledSnapshotIsNotLost() throws IOException {
    Store leader = new TestStore().store;
    Store follower = new TestStore().store;
    long before = leader.snapshot().index();
    leader.enterTerm(1);
    var _ = leader.apply(List.of(put("a", new AttemptTag(1, 1, 1, 0))));
    var image = new ByteArrayOutputStream();
    leader.capture().writeTo(image);

    follower.restore(new ByteArrayInputStream(image.toByteArray()));
    follower.enterTerm(2);

    assertThat(follower.recentOutcomes().find(1, 1, 1, before)).isEqualTo(new Finding.Unknown());
  }

  @Test
  void anAttemptFromBeforeAPurgeIsNotLost() {
    Store store = new TestStore().store;
    long before = store.snapshot().index();
    store.enterTerm(1);
    var _ = store.apply(List.of(put("a", new AttemptTag(1, 1, 1, 0))));

    var _ = store.apply(List.of(CommandCodec.encode(new HistoryCommand.Purge(Key.of("a")))));
    store.enterTerm(2);

    assertThat(store.recentOutcomes().find(1, 1, 1, before)).isNotEqualTo(new Finding.Lost());
  }

  @Test
  void aCommandOfAnotherTermTakesNoIndex() {
    Store store = new TestStore().store;
    store.enterTerm(2);
    long index = store.snapshot().index();

    assertThat(store.apply(List.of(put("a", new AttemptTag(1, 1, 1, 0)))))
        .containsExactly(new Outcome.OtherTerm());
    assertThat(store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void staysWithinItsLimitForAnyNumberOfAgents() {
    var outcomes = new RecentOutcomes(1 << 20);
    var failed = new Outcome.Failed("x".repeat(10_000));
    for (int agent = 1; agent <= 100_000; agent++) {
      outcomes.add(
          new AttemptTag(agent, 1, 1, 0), agent, agent % 10 == 0 ? failed : KvOutcome.DONE);
      assertThat(outcomes.bytes()).isLessThanOrEqualTo(1 << 20);
    }
  }

  @Test
  void countsAnIdOnceHoweverOftenAHostileAgentUsesIt() {
    var outcomes = new RecentOutcomes(1 << 20);
    outcomes.add(new AttemptTag(1, 1, 1, 7), 1, KvOutcome.DONE);
    long once = outcomes.bytes();

    for (int index = 2; index < 100_000; index++) {
      outcomes.add(new AttemptTag(1, 1, 1, 7), index, KvOutcome.DONE);
    }

    assertThat(outcomes.bytes()).isEqualTo(once);
  }

  @Test
  void largeOutcomesDisplaceOnlyEachOther() {
    var outcomes = new RecentOutcomes(1 << 20);
    outcomes.add(new AttemptTag(1, 1, 1, 7), 1, KvOutcome.DONE);
    var large = new Outcome.Failed("x".repeat(15_000));

    for (int number = 2; number <= 1000; number++) {
      outcomes.add(new AttemptTag(1, number, 1, 7), number, large);
    }

    assertThat(outcomes.find(1, 1, 1, 0)).isEqualTo(new Finding.Applied(7, KvOutcome.DONE));
    assertThat(outcomes.find(1, 2, 1, 0)).isEqualTo(new Finding.Applied(7, null));
    assertThat(outcomes.find(1, 1000, 1, 0)).isEqualTo(new Finding.Applied(7, large));
  }

  @Test
  void keepsOnlyTheFactOfALargeOutcome() {
    var outcomes = new RecentOutcomes(1 << 20);
    outcomes.add(new AttemptTag(1, 1, 1, 7), 5, new Outcome.Failed("x".repeat(100_000)));
    outcomes.enterTerm(2);

    assertThat(outcomes.find(1, 1, 1, 4)).isEqualTo(new Finding.Applied(7, null));
  }

  @Test
  void anOutcomeThatCausesAnotherProposalIsNotTheAnswer() {
    var outcomes = new RecentOutcomes(1 << 20);
    outcomes.add(new AttemptTag(1, 1, 1, 7), 5, new Outcome.OwnerChanged());
    outcomes.enterTerm(2);

    assertThat(outcomes.find(1, 1, 1, 4)).isEqualTo(new Finding.Lost());
  }

  private static Bytes put(String key, AttemptTag tag) {
    var create = new KvCommand.CompareAndSet(Key.of(key), Bytes.EMPTY, 0, 0);
    return CommandCodec.tagged(CommandCodec.encode(create), tag);
  }
}
