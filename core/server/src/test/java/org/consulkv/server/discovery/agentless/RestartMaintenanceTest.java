package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.check.RestartReason;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A step enables (`+`) or disables (`-`) the maintenance mode, with a reason.
class RestartMaintenanceTest {
  private final AgentlessServer web = new AgentlessServer();

  @ParameterizedTest
  @CsvSource({
    "+restart -restart, none",
    "+restart +repair -restart, repair",
    "+repair +restart -restart, repair",
    "+repair +disks, repair",
    "+restart -, none",
    "+repair -done, none"
  })
  void theMaintenanceOfAnOperatorOutlastsThatOfARestart(String steps, String remaining) {
    web.start("a", ZERO);
    for (String step : steps.split(" ", -1)) {
      send(step).join();
    }
    assertThat(reason()).isEqualTo(remaining);
  }

  @ParameterizedTest
  @CsvSource({"-, +restart", "+restart, -restart"})
  void aRestartYieldsToAnOperatorWhoseChangeIsStillInTheLog(String before, String step) {
    web.start("a", ZERO);
    send(before).join();
    var commit = new CompletableFuture<Void>();
    web.node.log.holdNext(commit);
    CompletableFuture<Void> operator = send("+repair");
    web.node.log.holdNext(operator);
    CompletableFuture<Void> restart = send(step);

    commit.complete(null);

    assertThat(operator).isCompleted();
    assertThat(restart).isDone();
    assertThat(reason()).isEqualTo("repair");
  }

  @Test
  void endsARestartThatStateVersion4HasStoredWithoutItsType() {
    var stored =
        new Check(
            "n1",
            Check.SERVICE_MAINTENANCE + "a",
            "Service Maintenance Mode",
            Check.CRITICAL,
            RestartReason.TEXT,
            "",
            "a",
            "web",
            null,
            "maintenance",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0);
    web.start("a", ZERO);
    send("+restart").join();

    assertThat(Maintenance.changes(Optional.of(stored), false, check().orElseThrow())).isTrue();
  }

  private CompletableFuture<Void> send(String step) {
    String reason = step.substring(1).replace("restart", RestartReason.TEXT);
    return web.node.run(
        new Maintenance.Switch(AgentlessNode.NAME, "a", step.startsWith("+"), reason));
  }

  private String reason() {
    return check().map(Check::notes).orElse("none");
  }

  private Optional<Check> check() {
    return web.state()
        .first(
            CatalogTables.CHECK_ID,
            AgentlessNode.scoped(Check.SERVICE_MAINTENANCE + "a"),
            WatchSet.NONE);
  }
}
