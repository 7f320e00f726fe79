package org.consulkv.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class AgentProcessTest {
  @Test
  void reportsErrorsAndEndsWithItsInput() throws IOException {
    AgentProcess process = AgentProcess.start(System.getProperty("java.class.path"));
    try {
      assertThatThrownBy(() -> process.apply("start 9 "))
          .hasMessageContaining("must be from 1 to 7");
    } finally {
      var _ = process.apply("stop");
    }
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void reportsAProcessThatCannotStart() throws IOException {
    AgentProcess process = AgentProcess.start("missing.jar");
    assertThatThrownBy(() -> process.apply("leader")).hasMessageContaining("the agent failed");
  }

  @Test
  void findsOnlyARecentJdk(@TempDir Path parent) throws IOException {
    Path old = jdk(parent, "17.0.2");
    assertThatThrownBy(() -> JdkLocator.find(Map.of(), List.of(parent)))
        .hasMessageContaining("set CONSUL_JAVA_HOME");
    Path recent = jdk(parent, "25");
    assertThat(JdkLocator.find(Map.of("JAVA_HOME", old.toString()), List.of(parent)))
        .isEqualTo(recent);
    assertThatThrownBy(
            () -> JdkLocator.find(Map.of("CONSUL_JAVA_HOME", old.toString()), List.of(parent)))
        .hasMessageContaining("is not a JDK 25");
  }

  private static Path jdk(Path parent, String version) throws IOException {
    Path home = Files.createDirectory(parent.resolve(version));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }
}
