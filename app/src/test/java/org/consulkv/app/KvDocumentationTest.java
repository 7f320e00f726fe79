package org.consulkv.app;

import java.nio.file.Path;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the examples of the guides on keys in a shell, against a server with the configuration of
/// each guide. The examples of the reference page with the same name continue in that shell.
@Timeout(240)
@ProcessTier
class KvDocumentationTest {
  @ParameterizedTest
  @ValueSource(strings = {"kv.md", "kv-sync.md", "key-health.md"})
  void examplesPrintWhatThePageSays(String name, @TempDir Path folder) throws Exception {
    String guide = ShellExamples.page("guides", name);
    ShellExamples.verify(guide, ShellExamples.page("reference", name), folder);
  }
}
