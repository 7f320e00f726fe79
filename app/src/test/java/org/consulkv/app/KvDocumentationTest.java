package org.consulkv.app;

import java.nio.file.Path;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples of the guides on keys in a shell, against a server with the configuration of
/// each guide. The examples of the reference page with the same name continue in that shell.
@Timeout(240)
@ProcessTier
class KvDocumentationTest {
  @Test
  void keyValueExamplesPrintWhatThePagesSay(@TempDir Path folder) throws Exception {
    String guide = ShellExamples.page("guides", "kv.md");
    ShellExamples.verify(guide, ShellExamples.page("reference", "kv.md"), folder);
  }

  @Test
  void syncExamplesPrintWhatThePageSays(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "kv-sync.md"), "", folder);
  }

  @Test
  void healthCheckExamplesPrintWhatThePagesSay(@TempDir Path folder) throws Exception {
    String guide = ShellExamples.page("guides", "health-checks.md");
    ShellExamples.verify(guide, ShellExamples.page("reference", "key-health.md"), folder);
  }

  /// [ProgramGuidesTest] runs the section on nginx, which is an alternative to that on HAProxy.
  @Test
  void haproxyFollowsThePassingKeys(@TempDir Path folder) throws Exception {
    String guide = ShellExamples.page("guides", "key-health.md");
    ShellExamples.verify(guide.replace(ShellExamples.section(guide, "nginx"), ""), "", folder);
  }
}
