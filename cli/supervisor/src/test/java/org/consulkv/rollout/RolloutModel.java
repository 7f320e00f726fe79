package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Collectors;
import org.consulkv.rollout.Instance.State;
import org.consulkv.testkit.seed.Gen;
import org.jspecify.annotations.Nullable;

/// The instances of a service that follow the protocol of `services run`, in ticks of one second.
/// In each tick, each takes one step or none, so each reads the keys and the list at its own time.
///
/// After each step, the model judges by what the programs really run:
///
/// - At most one instance runs a version that none has proven, or is harmed by one.
/// - No instance gets its turn for a version that one has refused.
/// - A write restarts at most a quarter of the instances at a time.
///
/// The first and the last leave out an instance that has loaded at once, because it was out of
/// discovery, and one that an operator has put into maintenance with its version.
///
/// Threading: confined to one thread.
final class RolloutModel {
  private static final int BAKE_TICKS = 8;
  private static final String PREFIX = "config/";

  /// The effect of a version on the program.
  enum Effect {
    GOOD,
    INVALID,

    /// It fails until it has other files.
    FAILS,

    /// It fails until it has loaded a later good version.
    DAMAGES
  }

  private record Write(Revision revision, Effect effect, Revision retry) {
    String version() {
      return revision.version();
    }
  }

  private final Gen gen;
  private final List<Reader> readers = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private final List<Write> proven = new ArrayList<>();
  private int now;
  private int created;
  private int mostInstances;

  RolloutModel(Gen gen, int instances) {
    this.gen = gen;
    writes.add(new Write(new Revision("v0", 1), Effect.GOOD, Revision.NONE));
    proven.add(writes.getFirst());
    for (int i = 0; i < instances; i++) {
      startInstance();
    }
  }

  void write(Effect effect) {
    write("v" + writes.size(), effect, false);
  }

  /// Writes the first version again, as a guard does.
  void restore() {
    write("v0", Effect.GOOD, false);
  }

  /// Writes any earlier version again, or leaves the files as they are.
  void repeat(boolean isRetry) {
    Write earlier = gen.onceIn(2) ? writes.getLast() : gen.oneOf(writes);
    write(earlier.version(), earlier.effect(), isRetry);
  }

  private void write(String version, Effect effect, boolean isRetry) {
    var revision = new Revision(version, writes.size() + 1);
    writes.add(new Write(revision, effect, isRetry ? revision : writes.getLast().retry()));
  }

  void startInstance() {
    readers.add(new Reader(++created, proven.getLast()));
    mostInstances = Math.max(mostInstances, readers.size());
  }

  void removeInstance() {
    if (readers.size() > 1) {
      readers.remove(anyReader());
    }
  }

  /// Sets the state that an instance has for reasons other than its configuration.
  void disturbInstance(State state) {
    anyReader().ownState = state;
    check();
  }

  /// Fills the disk of an instance for good.
  void fillDisk() {
    anyReader().isDiskFull = true;
    check();
  }

  /// Prefers the canary.
  private Reader anyReader() {
    return gen.onceIn(2) ? readers.getFirst() : gen.oneOf(readers);
  }

  /// No instance can read or publish meanwhile, so the catalog shows no failure.
  void loseLeader() {
    now += gen.below(3 * BAKE_TICKS);
    for (Reader reader : readers) {
      if (reader.turn != null) {
        reader.turn.loseSight();
      }
    }
  }

  void run(int ticks) {
    for (int i = 0; i < ticks; i++) {
      now++;
      readers.forEach(Reader::runProgram);
      check();
      for (int step = 0; step < readers.size(); step++) {
        Reader reader = gen.oneOf(readers);
        if (gen.onceIn(reader.slowness)) {
          boolean actsOnProgram = !reader.steps.isEmpty();
          reader.step();
          if (actsOnProgram) {
            check();
          }
        }
      }
    }
  }

  /// Runs until each instance that can write files runs the last write.
  void assertArrival() {
    for (int i = 0; i < 5000 && !hasArrived(); i++) {
      run(1);
    }
    assertThat(hasArrived()).as(() -> writes.getLast() + " arrives: " + list()).isTrue();
  }

  private boolean hasArrived() {
    String version = writes.getLast().version();
    return readers.stream().allMatch(it -> it.isDiskFull || it.running.version().equals(version));
  }

  /// Repairs the instances that fail for reasons of their own, or removes them.
  void endFailures() {
    readers.removeIf(it -> it.isDiskFull && it.isBroken && readers.size() > 1);
    readers.stream()
        .filter(reader -> reader.ownState == State.FAILING)
        .forEach(reader -> reader.ownState = State.PASSING);
  }

  private List<Instance> list() {
    return readers.stream().map(Reader::instance).toList();
  }

  private void check() {
    readers.stream()
        .filter(it -> it.ownState == State.MAINTENANCE && (it.isAtRisk() || it.isRestarting))
        .forEach(it -> it.isExcepted = true);
    assertAtMost(1, "are canaries", readers.stream().filter(Reader::isAtRisk).toList());
    readers.stream()
        .filter(it -> it.isRestarting)
        .collect(Collectors.groupingBy(it -> it.seen))
        .values()
        .forEach(found -> assertAtMost(Math.max(1, mostInstances / 4), "restart", found));
  }

  private void assertAtMost(int limit, String what, List<Reader> found) {
    List<Integer> counted =
        found.stream().filter(it -> !it.isExcepted).map(it -> it.number).toList();
    if (counted.size() > limit) {
      throw new AssertionError(counted + " " + what + " at tick " + now + ": " + list());
    }
  }

  private final class Reader {
    final int number;
    final boolean restarts = gen.onceIn(2);
    final int slowness = gen.oneOf(1, 1, 1, 2, 10);

    /// The rest of a change that it has begun.
    final Queue<Runnable> steps = new ArrayDeque<>();

    final List<Revision> refused = new ArrayList<>();
    Publication published;
    Write seen;
    Write running;
    Write fallback;
    @Nullable Turn turn;
    State ownState = State.PASSING;
    boolean isDiskFull;
    boolean isRestarting;
    boolean isBroken;
    boolean isExcepted;
    int passedTicks;

    /// The ticks until a bad version shows.
    int ticksToFailure;

    Reader(int number, Write first) {
      this.number = number;
      seen = writes.getFirst();
      running = first;
      fallback = first;
      published =
          Publication.of(PREFIX, "p" + number, true, first.revision(), Waves.NONE)
              .proving(first.revision());
    }

    boolean isAtRisk() {
      return isBroken || proven.stream().noneMatch(it -> it.version().equals(running.version()));
    }

    State state() {
      if (ownState == State.MAINTENANCE) {
        return ownState;
      }
      return isRestarting ? State.STARTING : isBroken ? State.FAILING : ownState;
    }

    boolean passes() {
      return state() == State.PASSING || state() == State.WARNING;
    }

    Instance instance() {
      return new Instance(
          "node",
          "web" + number,
          number,
          state(),
          "",
          published,
          state() == State.STARTING,
          false,
          false,
          false,
          0);
    }

    void runProgram() {
      if (ticksToFailure > 0 && --ticksToFailure == 0) {
        isBroken = true;
      }
      passedTicks = passes() ? passedTicks + 1 : 0;
    }

    void step() {
      if (!steps.isEmpty()) {
        steps.remove().run();
      } else if (published.isOnProbation() && isBroken && running.effect() != Effect.GOOD) {
        heal();
      } else if (published.isOnProbation() && passedTicks >= BAKE_TICKS) {
        fallback = running;
        proven.add(running);
        published = published.proving(published.loaded());
      } else if (published.isHarmed() && passes()) {
        published = published.recovering();
      } else if (!seen.equals(writes.getLast()) && gen.onceIn(2)) {
        see(writes.getLast());
      } else if (turn != null) {
        Turn.Decision decision = turn.observe(list(), Duration.ofSeconds(now).toNanos());
        String claim = turn.claim();
        if (!claim.equals(published.claim())) {
          steps.add(() -> published = published.claiming(claim));
        }
        decide(decision);
      }
    }

    void see(Write write) {
      seen = write;
      turn = null;
      refused.removeIf(write.retry()::voids);
      published = published.retrying(write.retry()).claiming("");
      if (write.version().equals(running.version())) {
        published = published.keeping(write.revision());
      } else {
        turn = new Turn(published, write.revision(), write.retry(), Duration.ofSeconds(BAKE_TICKS));
      }
    }

    void decide(Turn.Decision decision) {
      switch (decision) {
        case Turn.Wait _, Turn.Claim _ -> {}
        case Turn.Halt(Publication.Stop stop) -> {
          turn = null;
          published = published.stopping(stop);
        }
        case Turn.Go(int wave) -> {
          assertThat(readers.stream().flatMap(it -> it.refused.stream()))
              .as(() -> "web" + number + " loads " + seen + ": " + list())
              .noneMatch(it -> it.version().equals(seen.version()) && !seen.retry().voids(it));
          turn = null;
          isExcepted = wave == Waves.NONE || (isExcepted && isAtRisk());
          plan(seen, wave);
        }
      }
    }

    void plan(Write write, int wave) {
      for (int validation = gen.below(5); validation > 0; validation--) {
        steps.add(() -> {});
      }
      if (isDiskFull) {
        steps.add(() -> published = published.faulting("the disk is full").claiming(""));
      } else if (write.effect() == Effect.INVALID) {
        steps.add(() -> refuse(write.revision(), wave));
      } else {
        steps.add(() -> isRestarting = restarts && !isBroken);
        steps.add(() -> {
          published = published.loading(write.revision(), wave);
          isBroken &= write.effect() != Effect.GOOD;
          running = write;
          passedTicks = 0;
          ticksToFailure = write.effect() == Effect.GOOD ? 0 : 1 + gen.below(BAKE_TICKS - 1);
        });
        steps.add(() -> isRestarting = false);
      }
    }

    void heal() {
      Publication before = published;
      published = before.loading(fallback.revision(), Waves.NONE);
      refuse(before.loaded(), before.wave());
      isBroken = running.effect() == Effect.DAMAGES;
      running = fallback;
      ticksToFailure = 0;
      if (turn != null) {
        see(seen);
      }
    }

    void refuse(Revision revision, int wave) {
      refused.add(revision);
      published = published.refusing(new Publication.Refusal(revision, wave, "bad")).claiming("");
    }
  }
}
