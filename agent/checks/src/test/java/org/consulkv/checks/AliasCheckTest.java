package org.consulkv.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.checks.schedule.AliasSource.Aliased;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AliasCheckTest {
  private final VirtualTime time = new VirtualTime();
  private final RecordedResults reported = new RecordedResults();
  private final List<Consumer<Optional<List<Aliased>>>> watching = new ArrayList<>();
  private final CheckRunners runners =
      new CheckRunners(
          CheckSettings.DEFAULT,
          time,
          time,
          new SeededRandomSource(1),
          (check, target, changed) -> {
            watching.add(changed);
            return () -> watching.remove(changed);
          },
          reported,
          new SimulatedProbers(time));

  @BeforeEach
  void start() {
    runners.start(new CheckDefinitionBuilder().id("mirror").aliasService("db").build());
  }

  private RecordedResults.Report after(Aliased... checks) {
    watching.getFirst().accept(Optional.of(List.of(checks)));
    return reported.all().getFirst();
  }

  private static RecordedResults.Report report(CheckStatus status, String output) {
    return new RecordedResults.Report("mirror", status, output);
  }

  @Test
  void hasTheWorstStatusOfItsTargets() {
    assertThat(
            after(
                new Aliased("a", "disk", CheckStatus.WARNING, "90% full"),
                new Aliased("b", "port", CheckStatus.CRITICAL, "refused"),
                new Aliased("c", "load", CheckStatus.PASSING, "")))
        .isEqualTo(report(CheckStatus.CRITICAL, "Aliased check \"port\" failing: refused"));
  }

  @Test
  void passesWhenAllTargetsPass() {
    assertThat(after(new Aliased("a", "disk", CheckStatus.PASSING, "")))
        .isEqualTo(report(CheckStatus.PASSING, "All checks passing."));
  }

  @Test
  void isStartingInTheGracePeriodOfItsTarget() {
    var port = new Aliased("a", "port", CheckStatus.CRITICAL, GraceOutput.of("refused"));

    assertThat(after(port).output()).matches(StartingOutput::matches);
  }

  @Test
  void aTargetThatIsStartingHidesNoFailure() {
    assertThat(
            after(
                new Aliased("a", "port", CheckStatus.CRITICAL, StartingOutput.TEXT),
                new Aliased("b", "disk", CheckStatus.CRITICAL, "full")))
        .isEqualTo(report(CheckStatus.CRITICAL, "Aliased check \"disk\" failing: full"));
  }

  @Test
  void passesWithoutTargets() {
    assertThat(after()).isEqualTo(report(CheckStatus.PASSING, "No checks found."));
  }

  @Test
  void isCriticalWhenThereIsNoSuchService() {
    watching.getFirst().accept(Optional.empty());
    assertThat(reported.all())
        .containsExactly(report(CheckStatus.CRITICAL, "Service \"db\" does not exist"));
  }

  @Test
  void closesItsWatchWhenStopped() {
    Consumer<Optional<List<Aliased>>> late = watching.getFirst();
    runners.stop("mirror");
    assertThat(watching).isEmpty();
    late.accept(Optional.empty());
    assertThat(reported.all()).isEmpty();
  }
}
