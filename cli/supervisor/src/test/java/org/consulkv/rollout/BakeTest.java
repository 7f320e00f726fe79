package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.rollout.Instance.State.FAILING;
import static org.consulkv.rollout.Instance.State.MAINTENANCE;
import static org.consulkv.rollout.Instance.State.PASSING;
import static org.consulkv.rollout.Instance.State.STARTING;
import static org.consulkv.rollout.Instance.State.WARNING;

import java.time.Duration;
import java.util.List;
import org.consulkv.rollout.Instance.State;
import org.junit.jupiter.api.Test;

class BakeTest {
  private static final long WRITE = 10;
  private static final Duration TIME = Duration.ofMinutes(1);
  private static final Publication OLD = loaded("app/", WRITE - 1);
  private static final Publication NEW = loaded("app/", WRITE);

  @Test
  void countsOnlyTheTimeThatWasWatched() {
    Bake bake = after(plain("a", PASSING));
    assertThat(bake.observe(List.of(plain("a", PASSING)), Duration.ofSeconds(20), false))
        .isEqualTo(new Bake.Healthy(Duration.ofSeconds(40), false, 0, 0, 1, 1));
    assertThat(isBaked(bake, plain("a", PASSING))).isTrue();
  }

  @Test
  void heedsTheRefusalOfAReaderOfSeveralFolders() {
    String notes =
        """
        {"Prefix": "own/", "OtherPrefixes": ["app/"], "Version": "a", "Index": 1}
        """;
    Publication published = Publication.parse(notes).orElseThrow();
    Bake bake = after(reader("a", PASSING, published));
    assertThat(see(bake, reader("a", PASSING, refused(published, WRITE))))
        .isInstanceOf(Bake.Failed.class);
  }

  @Test
  void failsIfAPassingInstanceWarnsOrFails() {
    for (State state : List.of(WARNING, FAILING)) {
      Bake bake = after(plain("a", PASSING), plain("b", PASSING));
      assertThat(see(bake, plain("a", PASSING), plain("b", state)))
          .isInstanceOfSatisfying(
              Bake.Failed.class, it -> assertThat(it.reason()).contains("b on n", "output"));
    }
  }

  @Test
  void ignoresMaintenanceDeregistrationAndEarlierFailuresWhileHalfAsManyServe() {
    Instance a = plain("a", PASSING);
    Instance b = plain("b", PASSING);
    Instance down = reader("e", FAILING, OLD);
    Bake bake = after(a, b, plain("c", PASSING), plain("d", PASSING), down);
    assertThat(isBaked(bake, a, b, plain("c", MAINTENANCE), down)).isTrue();
    assertThat(see(bake, a))
        .isEqualTo(new Bake.Failed("only 1 of the former 4 instances still serve"));
  }

  @Test
  void failsIfAnInstanceDisappearsUnseenUnlessItWasDraining() {
    Instance a = plain("a", PASSING);
    assertThat(after(a, plain("b", PASSING)).observe(List.of(a), TIME, true))
        .isInstanceOf(Bake.Failed.class);
    Bake bake = after(a, plain("b", PASSING));
    assertThat(isBaked(bake, a, plain("b", MAINTENANCE))).isTrue();
    assertThat(bake.observe(List.of(a), TIME, true)).isInstanceOf(Bake.Healthy.class);
  }

  @Test
  void aRepairBakesFromTheMomentThatAnInstancePasses() {
    Bake bake = after(plain("a", FAILING));
    assertThat(isBaked(bake, plain("a", FAILING))).isFalse();
    assertThat(isBaked(bake, plain("a", PASSING))).isFalse();
    assertThat(isBaked(bake, plain("a", PASSING))).isTrue();
    assertThat(see(bake, plain("a", FAILING))).isInstanceOf(Bake.Failed.class);

    Bake futile = after(plain("a", FAILING));
    assertThat(isBaked(futile, plain("a", FAILING))).isFalse();
    assertThat(see(futile, plain("a", FAILING))).isInstanceOf(Bake.Failed.class);
  }

  @Test
  void indexesOfAnotherClusterDecideNothing() {
    Publication foreign = refused(loaded("app/", 500), 600);
    Bake bake = after(reader("a", PASSING, foreign));
    assertThat(isBaked(bake, reader("a", PASSING, foreign))).isFalse();
    assertThat(isBaked(bake, reader("a", PASSING, foreign))).isFalse();
    assertThat(isBaked(bake, reader("a", PASSING, refused(NEW, 600)))).isFalse();
    assertThat(isBaked(bake, reader("a", PASSING, refused(NEW, 600)))).isTrue();
    assertThat(rollout(reader("a", PASSING, refused(OLD, 600))).halt()).isEmpty();
  }

  @Test
  void retriesOnceAVersionThatWasRefusedBefore() {
    Publication earlier = refused(OLD, 5);
    Bake bake = after(reader("a", PASSING, earlier));
    Instance stopped =
        reader("a", PASSING, earlier.stopping(new Publication.Stop("bad", WRITE, "refused", true)));
    assertThat(see(bake, stopped)).isEqualTo(new Bake.Retry("app/", "bad"));
    bake.retried("app/", new Revision("bad", WRITE + 1));
    assertThat(isBaked(bake, stopped)).isFalse();
    assertThat(see(bake, reader("a", PASSING, refused(OLD, WRITE + 1))))
        .isInstanceOf(Bake.Failed.class);
  }

  @Test
  void failsIfAServingReaderCannotLoadTheWrite() {
    Instance full = reader("a", PASSING, OLD.faulting("disk full"));
    assertThat(see(after(full), full))
        .isEqualTo(new Bake.Failed("a on n cannot load the change: disk full"));
  }

  private static FolderRollout rollout(Instance... readers) {
    return new FolderRollout("app/", List.of(readers), WRITE);
  }

  @Test
  void failsIfNoneRemainsPassingButWaitsForOneThatStarts() {
    Bake bake = after(plain("a", PASSING));
    assertThat(isBaked(bake, plain("a", STARTING))).isFalse();
    assertThat(see(bake)).isInstanceOf(Bake.Failed.class);
  }

  @Test
  void startsTheTimeWhenTheLastReaderRunsTheWrite() {
    Bake bake = after(reader("a", PASSING, OLD), reader("b", PASSING, OLD));
    Instance canary = reader("a", PASSING, NEW);
    assertThat(isBaked(bake, canary, reader("b", PASSING, OLD))).isFalse();
    assertThat(isBaked(bake, canary, reader("b", STARTING, NEW))).isFalse();
    assertThat(isBaked(bake, canary, reader("b", PASSING, NEW))).isFalse();
    assertThat(isBaked(bake, canary, reader("b", PASSING, NEW))).isTrue();
  }

  @Test
  void startsTheTimeAgainIfAReaderRestartsAfterItHasPublished() {
    Bake bake = after(reader("a", PASSING, OLD));
    assertThat(isBaked(bake, reader("a", PASSING, NEW))).isFalse();
    assertThat(isBaked(bake, reader("a", STARTING, NEW))).isFalse();
    assertThat(isBaked(bake, reader("a", PASSING, NEW))).isFalse();
    assertThat(isBaked(bake, reader("a", PASSING, NEW))).isTrue();
  }

  @Test
  void doesNotWaitForAReaderOfAnotherFolder() {
    Instance other = reader("a", PASSING, loaded("other/", 1));
    assertThat(isBaked(after(other), other)).isTrue();
  }

  @Test
  void failsOnlyForARefusalOfThisWrite() {
    Bake bake = after(reader("a", PASSING, OLD));
    assertThat(isBaked(bake, reader("a", PASSING, refused(OLD, WRITE - 1)))).isFalse();
    assertThat(isBaked(bake, reader("a", PASSING, refused(NEW, WRITE + 1)))).isFalse();
    for (long index : List.of(WRITE, WRITE + 1)) {
      assertThat(see(bake, reader("a", PASSING, refused(OLD, index))))
          .isEqualTo(new Bake.Failed("a on n has refused the change: invalid"));
    }
  }

  @Test
  void failsIfTheRolloutStops() {
    Bake bake = after(reader("a", PASSING, OLD));
    Instance lost =
        reader("a", PASSING, OLD.stopping(new Publication.Stop("new", WRITE, "gone", false)));
    Instance hurt =
        reader("b", PASSING, OLD.stopping(new Publication.Stop("new", WRITE, "fails", true)));
    assertThat(see(bake, lost)).isEqualTo(new Bake.Failed("The rollout has stopped: gone"));
    assertThat(see(bake, hurt)).isEqualTo(new Bake.Failed("The rollout has stopped: fails"));
  }

  @Test
  void doesNotWaitForever() {
    Duration limit = TIME.plus(Bake.STALL_TIMEOUT);
    Instance idle = reader("a", PASSING, OLD);
    assertThat(after(idle).observe(List.of(idle), limit, false)).isInstanceOf(Bake.Failed.class);
    assertThat(after(idle).observe(List.of(reader("a", STARTING, NEW)), limit, false))
        .isInstanceOf(Bake.Failed.class);
  }

  private static Bake after(Instance... before) {
    return new Bake(List.of(before), List.of("app/pool"), WRITE, TIME);
  }

  private static Bake.Verdict see(Bake bake, Instance... instances) {
    return bake.observe(List.of(instances), TIME, false);
  }

  private static boolean isBaked(Bake bake, Instance... instances) {
    return ((Bake.Healthy) see(bake, instances)).isBaked();
  }

  private static Instance plain(String id, State state) {
    return new Instance("n", id, 1, state, "output", null);
  }

  private static Instance reader(String id, State state, Publication published) {
    return new Instance("n", id, 1, state, "output", published);
  }

  private static Publication loaded(String prefix, long index) {
    return Publication.of(prefix, "p", true, new Revision("v" + index, index), 1);
  }

  private static Publication refused(Publication published, long index) {
    return published.refusing(new Publication.Refusal(new Revision("bad", index), 1, "invalid"));
  }
}
