package org.consulkv.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperatorReportsTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void showsHowFarEachPeerIsBehindAlsoInAnUnhealthyCluster() {
    agent.on(
        "GET /v1/operator/raft/configuration",
        200,
        """
        {"Servers": [{"ID": "1", "Node": "a", "Leader": true}, {"ID": "2", "Node": "b"}, {"ID": "3", "Node": "c"}]}\
        """);
    agent.on(
        "GET /v1/operator/autopilot/health",
        429,
        """
        {"Servers": [{"ID": "1", "Leader": true, "LastIndex": 20}, {"ID": "2", "LastIndex": 12}]}\
        """);

    assertThat(shell.run("operator", "raft", "list-peers", "-detailed")).isZero();

    assertThat(shell.out().replaceAll(" +", " ").lines())
        .containsExactly(
            "Node ID Address State Voter RaftProtocol Commit Index Trails Leader By",
            "a 1 leader false <=1 20 -",
            "b 2 follower false <=1 12 8 commits",
            "c 3 follower false <=1 - -");
  }

  @Test
  void showsTheServersThatKeepAnUpgradeFromBeingFinalized() {
    agent.on(
        "GET /v1/operator/upgrade",
        200,
        """
        {"StateVersion": 1, "LatestVersion": 3, "Servers": [{"ID": "1", "Node": "a", "LatestVersion": 3},
         {"ID": "2", "Node": "b", "LatestVersion": 2}, {"ID": "3", "Node": "c", "LatestVersion": 0}]}\
        """);

    assertThat(shell.run("operator", "upgrade", "status")).isZero();

    assertThat(shell.out().replaceAll(" +", " ").lines())
        .containsExactly(
            "State version: 1",
            "",
            "Node ID Supports",
            "a 1 version 3",
            "b 2 version 2",
            "c 3 no answer",
            "",
            "The upgrade can be finalized when all servers answer and support version 3.");
  }

  @Test
  void saysThatConsulCannotFinalizeAnUpgrade() {
    agent.on("POST /v1/operator/upgrade/finalize", 404, "");

    assertThat(shell.run("operator", "upgrade", "finalize")).isOne();

    assertThat(shell.err()).contains("needs an agent of consul-kv");
  }

  @Test
  void notesUnreachablePeersAlsoIfItFailsWithoutALeader() {
    agent.on("GET /v1/operator/raft/configuration", 500, "No cluster leader");
    agent.on(
        "GET /v1/operator/raft/configuration?stale=",
        200,
        """
        {"Servers": [{"Node": "a"}, {"Node": "b", "Address": "h:8300", "Unreachable": true}]}\
        """);
    String note = "Warning: b at h:8300 is unreachable\n";

    assertThat(shell.run("operator", "raft", "list-peers", "-stale")).isZero();
    assertThat(shell.err()).isEqualTo(note);
    assertThat(shell.out()).doesNotContain("unreachable");

    CliRunner strict = CliRunner.of(agent);
    assertThat(strict.run("operator", "raft", "list-peers")).isOne();
    assertThat(strict.err()).startsWith(note).contains("No cluster leader");
  }

  @Test
  void showsTheHeaviestCallersAndPrefixesAndNamesSkippedServers() {
    agent.on(
        "GET /v1/operator/top/callers",
        200,
        """
        {"Servers": [{"Node": "a", "Error": ""}, {"Node": "b", "Error": "timed out"}], "Callers": [
          {"Kind": "address", "Name": "10.0.0.1", "Busy": 2, "Writes": 1, "Waiting": 0},
          {"Kind": "other", "Name": "", "Writes": 2, "Waiting": 0},
          {"Kind": "token", "Name": "t", "Description": "ci", "Limit": 5, "Writes": 7.25, "Waiting": 3}]}
        """);
    agent.on(
        "GET /v1/operator/top/prefixes?prefix=&stale=",
        200,
        """
        {"Keys": 9, "Bytes": 4096, "Partial": true, "Prefixes": [{"Prefix": "a/", "Keys": 2, "Bytes": 2048}]}
        """);

    assertThat(shell.run("operator", "top", "-sort=writes", "-rows=2")).isZero();

    assertThat(shell.out().replaceAll(" +", " ").lines())
        .containsExactly(
            "Caller Busy Reads/s Writes/s Refused/s Waiting Limit Description",
            "t 0.000 0.0 7.3 0.0 3 5/s ci",
            "(other) 0.000 0.0 2.0 0.0 0 -",
            "",
            "Prefix Keys Size",
            "a/ 2 2KB",
            "(total) >9 >4KB");
    assertThat(shell.err()).isEqualTo("Skipped server b: timed out\n");
  }

  @Test
  void printsEachKeyInOneRowSoThatItsNameCannotForgeAnother() {
    agent.on(
        "GET /v1/operator/top/prefixes?prefix=a&stale=",
        200,
        """
        {"Keys": 1, "Bytes": 1, "Prefixes": [{"Prefix": "a\\nb\\r", "Keys": 1, "Bytes": 1}]}
        """);

    assertThat(shell.run("operator", "top", "a")).isZero();

    assertThat(shell.out().replaceAll(" +", " ").lines())
        .containsExactly("Prefix Keys Size", "a\\nb\\r 1 1B", "(total) 1 1B");
  }

  @Test
  void doesNotRepeatAnArgumentWithoutALimitBecauseItMayBeASecret() {
    agent.on("DELETE /v1/operator/token-limit/secret", 200, "false");

    assertThat(shell.run("operator", "limit", "delete", "secret")).isZero();

    assertThat(shell.out()).startsWith("No limit").doesNotContain("secret");
  }

  @Test
  void saysThatTopAndLimitsTakeOneArgument() {
    assertThat(shell.run("operator", "top", "a", "b")).isOne();
    assertThat(shell.err()).startsWith("Too many arguments (expected at most 1, got 2)\n");
    assertThat(shell.run("operator", "limit", "delete", "a", "b")).isOne();
    assertThat(shell.err()).startsWith("Too many arguments (expected 1, got 2)\n");
  }

  @Test
  void sumsTheUsageOfAllDatacenters() {
    String one =
        """
        {"Services": 2, "BillableServiceInstances": 3, "Nodes": 4, "ConnectServiceInstances": {"connect-proxy": 5}}\
        """;
    agent.on(
        "GET /v1/operator/usage?global=true",
        200,
        "{\"Usage\": {\"b\": " + one + ", \"a\": " + one + "}}");

    assertThat(shell.run("operator", "usage", "instances", "-all-datacenters")).isZero();
    assertThat(shell.out().replaceAll(" +", " ").lines())
        .containsSubsequence(
            "Billable Service Instances Total: 6",
            "a 2 3",
            "Total 4 6",
            "Total 8",
            "b connect-proxy 5");

    assertThat(shell.run("operator", "usage", "instances", "-all-datacenters", "-connect"))
        .isZero();
    assertThat(shell.out()).startsWith("Connect Services").doesNotContain("Billable");
  }
}
