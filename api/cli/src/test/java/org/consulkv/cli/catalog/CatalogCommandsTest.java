package org.consulkv.cli.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CatalogCommandsTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void listsNodesAndServices() {
    agent
        .on(
            "GET /v1/catalog/nodes?node-meta=rack%3A7",
            200,
            "[{\"Node\":\"n\",\"ID\":\"0123456789\",\"Address\":\"10.0.0.1\",\"Datacenter\":\"dc1\"}]")
        .on("GET /v1/catalog/services", 200, "{\"web\":[\"v1\",\"a\"],\"api\":[]}");
    assertThat(shell.run("catalog", "nodes", "-node-meta=rack=7")).isZero();
    assertThat(shell.out())
        .isEqualTo("Node  ID        Address   DC\nn     01234567  10.0.0.1  dc1\n");
    assertThat(shell.run("catalog", "services", "-tags")).isZero();
    assertThat(shell.out()).isEqualTo("api\nweb  a,v1\n");
  }
}
