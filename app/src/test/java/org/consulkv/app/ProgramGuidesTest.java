package org.consulkv.app;

import java.nio.file.Path;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@ProgramTier
class ProgramGuidesTest {
  @Test
  void theProgramOfEachLanguagePrintsWhatThePageSays(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "languages.md"), "", folder);
  }

  @Test
  void aServiceIsRegisteredFoundAndDrained(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "service-discovery.md"), "", folder);
  }

  @Test
  void aLockPassesToTheNextCandidateAndFencesTheFormer(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "locks.md"), "", folder);
  }

  @Test
  void nginxFollowsThePassingKeys(@TempDir Path folder) throws Exception {
    String guide = ShellExamples.page("guides", "key-health.md");
    ShellExamples.verify(
        ShellExamples.section(guide, "Configure a load balancer from keys"),
        ShellExamples.section(guide, "nginx"),
        folder,
        Path.of(Programs.executable("nginx")));
  }

  /// The number of lines with which the guard reports its progress varies, so they are left out.
  @Test
  void badChangesOfNginxAreWithdrawn(@TempDir Path folder) throws Exception {
    String guide =
        ShellExamples.page("guides", "safe-changes.md")
            .replaceAll("(?m)^web: .*\n", "")
            .replaceAll("(?m)^\\$ .* -guard=.*", "$0 2>&1 | grep -v '^web: '");
    ShellExamples.verify(guide, "", folder, Path.of(Programs.executable("nginx")));
  }
}
