package org.consulkv.cli.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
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

  @Test
  void showsVersionsRefusalsAndAStoppedRollout() {
    var running = Publication.of("app/", "p", true, new Revision("aaa", 5), 0);
    var refusal = new Publication.Refusal(new Revision("bbb", 9), 1, "line 3:\n\u001b[2Jbad");
    var stop = new Publication.Stop("bbb", 9, "w1 has refused it", true);
    List<JsonObject> instances =
        List.of(
            instance("w1", running.refusing(refusal).toNotes()),
            instance("w2", running.stopping(stop).toNotes()),
            instance("w3", running.stopping(stop).toNotes()),
            instance("w4", "the notes of another check"));
    agent.on("GET /v1/health/service/web", 200, JsonWriter.compact(instances));

    assertThat(shell.run("catalog", "service", "web")).isZero();

    assertThat(shell.out())
        .isEqualTo(
            """
            ID  Node        Address  Status   Config  Tags
            w1  (no agent)  h:80     passing  aaa
            w2  (no agent)  h:80     passing  aaa
            w3  (no agent)  h:80     passing  aaa
            w4  (no agent)  h:80     passing  -

            w1 refused version bbb of "app/": line 3: \\u001b[2Jbad
            The rollout of "app/" has stopped before w2, w3: w1 has refused it
            """);
  }

  @Test
  void showsProbationFaultsAndRefusalsThatOutliveLaterVersions() {
    var proven = new Revision("aaa", 5);
    var running = Publication.of("app/", "p", true, proven, 0).proving(proven);
    var refusal = new Publication.Refusal(new Revision("bbb", 9), 1, "bad");
    List<JsonObject> instances =
        List.of(
            instance("w1", running.refusing(refusal).loading(new Revision("ccc", 12), 1).toNotes()),
            instance("w2", running.adopting(List.of(refusal.revision())).toNotes()),
            instance("w3", running.faulting("the disk is full").toNotes()));
    agent.on("GET /v1/health/service/web", 200, JsonWriter.compact(instances));

    assertThat(shell.run("catalog", "service", "web")).isZero();

    assertThat(shell.out())
        .containsOnlyOnce("(on probation)")
        .contains("ccc (on probation)")
        .endsWith(
            """

            Versions of "app/" that stay refused: bbb
            w3 cannot load changes: the disk is full
            """);
  }

  @Test
  void healthDescribesAVersionAndDoesNotTakeItForAHealthCheck() {
    var running = Publication.of("app/", "p", true, new Revision("aaa", 5), 0);
    String instances = JsonWriter.compact(List.of(instance("w1", running.toNotes())));
    agent.on("GET /v1/health/service/web?details=", 200, instances);

    assertThat(shell.run("health", "-all", "web")).isZero();

    assertThat(shell.out()).contains("Runs version aaa of \"app/\"").doesNotContain("{");
    assertThat(shell.err()).contains("no health check");
  }

  private static JsonObject instance(String id, String notes) {
    var check =
        new JsonObject()
            .put("CheckID", Registrant.carrierId(id))
            .put("ServiceID", id)
            .put("Status", "passing")
            .put("Notes", notes);
    return new JsonObject()
        .put("Node", new JsonObject().put("Node", NodeNames.VIRTUAL))
        .put("Service", new JsonObject().put("ID", id).put("Address", "h").put("Port", 80))
        .put("Checks", List.of(check));
  }
}
