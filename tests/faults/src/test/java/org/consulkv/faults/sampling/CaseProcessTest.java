package org.consulkv.faults.sampling;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class CaseProcessTest {
  private static final String PASSES = "workload.FencingTest]/[method:acceptsSuccessiveHolders()]";
  private static final String STARTS_A_SERVER =
      "RepeatedKillTest]/[method:losesNoAcknowledgedWriteAndStaysLinearizable()]";

  @TempDir Path folder;

  @Test
  void reportsNothingForACaseThatPasses() {
    assertThat(run(PASSES, TimeLimits.HANG)).isEmpty();
  }

  @Test
  void reportsTheMessageOfAFailure() {
    assertThat(run(STARTS_A_SERVER, TimeLimits.HANG).orElseThrow())
        .contains("there is no " + folder.resolve("bin/consul"), "log: " + folder);
  }

  @Test
  void killsACaseThatExceedsItsLimit() {
    assertThat(run(PASSES, Duration.ZERO).orElseThrow()).startsWith("killed after");
  }

  /// Runs a case with a distribution that does not exist.
  private Optional<String> run(String id, Duration limit) {
    var one = new TestCase("A#a", "", "[engine:junit-jupiter]/[class:org.consulkv.faults." + id);
    return CaseProcess.run(one, List.of("-Dconsul.dist=" + folder), limit, folder.resolve("log"));
  }
}
