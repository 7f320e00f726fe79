package org.consulkv.rollout;

import org.consulkv.rollout.Instance.State;
import org.consulkv.rollout.RolloutModel.Effect;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Rollouts in the [RolloutModel], which judges each step.
class WavesTest {
  @SeededTest(runs = 300)
  void harmsOneInstanceWhateverIsWritten(Gen gen) {
    var model = new RolloutModel(gen, 1 + gen.below(12));
    for (int events = 1 + gen.below(12); events > 0; events--) {
      switch (gen.below(6)) {
        case 0 -> model.restore();
        case 1 -> model.repeat(gen.onceIn(3));
        case 2 -> model.startInstance();
        default -> model.write(gen.oneOf(Effect.values()));
      }
      model.run(gen.below(30));
    }

    model.write(Effect.GOOD);
    model.assertArrival();
  }

  @SeededTest(runs = 300)
  void keepsTheRulesWhileInstancesComeGoAndFail(Gen gen) {
    var model = new RolloutModel(gen, 1 + gen.below(13));
    model.write(gen.oneOf(Effect.values()));
    for (int events = gen.below(10); events > 0; events--) {
      model.run(gen.below(12));
      switch (gen.below(9)) {
        case 0 -> model.startInstance();
        case 1 -> model.removeInstance();
        case 2 -> model.loseLeader();
        case 3 -> model.write(gen.oneOf(Effect.values()));
        case 4 -> model.restore();
        case 5 -> model.repeat(gen.onceIn(3));
        case 6 -> model.fillDisk();
        default ->
            model.disturbInstance(
                gen.oneOf(State.FAILING, State.MAINTENANCE, State.WARNING, State.PASSING));
      }
    }
    model.run(100);
    model.endFailures();

    model.write(Effect.GOOD);
    model.assertArrival();
  }

  @SeededTest(runs = 300)
  void aGoodVersionArrivesWithoutAFurtherWrite(Gen gen) {
    var model = new RolloutModel(gen, 1 + gen.below(13));
    for (int i = gen.below(4); i > 0; i--) {
      model.disturbInstance(gen.oneOf(State.FAILING, State.MAINTENANCE, State.WARNING));
    }
    model.write(Effect.GOOD);
    for (int events = gen.below(6); events > 0; events--) {
      model.run(gen.below(12));
      switch (gen.below(6)) {
        case 0 -> model.startInstance();
        case 1 -> model.loseLeader();
        case 2 -> model.removeInstance();
        case 3 -> model.fillDisk();
        case 4 -> model.disturbInstance(State.MAINTENANCE);
        default -> model.write(Effect.GOOD);
      }
    }

    model.assertArrival();
  }

  @SeededTest(runs = 300)
  void anInstanceThatReturnsBecomesNoSecondCanary(Gen gen) {
    var model = new RolloutModel(gen, 2 + gen.below(3));
    model.disturbInstance(gen.oneOf(State.FAILING, State.MAINTENANCE));
    model.write(gen.oneOf(Effect.values()));
    model.run(gen.below(8));
    model.disturbInstance(State.PASSING);
    model.run(30);
  }

  @SeededTest(runs = 200)
  void aBadVersionIsWithdrawnFromAllAtAnyTime(Gen gen) {
    var model = new RolloutModel(gen, 2 + gen.below(8));
    model.write(gen.oneOf(Effect.INVALID, Effect.FAILS, Effect.DAMAGES));
    model.run(gen.below(15));
    if (gen.onceIn(2)) {
      model.loseLeader();
      model.run(gen.below(15));
    }
    model.restore();
    model.run(30);

    model.assertArrival();
  }
}
