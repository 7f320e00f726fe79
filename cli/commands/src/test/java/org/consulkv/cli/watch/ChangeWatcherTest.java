package org.consulkv.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.client.Token;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.watch.ChangeWatcher;
import org.consulkv.watch.WatchQuery;
import org.consulkv.watch.WatchSpec;
import org.consulkv.watch.Watcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ChangeWatcherTest {
  private static final String STREAM = "GET /v1/kv/w/?recurse=";
  private static final String NDJSON = "Content-Type: application/x-ndjson";
  private static final String RESET = "{\"Type\":\"reset\",\"ID\":\"0\",\"Index\":5}";
  private static final String SYNC = "{\"Type\":\"sync\",\"ID\":\"5\",\"Index\":5}";
  private static final String FIRST =
      "{\"Type\":\"put\",\"ID\":\"7.0\",\"Index\":7,\"Last\":false}";
  private static final String LAST = "{\"Type\":\"delete\",\"ID\":\"7\",\"Index\":7,\"Last\":true}";

  private final FakeAgent agent = new FakeAgent().on("GET /v1/agent/services", 200, "{}");
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  private void watch(Watcher.WatchHandler handler) throws InterruptedException {
    Client client =
        new Client(
            new ClientConfig(
                agent.address(),
                Token.NONE,
                "",
                false,
                true,
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                false,
                System.getenv()));
    WatchSpec spec =
        new WatchSpec(
            "keyprefix", "", "w/", "", "", List.of(), false, "", "", "", "", false, false);
    new ChangeWatcher(client, WatchQuery.of(spec), handler)
        .run(new ScriptedClock(_ -> {}), _ -> {});
  }

  @Test
  void passesOnWholeGroupsAndResumesBeforeAnIncompleteOne() throws InterruptedException {
    String heartbeat = "{\"Type\":\"heartbeat\",\"ID\":\"6\"}";
    agent
        .on(STREAM, 200, String.join("\n", RESET, SYNC, heartbeat, FIRST, "{\"Ty"), NDJSON)
        .on(STREAM, 200, FIRST + "\n" + LAST + "\n", NDJSON);
    List<String> seen = new ArrayList<>();

    watch(
        (index, events) -> seen.add(index + JsonWriter.compact(events.value())) && seen.size() < 2);

    assertThat(seen)
        .containsExactly("5[" + RESET + "," + SYNC + "]", "7[" + FIRST + "," + LAST + "]");
    assertThat(agent.lastHead()).contains("Last-Event-ID: 6");
  }

  @Test
  void asksAgainForChangesThatAUrlHasRefused() {
    agent
        .on(STREAM, 200, String.join("\n", RESET, SYNC, LAST, ""), NDJSON)
        .on(STREAM, 200, "[]")
        .on("POST /hook", 200, "")
        .on("POST /hook", 500, "");

    shell.run(
        "watch",
        "-type=keyprefix",
        "-prefix=w/",
        "-changes",
        "-url=http://" + agent.address() + "/hook");

    assertThat(agent.requests()).contains("POST /hook [" + LAST + "]\n");
    assertThat(agent.lastHead()).contains("Last-Event-ID: 5");
  }

  @Test
  void failsIfTheAgentHasNoStreams() {
    agent.on(STREAM, 404, "");

    assertThat(shell.run("watch", "-type=keyprefix", "-prefix=w/", "-changes")).isEqualTo(1);
    assertThat(shell.err()).contains("does not support streams");
  }

  @Test
  void failsIfTheAgentSendsWholeResultsOfAService() {
    agent.on("GET /v1/health/service/web?changes=", 200, "{\"Type\":\"result\"}\n", NDJSON);

    assertThat(shell.run("watch", "-type=service", "-service=web", "-changes")).isEqualTo(1);
    assertThat(shell.err()).contains("does not support streams of these changes");
  }

  @Test
  void asksForPassingKeysWithEitherFlag() {
    agent.on("GET /v1/kv/w/?passing=1&recurse=", 404, "").on("GET /v1/kv/w?passing=1", 404, "");

    assertThat(shell.run("watch", "-type=keyprefix", "-prefix=w/", "-passing")).isZero();
    assertThat(agent.lastHead()).contains("passing=1");
    assertThat(shell.run("watch", "-type=key", "-key=w", "-passingonly=true")).isZero();
    assertThat(agent.lastHead()).contains("passing=1");
    assertThat(shell.run("watch", "-type=nodes", "-passing")).isEqualTo(1);
    assertThat(shell.err()).contains("Invalid parameters: [passing]");
  }

  @Test
  void refusesChangesOfOtherTypes() {
    assertThat(shell.run("watch", "-type=nodes", "-changes")).isEqualTo(1);
    assertThat(shell.err()).contains("-changes requires -type=keyprefix");
  }
}
