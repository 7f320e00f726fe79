package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.app.DemoMachine.Shell;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs `consul demo` from the distribution, with the commands of the README and of the tutorial.
/// The guide to watches needs a terminal too, because its commands print in the background.
@Timeout(900)
@ProcessTier
@EnabledOnOs(OS.LINUX)
class DemoTest {
  private static final String READY = "Ctrl+C stops the cluster";
  private static final String SUCCESS = "exit status 0";
  private static final String FAILURE = "exit status 1";

  private DemoMachine machine;
  private Shell first;
  private Shell second;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    machine = new DemoMachine(folder);
    first = machine.open();
    second = machine.open();
  }

  @AfterEach
  void close() {
    machine.close();
  }

  @Test
  void theReadmePrintsWhatItShowsAndLeavesNothingBehind() throws Exception {
    String readme = Files.readString(Path.of("../README.md"));
    assertThat(readme.lines()).hasSizeLessThan(130);
    assertThat(ShellExamples.blocks(readme, "sh")).contains("./consul demo", "mvn verify");
    first.type("./consul demo");
    String _ = first.awaitOutput(READY);

    second.follow(readme);

    assertThat(second.run("curl -s localhost:8500/ui/")).contains("<html");
    first.interrupt();
    assertThat(first.awaitEnd()).contains(SUCCESS).doesNotContain("Error");
    requireNothingLeft();
  }

  @Test
  void theTutorialPrintsWhatItShows() throws Exception {
    first.type("consul demo");
    String _ = first.awaitOutput(READY);

    second.follow(ShellExamples.page("guides", "tutorial.md"));
  }

  @Test
  void theGuideToWatchesPrintsWhatItShows() throws Exception {
    first.type("consul agent -dev");
    String _ = first.awaitOutput("Consul agent running!");

    second.follow(ShellExamples.page("guides", "watches.md"));
  }

  @Test
  void suggestsCommandsThatWorkOnOtherPortsAndIgnoresTheUsersOwnCluster() throws Exception {
    first.type("CONSUL_HTTP_ADDR=https://192.0.2.1:1 CONSUL_HTTP_SSL=1 consul demo -port-offset=7");
    var suggestions = first.awaitOutput(READY).lines().filter(it -> it.contains("  # ")).toList();

    assertThat(suggestions).hasSize(8);
    var output = new StringBuilder();
    for (String command : suggestions) {
      String printed = second.run(command);
      if (command.contains("-guard")) {
        assertThat(printed).contains("No workers", FAILURE);
        requireWithdrawalAfterOneInstance();
      } else {
        output.append(printed);
      }
    }
    assertThat(output).contains("critical", "The new leader is").doesNotContain("Error");

    assertThat(second.run("consul demo kill leader")).contains("no demo is running", FAILURE);
    String kill = "consul demo kill -port-offset=7 ";
    assertThat(second.run(kill + "web-1")).contains("web-1 is not running", FAILURE);
    assertThat(second.run(kill + "web-9")).contains("no \"web-9\"", "server-1", FAILURE);
    assertThat(second.run("consul maint -enable && consul demo restart -port-offset=7 web-1"))
        .contains("Restarted web-1", "no instance is healthy", SUCCESS);
    assertThat(second.run(kill + "client")).contains("Writes fail", SUCCESS);
    assertThat(second.run("consul demo restart -port-offset=7 client")).contains("Writes paused");
    assertThat(second.run("consul demo -port-offset=7")).contains("Another demo", FAILURE);
  }

  @Test
  void reportsNoLossOfQuorumAfterServersHaveLeft() throws Exception {
    first.type("consul demo");
    String _ = first.awaitOutput(READY);
    String leave = "consul leave -http-addr=127.0.0.1:851";
    assertThat(second.run(leave + "1 && " + leave + "2")).contains(SUCCESS);

    assertThat(second.run("consul demo restart server-3"))
        .contains("Restarted server-3, the leader.", "Writes paused")
        .doesNotContain("quorum", "new leader");
  }

  @Test
  void namesAPortThatIsInUseAndStartsNothing() throws Exception {
    first.type("consul agent -dev");
    String _ = first.awaitOutput("Consul agent running!");

    assertThat(second.run("consul demo"))
        .contains("cannot bind 127.0.0.1:8500", "-port-offset=1000", FAILURE);

    assertThat(second.run("consul kv get -recurse")).doesNotContain("app/");
    first.interrupt();
    requireNothingLeft();
  }

  @Test
  void anInterruptDuringTheStartLeavesNothingBehind() throws Exception {
    first.type("consul demo");
    Await.until(Duration.ofMinutes(2), () -> machine.programs().size() > 5, () -> "it starts");

    first.interrupt();

    assertThat(first.awaitEnd()).contains(SUCCESS);
    requireNothingLeft();
  }

  @Test
  void showsTheLogOfAProcessThatCannotStart() throws Exception {
    // Only agents have a collector with this setting.
    String output =
        first.run(
            "CONSUL_JAVA_OPTS=-XX:MaxGCPauseMillis=1\\ -XX:GCPauseIntervalMillis=1 consul demo");

    assertThat(output).contains("has exited:", "GCPauseIntervalMillis", FAILURE);
    requireNothingLeft();
  }

  private void requireWithdrawalAfterOneInstance() throws Exception {
    assertThat(second.run("echo workers=$(consul kv get config/web/workers)"))
        .contains("workers=4");
    assertThat(second.run("until consul health web; do sleep 0.2; done")).contains(SUCCESS);
    assertThat(second.run("consul activity -service=web")).containsOnlyOnce("No workers");
  }

  private void requireNothingLeft() throws IOException {
    Await.until(
        Duration.ofMinutes(1),
        () -> machine.programs().isEmpty(),
        () -> "all exit: " + machine.programs().stream().map(ProcessHandle::info).toList());
    assertThat(machine.temporaryFiles()).isEmpty();
  }
}
