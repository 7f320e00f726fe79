package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.guard.GuardedWrite;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A guard whose requests fail. `KvGuardTest` of `app` has the cases with a real agent.
class GuardTest {
  private static final String INDEX = "X-Consul-Index: 7";
  private static final String TIMELINE = "X-Consul-Timeline: ";
  private static final String HEALTH = "GET /v1/health/service/web?leader=";
  private static final String READ = "GET /v1/kv/a?details=";
  private static final String WRITE = "PUT /v1/kv/a?cas=0";
  private static final String WRITTEN = "[{\"Key\":\"a\",\"Value\":\"MQ==\",\"ModifyIndex\":9}]";

  private final FakeAgent agent = new FakeAgent().on(HEALTH, 200, instance("passing"), INDEX);
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void guardsAWriteWhoseResponseWasLost() {
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX);
    agent.onBytes(WRITE, "").on(WRITE, 200, "false");
    assertThat(put()).as(shell::err).isZero();
    assertThat(shell.out()).contains("Written at index 9", "Success!");
  }

  @Test
  void neitherBakesNorGivesUpTheUndoDuringAnOutage() {
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX).on(WRITE, 200, "true");
    agent.on(HEALTH, 500, "No cluster leader").on(HEALTH, 200, instance("passing"), INDEX);
    agent.on(
        HEALTH.replace("leader=", "index=7&leader=&wait=1000ms"), 200, instance("critical"), INDEX);
    agent.on("*", 404, "").on("*", 500, "No cluster leader").on("*", 200, "true");
    assertThat(put()).isOne();
    assertThat(shell.err())
        .containsSubsequence("does not count", "fails", "Waiting for the cluster", "was undone");
    assertThat(agent.requests().getLast()).startsWith("DELETE /v1/kv/a?cas=9&message=");
  }

  @Test
  void failsIfItsValueWasReplacedBeforeItHadBaked() {
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX).on(READ, 404, "", INDEX);
    agent.on(WRITE, 200, "true");
    assertThat(put()).isOne();
    assertThat(shell.err()).contains("Somebody else has changed \"a\"");
  }

  @Test
  void bindsTheUndoOfAFolderToTheIndexOfTheValuesThatItHasRead() {
    agent.on("GET /v1/kv/a?keys=&limit=1", 200, "[\"a\"]", "X-Consul-Index: 12");
    agent.on("GET /v1/kv/a?details=&recurse=", 200, WRITTEN, "X-Consul-Index: 9");
    var folder = new SyncedPrefix("a", "7", false, Map.of(), Map.of(), Map.of());
    SyncPlan plan = SyncPlan.of(Map.of("", new byte[] {'1'}), Map.of(), _ -> false, false);
    var write = new GuardedWrite.OfFolder(folder, plan, "7", "", Request::send);
    assertThat(write.read(new Client(ClientConfig.of(agent.address()))).index()).isEqualTo(9);
  }

  @Test
  void doesNotWriteAValueThatTheKeyHas() {
    agent.on(READ, 200, WRITTEN, INDEX);
    assertThat(put()).isZero();
    assertThat(agent.requests()).containsExactly(HEALTH, READ);
  }

  @Test
  void takesNoRefusalOfAnotherClusterForOneOfItsWrite() {
    var foreign =
        Publication.of("", "p", true, new Revision("aa", 5), 0)
            .inCluster("former")
            .refusing(new Publication.Refusal(new Revision("bb", 600), 1, "bad"));
    var loaded = foreign.inCluster("present").loading(new Revision("cc", 9), 1);
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX).on(WRITE, 200, "true");
    agent.on(HEALTH, 200, reader(foreign), INDEX, TIMELINE + "present");
    agent.on("*", 404, "").on("*", 200, reader(loaded), INDEX, TIMELINE + "present");
    assertThat(put()).as(shell::err).isZero();
    assertThat(shell.out()).contains("1 of 1 have loaded");
  }

  @Test
  void failsIfTheClusterIsRestoredBeforeItsValueHasBaked() {
    try (var restored = new FakeAgent()) {
      restored.on(HEALTH, 200, instance("passing"), INDEX, TIMELINE + "former");
      restored.on(READ, 404, "", INDEX).on(WRITE, 200, "true");
      restored.on(HEALTH, 200, instance("passing"), INDEX, TIMELINE + "present");
      restored.on("*", 404, "").on("*", 200, instance("passing"), INDEX, TIMELINE + "present");
      var other = CliRunner.of(restored);
      assertThat(other.run("kv", "put", "-guard=web", "-bake=1ns", "a", "1")).isOne();
      assertThat(other.err()).contains("The cluster was restored or replaced meanwhile");
    }
  }

  private static String reader(Publication publication) {
    var check =
        new JsonObject()
            .put("CheckID", Registrant.carrierId("web"))
            .put("ServiceID", "web")
            .put("Status", "passing")
            .put("Notes", publication.toNotes());
    return instance("passing").replace("}]}]", "}," + JsonWriter.compact(check) + "]}]");
  }

  private int put() {
    return shell.run("kv", "put", "-guard=web", "-bake=1ns", "a", "1");
  }

  private static String instance(String status) {
    return "[{\"Node\":{\"Node\":\"n\"},\"Service\":{\"ID\":\"web\"},\"Checks\":[{\"Status\":\""
        + status
        + "\"}]}]";
  }
}
