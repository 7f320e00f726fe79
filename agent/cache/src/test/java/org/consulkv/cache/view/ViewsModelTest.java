package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.cache.view.ViewAnswer.Source;
import org.consulkv.cache.view.ViewCalls.SavedView;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.jspecify.annotations.Nullable;

/// Compares the answers of a client agent with the committed states, under lost connections,
/// changes of leader, restores, restarts and changes of tokens.
class ViewsModelTest {
  private static final int TOKENS = 2;
  private static final CachePolicy POLICY =
      new CachePolicy(Duration.ofDays(1), QueryOptions.ANY_AGE, QueryOptions.ANY_AGE);
  private static final List<RowSubject<?>> SUBJECTS =
      List.of(
          new ServiceSubject("web"),
          new ServiceSubject("DB"),
          new KeySubject(Key.of("a/"), true),
          new KeySubject(Key.of("a/b"), true),
          new KeySubject(Key.of("a/b1"), false),
          new KeySubject(Key.of("a/"), true, true),
          new KeySubject(Key.of("a/b1"), false, true));

  /// The policies, each with the names of the nodes and keys that it may read.
  private static final Map<String, Predicate<String>> RULES =
      new TreeMap<>(
          Map.of(
              Writes.EVERYTHING,
              _ -> true,
              Writes.EVERYTHING
                  + " node \"n1\" { policy = \"deny\" } key \"a/b1\" { policy = \"deny\" }",
              name -> !name.equals("n1") && !name.equals("a/b1"),
              "key_prefix \"a/b\" { policy = \"read\" }",
              name -> name.startsWith("a/b")));

  @SeededTest(runs = 30)
  void answersFromCommittedStatesInOrderAndEndsEqualToTheServers(Gen gen) {
    check(gen, null);
  }

  /// The seed fixes the steps, but not the order in which the agent's threads run.
  @SeededTest(runs = 15)
  @IntegrationTier
  void holdsWithRealThreads(Gen gen) {
    try (var threads = new AgentThreads()) {
      check(gen, threads);
      assertThat(threads.failures()).isEmpty();
    }
  }

  private static void check(Gen gen, @Nullable AgentThreads threads) {
    var run = new Run(gen, threads);
    for (int step = 0; step < 100 + 4 * gen.size(); step++) {
      run.step();
    }
    run.settle();
    assertThat(run.problems).isEmpty();
    assertThat(run.answers).hasPositiveValue();
  }

  private static final class Run {
    final List<String> problems = new CopyOnWriteArrayList<>();
    final AtomicInteger answers = new AtomicInteger();
    private final Gen gen;
    private final SimulatedServers servers;
    private final List<Reading> open = new ArrayList<>();

    /// The latest view that a reader has got since the start of the agent.
    private final Map<List<?>, Position> seen = new ConcurrentHashMap<>();

    private final Set<List<?>> wasDenied = ConcurrentHashMap.newKeySet();
    private Views views;
    private ViewReads reads;
    private final AtomicLong resets = new AtomicLong();

    private record Reading(
        Subject<?> subject, int token, Level level, long index, RecordedRead<?> result) {}

    Run(Gen gen, @Nullable AgentThreads threads) {
      this.gen = gen;
      servers =
          new SimulatedServers(
              () -> Duration.ofMillis(gen.onceIn(8) ? gen.below(400) : gen.below(5)));
      servers.threads = threads;
      for (int token = 0; token < TOKENS; token++) {
        servers.commit(new AclCommand.Create(Writes.policy(token, Writes.EVERYTHING)));
        servers.commit(Writes.token(token, null));
      }
      servers.heal();
      views = newAgent();
      reads = newReads();
    }

    private Views newAgent() {
      return servers.newAgent(gen.number(), 1 << 24, POLICY, resets::addAndGet);
    }

    private ViewReads newReads() {
      return new ViewReads(
          views,
          Objects.requireNonNullElse(servers.threads, servers.executor),
          Account.ofSlots(1 << 30));
    }

    void step() {
      int choice = gen.below(100);
      if (choice < 45) {
        read(gen.oneOf(SUBJECTS), gen.below(TOKENS), gen.oneOf(Level.values()), gen.onceIn(2));
      } else if (choice < 87) {
        servers.commit(gen.onceIn(2) ? catalogChange() : keyChange());
      } else if (choice < 91) {
        servers.commit(tokenChange());
      } else {
        fault();
      }
      noteDenials();
      servers.advance(Duration.ofMillis(gen.onceIn(12) ? gen.below(6000) : gen.below(30)));
    }

    private void noteDenials() {
      for (RowSubject<?> subject : SUBJECTS) {
        for (int token = 0; token < TOKENS; token++) {
          if (expected(servers.states.getLast(), subject, token).isEmpty()) {
            wasDenied.add(List.of(subject, token));
          }
        }
      }
    }

    private Command catalogChange() {
      String node = "n" + gen.below(3);
      String id = "i" + gen.below(3);
      String status = gen.oneOf(Check.PASSING, Check.CRITICAL);
      return switch (gen.below(8)) {
        case 0 -> new CatalogCommand.Deregister(node, gen.oneOf(id, id, ""), "");
        case 1 -> new CatalogCommand.Deregister(node, "", gen.oneOf("own", "check-" + id));
        case 2 ->
            new CatalogCommand.Register(
                Writes.node(node, "10.0.0." + gen.below(2)),
                false,
                Optional.empty(),
                List.of(Writes.check(node, gen.oneOf("", id), "own", status)));
        default -> Writes.instance(node, id, gen.oneOf("web", "Web", "db"), status);
      };
    }

    private Command keyChange() {
      String key = gen.oneOf("a/b1", "a/b2", "a/c", "a/", "b");
      return switch (gen.below(13)) {
        case 10, 11, 12 -> Writes.bind(key, "n" + gen.below(3), "check-i" + gen.below(3));
        case 0, 1 -> new KvCommand.Delete(Key.of(key));
        case 2 -> new KvCommand.DeleteTree(Key.of(gen.oneOf("", "a", "a/b")));
        case 3 -> new KvCommand.ReapTombstones(servers.states.getLast().index() - gen.below(9));
        default -> Writes.put(key, "value " + gen.number());
      };
    }

    private Command tokenChange() {
      int token = gen.below(TOKENS);
      return switch (gen.below(5)) {
        case 0 -> new AclCommand.DeleteToken(Writes.id(token));
        case 1, 2 -> Writes.token(token, null);
        default ->
            new AclCommand.Update(Writes.policy(token, gen.oneOf(List.copyOf(RULES.keySet()))));
      };
    }

    private void fault() {
      SimulatedServers.Member member = gen.oneOf(servers.members);
      switch (gen.below(12)) {
        case 0 -> member.dropConnection(Duration.ZERO);
        case 1 -> member.cutOff();
        case 2 -> member.loseLeader();
        case 3 -> member.restart();
        case 4 -> servers.members.forEach(SimulatedServers.Member::loseLeader);
        case 5 -> cutOffTheAgent();
        case 6 ->
            servers.restore(
                servers.states.get(2 * TOKENS + gen.below(servers.states.size() - 2 * TOKENS)));
        case 7 -> restartTheAgent();
        default -> servers.heal();
      }
    }

    /// The holder of a lock watches it with a default query, which must not outlast the servers.
    private void cutOffTheAgent() {
      servers.members.forEach(SimulatedServers.Member::cutOff);
      servers.advance(SimulatedServers.HEARTBEATS.plusSeconds(4));
      open.stream()
          .filter(reading -> reading.level == Level.LINEARIZABLE && !reading.result.hasEnded())
          .forEach(reading -> problems.add("waits on an agent that is cut off: " + reading));
    }

    private void restartTheAgent() {
      List<SavedView> saved = views.save(_ -> true).toList();
      for (Reading reading : open) {
        onLoop(reading.result, () -> reading.result.wait.cancel());
      }
      open.clear();
      servers.advance(Duration.ofMillis(servers.threads == null ? 0 : 50));
      views.close();
      servers.advance(Duration.ofMillis(gen.below(100)));
      seen.clear();
      views = newAgent();
      reads = newReads();
      saved.forEach(view -> views.restore(view, Duration.ZERO, _ -> true));
    }

    private <E> Reading read(RowSubject<E> subject, int token, Level level, boolean blocks) {
      List<?> key = List.of(subject, token);
      Position before = seen.getOrDefault(key, Position.NONE);
      int arrival = servers.states.size() - 1;

      long index = blocks ? before.index() : 0;
      var result =
          new RecordedRead<View<E>>(
              servers.threads == null ? servers.executor : servers.threads.nextLoop(),
              ended -> {
                if (ended.failure != null) {
                  problems.add("failed: " + ended.failure);
                } else if (ended.answer != null) {
                  View<E> view = ended.answer.value().value();
                  checkRows(view, token, level == Level.LINEARIZABLE ? arrival : 0);
                  checkOrder(view.position(), before, key);
                  if (level == Level.LINEARIZABLE && ended.answer.source() != Source.LEADER) {
                    problems.add("a default read was answered by " + ended.answer.source());
                  }
                  seen.merge(key, view.position(), (old, now) -> old.continues(now) ? old : now);
                }
              });
      ViewReads ofAgent = reads;
      onLoop(
          result,
          () ->
              ofAgent.read(
                  new CurrentView<>(subject),
                  "",
                  Writes.secret(token),
                  new Demand(
                      level,
                      QueryOptions.ANY_AGE,
                      blocks || level != Level.STALE,
                      Duration.ofSeconds(3)),
                  index == 0
                      ? QueryOptions.STALE
                      : QueryOptions.STALE.blocking(index, Duration.ofMinutes(3)),
                  ResultEncoder.none(),
                  result));
      open.add(new Reading(subject, token, level, index, result));
      return open.getLast();
    }

    private void onLoop(RecordedRead<?> read, Runnable step) {
      (servers.threads == null ? (Executor) Runnable::run : read.executor()).execute(step);
    }

    /// The rows are exactly those that the token could read in one committed state.
    private void checkRows(View<?> view, int token, int earliest) {
      answers.incrementAndGet();
      List<Snapshot> states = List.copyOf(servers.states);
      for (Snapshot state : states.subList(earliest, states.size())) {
        if (expected(state, view.subject(), token).filter(view.rows()::equals).isPresent()) {
          return;
        }
      }
      problems.add("no state from " + earliest + " has, for token " + token + ": " + view.rows());
    }

    /// A view goes back only with another timeline, and the agent then counts a reset. A view that
    /// a denial has ended has no past.
    private void checkOrder(Position now, Position before, List<?> key) {
      if (before.index() == 0 || wasDenied.contains(key)) {
        return;
      }
      // As on a server, the index of passing keys depends on whether the token may read checked
      // ones.
      boolean mayFall =
          ((Subject<?>) key.getFirst()).sharesIndex() && now.permissions() != before.permissions();
      if (now.timeline() == before.timeline() && now.index() < before.index() && !mayFall) {
        problems.add("went back from " + before + " to " + now);
      } else if (now.timeline() != before.timeline() && resets.get() == 0) {
        problems.add("did not report the reset from " + before + " to " + now);
      }
    }

    /// Empty if the token gets no view.
    private static Optional<List<?>> expected(Snapshot state, Subject<?> subject, int token) {
      if (AclQueries.token(state, WatchSet.NONE, Writes.id(token)).value().isEmpty()) {
        return Optional.empty();
      }
      Policy policy =
          AclQueries.policy(state, WatchSet.NONE, Writes.id(token)).value().orElseThrow();
      Predicate<String> readable = Objects.requireNonNull(RULES.get(policy.rules()));
      if (subject instanceof KeySubject(Key key, boolean isPrefix, boolean onlyPassing)) {
        KeyHealthReader health = KeyHealthReader.of(state, WatchSet.NONE);
        return !isPrefix && !readable.test(key.encoded().toUtf8())
            ? Optional.empty()
            : Optional.of(
                state.rows(KvTable.TABLE).toList().stream()
                    .filter(entry -> entry.key().encoded().startsWith(key.encoded()))
                    .filter(entry -> readable.test(entry.key().encoded().toUtf8()))
                    .filter(entry -> !onlyPassing || health.health(entry.key()).isPassing())
                    .toList());
      }
      List<Health> all =
          CatalogQueries.health(state, WatchSet.NONE, ((ServiceSubject) subject).name()).value();
      return Optional.of(all.stream().filter(one -> readable.test(one.node().name())).toList());
    }

    /// Ends all faults. Followed views must then become current without the help of a reader.
    void settle() {
      servers.heal();
      servers.advance(Duration.ofSeconds(30));
      Snapshot last = servers.states.getLast();
      for (Reading reading : open) {
        List<?> rows = expected(last, reading.subject, reading.token).orElse(List.of());

        boolean isOutdated = !rows.isEmpty() && latestChange(rows) > reading.index;
        if (!reading.result.hasEnded() && isOutdated) {
          problems.add("has missed a change: " + reading);
        }
      }
      for (RowSubject<?> subject : SUBJECTS) {
        for (int token = 0; token < TOKENS; token++) {
          RecordedRead<?> result = read(subject, token, Level.FOLLOWED, false).result;
          servers.advance(Duration.ofSeconds(2));
          Optional<List<?>> rows =
              Optional.ofNullable(result.answer)
                  .map(answer -> ((View<?>) answer.value().value()).rows());
          assertThat(rows)
              .as("%s for token %s", subject, token)
              .isEqualTo(expected(last, subject, token));
        }
      }
      servers.advance(Duration.ofMinutes(4));
      assertThat(open).allMatch(reading -> reading.result.hasEnded());
      assertThat(reads.waiting()).isZero();
    }

    private static long latestChange(List<?> rows) {
      return rows.stream()
          .mapToLong(row ->
              row instanceof Health one
                  ? one.service().modifyIndex()
                  : ((KvEntry) row).modifyIndex())
          .max()
          .orElse(0);
    }
  }
}
