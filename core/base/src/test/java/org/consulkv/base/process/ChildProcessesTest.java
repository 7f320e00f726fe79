package org.consulkv.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChildProcessesTest {
  @Test
  void restoresTheLocaleThatTheLauncherReplaced() {
    assertThat(environment(Map.of("LC_ALL", "C.UTF-8", "CONSUL_LC_ALL", ""))).isEmpty();
    assertThat(environment(Map.of("LC_ALL", "C.UTF-8", "CONSUL_LC_ALL", "de_DE")))
        .isEqualTo(Map.of("LC_ALL", "de_DE"));
    assertThat(environment(Map.of("LC_ALL", "de_DE"))).isEqualTo(Map.of("LC_ALL", "de_DE"));
  }

  private static Map<String, String> environment(Map<String, String> own) {
    return Map.copyOf(ChildProcesses.builder(List.of("true"), own).environment());
  }
}
