package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.consulkv.rollout.Instance.State;
import org.junit.jupiter.api.Test;

class TurnTest {
  private static final Revision OLD = new Revision("a", 1);
  private static final Revision CHANGE = new Revision("b", 2);
  private static final Duration BAKE = Duration.ofNanos(10);

  private final Turn second = new Turn(old(2), CHANGE, BAKE);

  @Test
  void theBakeTimeStartsAgainAfterTheClusterWasLost() {
    List<Instance> list = list(State.PASSING, old(1).loading(CHANGE, Waves.CANARY));
    assertThat(second.observe(list, 0)).isInstanceOf(Turn.Wait.class);

    second.loseSight();

    assertThat(second.observe(list, 10)).isInstanceOf(Turn.Wait.class);
    assertThat(second.observe(list, 20)).isEqualTo(new Turn.Go(Waves.QUARTER));
  }

  @Test
  void anInstanceThatFailedBeforeGatesNothingEvenIfItWasFirstSeenRestarting() {
    assertThat(second.observe(list(State.STARTING, old(1)), 0)).isInstanceOf(Turn.Wait.class);

    assertThat(second.observe(list(State.FAILING, old(1).loading(CHANGE, Waves.NONE)), 1))
        .isEqualTo(new Turn.Go(Waves.CANARY));
  }

  @Test
  void aCanaryThatFailsAsANewProcessStopsTheRollout() {
    assertThat(second.observe(list(State.PASSING, old(1)), 0)).isInstanceOf(Turn.Wait.class);

    assertThat(second.observe(list(State.FAILING, old(9).loading(CHANGE, Waves.NONE)), 1))
        .isInstanceOf(Turn.Halt.class);
  }

  @Test
  void aLateReaderDoesNotReplaceACanaryThatHasDisappeared() {
    var stop = new Publication.Stop(CHANGE.index(), "web1 has disappeared", false);
    List<Instance> list =
        List.of(
            instance(2, State.PASSING, old(2)), instance(3, State.PASSING, old(3).stopping(stop)));

    assertThat(second.observe(list, 0)).isEqualTo(new Turn.Halt(stop));
  }

  @Test
  void aLateReaderDoesNotLoadAChangeThatIsBeingWithdrawn() {
    Publication withdrawn = old(1).loading(new Revision(OLD.version(), 3), Waves.NONE);

    assertThat(second.observe(list(State.FAILING, withdrawn), 0)).isInstanceOf(Turn.Halt.class);
  }

  @Test
  void namesTheInstanceForWhichItWaits() {
    assertThat(second.observe(list(State.PASSING, old(1)), 0).toString()).contains("web1 on node");
  }

  @Test
  void waitsWhileItCannotSeeItself() {
    assertThat(second.observe(List.of(), 0).toString()).contains("Wait", "node:read");
  }

  private static List<Instance> list(State stateOfFirst, Publication first) {
    return List.of(instance(1, stateOfFirst, first), instance(2, State.PASSING, old(2)));
  }

  private static Instance instance(int number, State state, Publication published) {
    return new Instance("node", "web" + number, number, state, "", published);
  }

  private static Publication old(int process) {
    return Publication.of("config/", "p" + process, true, OLD, Waves.NONE);
  }
}
