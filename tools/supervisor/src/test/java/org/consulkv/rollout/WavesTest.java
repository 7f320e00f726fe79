package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.rollout.Instance.State;
import org.consulkv.rollout.RolloutModel.Effect;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Rollouts in the [RolloutModel], which checks after each step that only the wave is exposed.
class WavesTest {
  @SeededTest(runs = 300)
  void exposesOnlyTheWaveWhileInstancesComeGoAndFail(Gen gen) {
    var model = new RolloutModel(gen, 1 + gen.below(20));
    model.write(gen.oneOf(Effect.values()));
    for (int events = gen.below(10); events > 0; events--) {
      model.run(gen.below(12));
      switch (gen.below(7)) {
        case 0 -> model.startInstance();
        case 1 -> model.removeInstance();
        case 2 -> model.loseLeader();
        case 3 -> model.write(gen.oneOf(Effect.values()));
        case 4 -> model.restore();
        default ->
            model.disturbInstance(
                gen.oneOf(State.FAILING, State.MAINTENANCE, State.WARNING, State.PASSING));
      }
    }
    model.endMaintenance();
    model.settle();

    model.write(Effect.GOOD);
    model.settle();
    assertThat(model.hasArrived()).as("after the faults: %s", model.list()).isTrue();
  }

  @SeededTest(runs = 200)
  void aGoodValueArrivesIfNoInstanceFailsOrDisappearsMeanwhile(Gen gen) {
    var model = new RolloutModel(gen, 1 + gen.below(20));
    for (int i = gen.below(4); i > 0; i--) {
      model.disturbInstance(gen.oneOf(State.FAILING, State.MAINTENANCE, State.WARNING));
    }
    model.write(Effect.GOOD);
    for (int events = gen.below(6); events > 0; events--) {
      model.run(gen.below(12));
      switch (gen.below(3)) {
        case 0 -> model.startInstance();
        case 1 -> model.loseLeader();
        default -> model.write(Effect.GOOD);
      }
    }
    model.settle();

    assertThat(model.hasArrived()).as("%s", model.list()).isTrue();
    assertThat(model.hasStopped()).isFalse();
  }

  @SeededTest(runs = 200)
  void aBadValueIsWithdrawnFromAllAtAnyTime(Gen gen) {
    var model = new RolloutModel(gen, 2 + gen.below(8));
    model.write(gen.oneOf(Effect.INVALID, Effect.CRASHES, Effect.FAILS_CHECK));
    model.run(gen.below(15));
    if (gen.onceIn(2)) {
      model.loseLeader();
      model.run(gen.below(15));
    }
    model.restore();
    model.settle();

    assertThat(model.hasArrived()).as("%s", model.list()).isTrue();
  }
}
