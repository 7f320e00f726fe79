package org.consulkv.autojoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

@ProcessTier
class ExternalCommandTest {
  @Test
  void returnsTheAddressesOnStandardOutput() {
    assertThat(addresses("echo provider=gce >&2; echo 10.0.0.1 '[fd00::1]:1'; echo a.example"))
        .containsExactly("10.0.0.1", "[fd00::1]:1", "a.example");
  }

  @Test
  void reportsFailuresWithoutTheArguments() {
    assertThatThrownBy(() -> addresses("true hidden; echo 10.0.0.1; echo denied >&2; exit 3"))
        .hasMessage("exec=: the command exited with status 3: denied");
    assertThatThrownBy(() -> addresses("echo key=hidden"))
        .hasMessage("exec=: the command must print only addresses, separated by white space");
    assertThatThrownBy(() -> addresses("true")).hasMessage("exec=: no addresses found");
    assertThatThrownBy(() -> addresses("yes")).hasMessageEndingWith("more than 1 MiB");
  }

  @Test
  void killsACommandThatDoesNotEnd() {
    assertThatThrownBy(
            () -> ExternalCommand.run(List.of("sleep", "987"), Map.of(), Duration.ofMillis(50)))
        .hasMessage("the command timed out after 50ms");
    Await.until(() ->
        ProcessHandle.current()
            .children()
            .noneMatch(child -> child.info().toString().contains("sleep 987")));
  }

  private static List<String> addresses(String command) {
    return new AddressDiscovery(Map.of(), new VirtualTime())
        .addresses(AutoJoinEntry.parse("exec=" + command).orElseThrow());
  }
}
