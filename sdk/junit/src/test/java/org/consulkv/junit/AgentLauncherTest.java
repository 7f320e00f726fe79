package org.consulkv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.util.List;
import org.junit.jupiter.api.Test;

class AgentLauncherTest {
  @Test
  void nettyDoesNotUseTheFlightRecorderInTheIsolatedLoader() throws Exception {
    String platform = "io.netty.util.internal.PlatformDependent";
    URL netty = Class.forName(platform).getProtectionDomain().getCodeSource().getLocation();
    try (var loader = new AgentLauncher.AgentClassLoader(List.of(netty))) {
      assertThat(loader.loadClass(platform).getMethod("isJfrEnabled").invoke(null))
          .isEqualTo(false);
    }
  }
}
