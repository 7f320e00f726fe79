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
