package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.consulkv.rollout.Instance.State;
import org.consulkv.testkit.seed.Gen;
import org.jspecify.annotations.Nullable;

/// The instances of a service that follow the protocol of `services run`, in ticks of one second.
/// In each tick, each takes one step or none, so each reads the keys and the list at its own time.
///
/// After each step, the model checks how many instances each write has reached. It does not count
/// those that have started since, or were unavailable before they loaded it.
///
/// Threading: confined to one thread.
final class RolloutModel {
  private static final int BAKE_TICKS = 8;
  private static final String PREFIX = "config/";

  /// The effect of a value on the program.
  enum Effect {
    GOOD,
    INVALID,
    CRASHES,
    FAILS_CHECK
  }

  /// One write, and the facts about its rollout.
  private static final class Write {
    final Revision revision;
    final Effect effect;
    final Set<Reader> exempt = new HashSet<>();
    final Set<Reader> exposed = new HashSet<>();

    /// The tick at which each instance was first seen to pass with a good value.
    final Map<Reader, Integer> passedAt = new HashMap<>();

    int fewestInstances = Integer.MAX_VALUE;
    int mostInstances;

    Write(Revision revision, Effect effect) {
      this.revision = revision;
      this.effect = effect;
    }
  }

  private final Gen gen;
  private final List<Reader> readers = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private int now;
  private int created;

  RolloutModel(Gen gen, int instances) {
    this.gen = gen;
    write(Effect.GOOD);
    for (int i = 0; i < instances; i++) {
      startInstance();
    }
  }

  void write(Effect effect) {
    writes.add(new Write(new Revision("v" + writes.size(), writes.size() + 1), effect));
    check();
  }

  /// Writes the first value again, as a guard does.
  void restore() {
    writes.add(new Write(new Revision("v0", writes.size() + 1), Effect.GOOD));
    check();
  }

  void startInstance() {
    var reader = new Reader(++created, writes.getLast());
    readers.add(reader);
    writes.forEach(write -> write.exempt.add(reader));
    check();
  }

  void removeInstance() {
    if (readers.size() > 1) {
      readers.remove(gen.below(readers.size()));
    }
    check();
  }

  /// Sets the state that an instance has for reasons other than its configuration.
  void disturbInstance(State state) {
    gen.oneOf(readers).ownState = state;
    check();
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
      for (int step = 0; step < readers.size(); step++) {
        Reader reader = gen.oneOf(readers);
        if (gen.onceIn(reader.slowness)) {
          reader.step();
          check();
        }
      }
    }
  }

  /// Runs until each instance has loaded or refused the last write, or has stopped its rollout.
  void settle() {
    for (int i = 0; i < 5000 && !readers.stream().allMatch(Reader::isIdle); i++) {
      run(1);
    }
    assertThat(readers).as("the rollout ends: %s", list()).allMatch(Reader::isIdle);
  }

  /// Ends all maintenance, for which later waves wait without a limit.
  void endMaintenance() {
    readers.stream()
        .filter(reader -> reader.ownState == State.MAINTENANCE)
        .forEach(reader -> reader.ownState = State.PASSING);
  }

  boolean hasArrived() {
    String version = writes.getLast().revision.version();
    return readers.stream().allMatch(it -> it.published.loaded().version().equals(version));
  }

  boolean hasStopped() {
    return readers.stream().anyMatch(reader -> reader.published.stop() != null);
  }

  List<Instance> list() {
    return readers.stream().map(Reader::instance).toList();
  }

  private void check() {
    for (Write write : writes) {
      write.fewestInstances = Math.min(write.fewestInstances, readers.size());
      write.mostInstances = Math.max(write.mostInstances, readers.size());
      readers.forEach(reader -> reader.record(write));
      long baked = write.passedAt.values().stream().filter(at -> now - at >= BAKE_TICKS).count();
      long exposed =
          readers.stream()
              .filter(reader -> write.exposed.contains(reader) && !write.exempt.contains(reader))
              .count();
      if (baked < quarter(write.fewestInstances)) {
        assertThat(exposed)
            .as(() -> "exposed to " + write.revision + " at tick " + now + ": " + list())
            .isLessThanOrEqualTo(baked == 0 ? 1 : quarter(write.mostInstances));
      }
    }
  }

  /// The first two waves together.
  private static int quarter(int instances) {
    return Math.max(2, Math.ceilDiv(instances, 4));
  }

  private final class Reader {
    final int number;
    final boolean restarts = gen.onceIn(2);
    final int slowness = gen.oneOf(1, 1, 1, 2, 10);

    /// The rest of a change that it has begun.
    final Queue<Runnable> steps = new ArrayDeque<>();

    Publication published;
    Write seen;
    Write running;
    @Nullable Turn turn;
    State ownState = State.PASSING;
    boolean isRestarting;
    boolean isBroken;

    /// The ticks until a bad value shows.
    int ticksToFailure;

    Reader(int number, Write first) {
      this.number = number;
      seen = first;
      running = first;
      isBroken = first.effect != Effect.GOOD;
      published = Publication.of(PREFIX, "p" + number, true, first.revision, 0);
    }

    boolean isIdle() {
      return steps.isEmpty() && turn == null && ticksToFailure == 0 && hasSeenLastWrite();
    }

    boolean hasSeenLastWrite() {
      return seen.revision.equals(writes.getLast().revision);
    }

    State state() {
      if (ownState == State.MAINTENANCE) {
        return ownState;
      }
      return isRestarting ? State.STARTING : isBroken ? State.FAILING : ownState;
    }

    Instance instance() {
      return new Instance("node", "web" + number, number, state(), "", published);
    }

    void record(Write write) {
      boolean hasFiles = published.loaded().version().equals(write.revision.version());
      boolean isUnavailable = state() == State.FAILING || state() == State.MAINTENANCE;
      if (!write.exposed.contains(this) && (hasFiles || isUnavailable)) {
        write.exempt.add(this);
      }
      if (hasFiles && !isUnavailable && !isRestarting && write.effect == Effect.GOOD) {
        write.passedAt.putIfAbsent(this, now);
      }
    }

    void runProgram() {
      if (ticksToFailure > 0 && --ticksToFailure == 0) {
        isBroken = true;
      }
    }

    void step() {
      if (!steps.isEmpty()) {
        steps.remove().run();
      } else if (!hasSeenLastWrite() && gen.onceIn(2)) {
        seen = writes.getLast();
        turn = null;
        if (seen.revision.version().equals(published.loaded().version())) {
          published = published.keeping(seen.revision);
        } else {
          turn = new Turn(published, seen.revision, Duration.ofSeconds(BAKE_TICKS));
        }
      } else if (turn != null) {
        switch (turn.observe(list(), Duration.ofSeconds(now).toNanos())) {
          case Turn.Wait _ -> {}
          case Turn.Halt(Publication.Stop stop) -> {
            turn = null;
            published = published.stopping(stop);
          }
          case Turn.Go(int wave) -> {
            turn = null;
            plan(seen, wave);
          }
        }
      }
    }

    void plan(Write write, int wave) {
      var refusal = new Publication.Refusal(write.revision, wave, write.effect.name());
      Publication before = published;
      Write former = running;
      if (write.effect == Effect.INVALID) {
        steps.add(() -> {
          write.exposed.add(this);
          published = before.refusing(refusal);
        });
        return;
      }
      steps.add(() -> isRestarting = restarts);
      steps.add(() -> {
        write.exposed.add(this);
        published = before.loading(write.revision, wave);
        apply(write);
      });
      steps.add(() -> isRestarting = false);
      if (write.effect == Effect.CRASHES) {
        steps.add(() -> {
          published = before.refusing(refusal);
          apply(former);
        });
      }
    }

    void apply(Write write) {
      running = write;
      isBroken = false;
      ticksToFailure = write.effect == Effect.GOOD ? 0 : 1 + gen.below(BAKE_TICKS - 1);
    }
  }
}
