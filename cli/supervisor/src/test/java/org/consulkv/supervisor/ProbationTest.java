package org.consulkv.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.supervisor.Probation.Standing.NEW;
import static org.consulkv.supervisor.Probation.Standing.ONLY;
import static org.consulkv.supervisor.Probation.Standing.PROVEN;
import static org.consulkv.supervisor.Probation.Standing.REFUSED_ELSEWHERE;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.check.ExpiredOutput;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.supervisor.Probation.Baking;
import org.consulkv.supervisor.Probation.Continue;
import org.consulkv.supervisor.Probation.End;
import org.consulkv.supervisor.Probation.GiveUp;
import org.consulkv.supervisor.Probation.Life;
import org.consulkv.supervisor.Probation.Observed;
import org.consulkv.supervisor.Probation.Phase;
import org.consulkv.supervisor.Probation.Prove;
import org.consulkv.supervisor.Probation.Recovering;
import org.consulkv.supervisor.Probation.Resuming;
import org.consulkv.supervisor.Probation.RollBack;
import org.consulkv.supervisor.Probation.Settled;
import org.consulkv.supervisor.Probation.Standing;
import org.consulkv.supervisor.Probation.StartAgain;
import org.consulkv.supervisor.Probation.Starting;
import org.consulkv.supervisor.Probation.Step;
import org.junit.jupiter.api.Test;

/// The bake time is 30 s, and a start may take 60 s.
class ProbationTest {
  private static final Probation PROBATION =
      new Probation(Duration.ofSeconds(30), Duration.ofSeconds(60));
  private static final Phase STARTING = new Starting(0, false);
  private static final Phase BAKING = new Baking(0);
  private static final Step FAILED_CHECK = new RollBack("the check HTTP fails", "500 secret");

  @Test
  void filesAreProvenOnlyByPassingForTheWholeBakeTime() {
    assertThat(next(STARTING, unknown(NEW), 59)).isEqualTo(new Continue(STARTING));
    assertThat(next(STARTING, passing(NEW), 40)).isEqualTo(new Continue(new Baking(nanos(40))));
    assertThat(next(BAKING, passing(NEW), 29)).isEqualTo(new Continue(BAKING));
    assertThat(next(BAKING, unknown(NEW), 30)).isEqualTo(new Continue(new Baking(nanos(30))));
    assertThat(next(BAKING, passing(NEW), 30)).isEqualTo(new Prove());
    assertThat(next(BAKING, passing(ONLY), 30)).isEqualTo(new Prove());
  }

  @Test
  void anExitAFailingCheckOrAClosedPortRefusesFilesOnProbation() {
    var exit = new RollBack("the program exited with 3", "");
    assertThat(next(STARTING, exited(NEW, false), 1)).isEqualTo(exit);
    assertThat(next(BAKING, exited(NEW, true), 31)).isEqualTo(exit);
    assertThat(next(BAKING, failing(NEW), 1)).isEqualTo(FAILED_CHECK);
    assertThat(next(STARTING, failing(NEW), 59)).isEqualTo(new Continue(STARTING));
    assertThat(next(STARTING, failing(NEW), 60)).isEqualTo(FAILED_CHECK);
    assertThat(next(STARTING, closed(NEW), 60))
        .isEqualTo(new RollBack("the program did not listen within 1m0s", ""));
  }

  @Test
  void checksThatHaveLostTheirResultsGetTheGraceAgain() {
    Phase phase = PROBATION.afterLostResults(BAKING, nanos(10));
    assertThat(next(phase, failing(NEW), 69)).isEqualTo(new Continue(phase));
    assertThat(next(phase, failing(NEW), 70)).isEqualTo(FAILED_CHECK);
    assertThat(PROBATION.afterLostResults(STARTING, nanos(10))).isEqualTo(STARTING);
    assertThat(PROBATION.afterLostResults(new Settled(), nanos(10))).isEqualTo(new Settled());
  }

  @Test
  void onlyNewFilesThatHaveNotPassedYieldToAChange() {
    assertThat(PROBATION.yieldsToChange(STARTING, NEW)).isTrue();
    assertThat(PROBATION.yieldsToChange(STARTING, ONLY)).isFalse();
    assertThat(PROBATION.yieldsToChange(BAKING, NEW)).isFalse();
    assertThat(PROBATION.yieldsToChange(new Starting(0, true), NEW)).isFalse();
  }

  @Test
  void provenOrOnlyFilesAreNeverRefused() {
    assertThat(next(new Settled(), failing(PROVEN), 99)).isEqualTo(new Continue(new Settled()));
    assertThat(next(new Settled(), exited(PROVEN, true), 99)).isEqualTo(new End());
    assertThat(next(STARTING, failing(ONLY), 99)).isEqualTo(new Continue(STARTING));
    assertThat(next(BAKING, failing(ONLY), 0)).isEqualTo(new Continue(STARTING));
    assertThat(next(BAKING, exited(ONLY, false), 1)).isEqualTo(new End());
  }

  @Test
  void anInstanceThatFailedBeforeLeavesTheVerdictOfAFailingCheckToItsPeers() {
    Phase phase = PROBATION.afterLoading(new Settled(), failing(PROVEN), false, true, 0);

    assertThat(next(phase, failing(NEW), 99)).isEqualTo(new Continue(phase));
    assertThat(next(phase, failing(REFUSED_ELSEWHERE), 99)).isEqualTo(FAILED_CHECK);
  }

  @Test
  void aFailureOfOtherFilesOnProbationIsNoExcuse() {
    for (Phase before : List.of(STARTING, new Recovering(0, true))) {
      assertThat(PROBATION.afterLoading(before, failing(NEW), false, true, 0)).isEqualTo(STARTING);
    }
    assertThat(PROBATION.afterLoading(BAKING, passing(NEW), false, true, 7))
        .isEqualTo(new Baking(7));
    assertThat(PROBATION.afterLoading(BAKING, passing(NEW), false, false, 0)).isEqualTo(STARTING);
  }

  @Test
  void aProgramThatASignalDoesNotHealIsRestartedOnce() {
    Phase signalled = PROBATION.afterLoading(BAKING, passing(NEW), true, true, 0);
    Phase restarted = new Recovering(0, false);

    assertThat(next(signalled, exited(PROVEN, false), 5)).isInstanceOf(StartAgain.class);
    assertThat(next(signalled, failing(PROVEN), 60)).isInstanceOf(StartAgain.class);
    assertThat(next(signalled, passing(PROVEN), 29)).isEqualTo(new Continue(signalled));
    assertThat(next(signalled, passing(PROVEN), 30)).isEqualTo(new Continue(new Settled()));
    assertThat(next(restarted, exited(PROVEN, false), 5)).isEqualTo(new End());
    assertThat(next(restarted, closed(PROVEN), 60)).isEqualTo(new GiveUp());
    assertThat(next(restarted, passing(ONLY), 30))
        .isEqualTo(new Continue(new Starting(nanos(30), false)));
  }

  @Test
  void aProgramThatCannotStartWithItsProvenFilesWaitsForTheChange() {
    Phase phase = new Resuming(0);

    assertThat(next(phase, exited(PROVEN, true), 59)).isEqualTo(new Continue(phase));
    assertThat(next(phase, exited(PROVEN, true), 60)).isEqualTo(new End());
    assertThat(next(phase, exited(PROVEN, false), 0)).isEqualTo(new End());
  }

  @Test
  void onlyAResultAboutTheProgramIsAFailure() {
    for (String output :
        List.of(
            StartingOutput.TEXT,
            GraceOutput.of("500"),
            PresenceOutput.LOST,
            ExpiredOutput.after(""))) {
      assertThat(OwnChecks.of(List.of(critical("service:web", output))))
          .isEqualTo(new OwnChecks.Unknown());
    }
    assertThat(OwnChecks.of(List.of(critical("_service_maintenance:web", ""))))
        .isEqualTo(new OwnChecks.Passing());
    assertThat(OwnChecks.of(List.of(critical("service:web:http", "500"))))
        .isEqualTo(new OwnChecks.Failing("HTTP", "500"));
  }

  private static JsonObject critical(String id, String output) {
    return new JsonObject()
        .put("CheckID", id)
        .put("Name", "HTTP")
        .put("Status", "critical")
        .put("Output", output);
  }

  private static Step next(Phase phase, Observed seen, int seconds) {
    return PROBATION.next(phase, seen, nanos(seconds));
  }

  private static long nanos(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  private static Observed passing(Standing files) {
    return new Observed(Life.LISTENING, 0, new OwnChecks.Passing(), files, false);
  }

  private static Observed unknown(Standing files) {
    return new Observed(Life.LISTENING, 0, new OwnChecks.Unknown(), files, false);
  }

  private static Observed failing(Standing files) {
    return new Observed(
        Life.LISTENING, 0, new OwnChecks.Failing("HTTP", "500 secret"), files, false);
  }

  private static Observed closed(Standing files) {
    return new Observed(Life.NOT_LISTENING, 0, new OwnChecks.Passing(), files, false);
  }

  private static Observed exited(Standing files, boolean expectsChange) {
    return new Observed(Life.EXITED, 3, new OwnChecks.Unknown(), files, expectsChange);
  }
}
