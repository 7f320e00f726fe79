package org.consulkv.cli.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RttTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void estimatesRoundTripTimes() {
    agent.on(
        "GET /v1/coordinate/nodes",
        200,
        """
        [{"Node":"a","Coord":{"Vec":[0.003,0],"Height":0.001,"Adjustment":0}},
         {"Node":"b","Coord":{"Vec":[0,0.004],"Height":0.001,"Adjustment":0.0005}}]\
        """);
    assertThat(shell.run("rtt", "a", "b")).isZero();
    assertThat(shell.out()).isEqualTo("Estimated a <-> b rtt: 7.500 ms (using LAN coordinates)\n");
    assertThat(shell.run("rtt", "a", "c")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Could not find a coordinate for node \"c\"\n");
  }
}
