package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.AttemptTag;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.RecentOutcomes.Finding;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Agents follow the protocol of retryable writes against three stores. The simulation loses,
/// delays and reorders attempts, responses and inquiries, across elections that drop or keep
/// uncommitted entries, installed snapshots, purges, evictions and restarts of agents.
class RecentOutcomesTest {
  private static final int STEPS = 1500;

  /// A check that a run leaves out, to show that the simulation notices its absence.
  enum Omitted {
    NOTHING,
    TERM,
    COMPLETENESS
  }

  @SeededTest(runs = 60)
  void appliesNoWriteTwiceAndGivesNoWrongAnswer(Gen gen) {
    assertThat(new Simulation(gen, Omitted.NOTHING).run().violations).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"TERM", "COMPLETENESS"})
  void theSimulationFailsWithoutACheck(Omitted check) {
    assertThat(LongStream.range(0, 30))
        .anyMatch(seed -> !new Simulation(new Gen(seed, 50), check).run().violations.isEmpty());
  }

  @Test
  void theSimulationReachesEveryFinding() {
    assertThat(new Simulation(new Gen(1, 50), Omitted.NOTHING).run().findings)
        .contains(Finding.Applied.class, Finding.Lost.class, Finding.Unknown.class);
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

  /// Creates a key. A second application is refused, and so shows in the outcome.
  private static Bytes put(String key, AttemptTag tag) {
    var create = new KvCommand.CompareAndSet(Key.of(key), Bytes.EMPTY, 0, 0);
    return CommandCodec.tagged(CommandCodec.encode(create), tag);
  }

  /// @param command null for the first entry of a term
  private record Entry(long term, @Nullable Bytes command) {}

  private record Attempt(String key, long agent, long number, long term, long index) {}

  private static final class Replica {
    /// It remembers about ten outcomes.
    private final Store store = new TestStore(new Store(1024, 3000)).store;

    private int applied;
  }

  private static final class Simulation {
    private final List<String> violations = new ArrayList<>();
    private final Set<Class<?>> findings = new HashSet<>();
    private final Gen gen;
    private final Omitted omitted;
    private final List<Entry> log = new ArrayList<>();
    private final List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());

    /// Attempts on their way to a leader, for any length of time.
    private final List<Attempt> network = new ArrayList<>();

    /// Attempts whose agents have no response.
    private final List<Attempt> unanswered = new ArrayList<>();

    private int committed;
    private long term;
    private long agent = 1;
    private long numbers;
    private int keys;

    Simulation(Gen gen, Omitted omitted) {
      this.gen = gen;
      this.omitted = omitted;
    }

    Simulation run() {
      elect();
      for (int i = 0; i < STEPS; i++) {
        switch (gen.below(20)) {
          case 0, 1, 2 -> attempt("key" + keys++);
          case 3, 4, 5, 6 -> deliver();
          case 7, 8 -> committed += gen.below(log.size() - committed + 1);
          case 9, 10, 11, 12 -> catchUp(gen.oneOf(replicas));
          case 13, 14, 15, 16, 17 -> inquire();
          default -> disturb();
        }
      }
      return this;
    }

    private void disturb() {
      switch (gen.below(8)) {
        case 0, 1, 2 -> elect();
        case 3 -> install(gen.oneOf(replicas), gen.oneOf(replicas));
        case 4 ->
            log.add(new Entry(term, CommandCodec.encode(new HistoryCommand.Purge(Key.of("a")))));
        case 5 -> {
          agent++;
          numbers = 0;
          unanswered.clear();
        }
        default -> network.removeIf(_ -> gen.onceIn(3));
      }
    }

    /// The new leader has any number of the uncommitted entries.
    private void elect() {
      log.subList(committed + gen.below(log.size() - committed + 1), log.size()).clear();
      log.add(new Entry(++term, null));
    }

    private void attempt(String key) {
      Store known = gen.oneOf(replicas).store;
      var attempt =
          new Attempt(
              key, agent, ++numbers, known.recentOutcomes().term(), known.snapshot().index());
      if (attempt.term() != 0) {
        network.add(attempt);
        unanswered.add(attempt);
      }
    }

    /// The leader appends it whatever its term, as one does that is elected again meanwhile.
    private void deliver() {
      if (!network.isEmpty()) {
        Attempt next = network.remove(gen.below(network.size()));
        long meantFor = omitted == Omitted.TERM ? term : next.term();
        log.add(
            new Entry(
                term, put(next.key(), new AttemptTag(next.agent(), next.number(), meantFor, 0))));
      }
    }

    private void catchUp(Replica replica) {
      int end = replica.applied + gen.below(committed - replica.applied + 1);
      for (; replica.applied < end; replica.applied++) {
        Entry entry = log.get(replica.applied);
        replica.store.enterTerm(entry.term());
        if (entry.command() != null
            && replica.store.apply(List.of(entry.command())).getFirst()
                instanceof KvOutcome.Refused) {
          violations.add("entry " + replica.applied + " repeats a write");
        }
      }
    }

    private void install(Replica from, Replica to) {
      var image = new ByteArrayOutputStream();
      try {
        from.store.capture().writeTo(image);
        to.store.restore(new ByteArrayInputStream(image.toByteArray()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      to.store.enterTerm(from.store.recentOutcomes().term());
      to.applied = from.applied;
    }

    private void inquire() {
      if (unanswered.isEmpty()) {
        return;
      }
      Attempt asked = gen.oneOf(unanswered);
      Store store = gen.oneOf(replicas).store;
      Finding finding =
          store.recentOutcomes().find(asked.agent(), asked.number(), asked.term(), asked.index());
      findings.add(finding.getClass());
      boolean exists =
          store.snapshot().first(KvTable.ID, Key.of(asked.key()), WatchSet.NONE).isPresent();
      if (finding instanceof Finding.Applied applied) {
        unanswered.remove(asked);
        if (!exists || !KvOutcome.DONE.equals(applied.outcome())) {
          violations.add(asked + " got " + applied);
        }
      } else if (finding instanceof Finding.Lost
          || (omitted == Omitted.COMPLETENESS && store.recentOutcomes().term() > asked.term())) {
        unanswered.remove(asked);
        attempt(asked.key());
      } else if (gen.onceIn(10)) {
        unanswered.remove(asked); // the agent reports an unknown outcome
      }
    }
  }
}
