package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvWatchTest {
  private static final String REQUEST = "GET /v1/kv/a?recurse=";
  private static final String STREAM = "Content-Type: application/x-ndjson";

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsOnlyWhatHasChangedWhileTheAgentWasAway() {
    String first =
        """
        {"Type":"reset"}
        {"Type":"put","Key":"a/gone","ModifyIndex":1}
        {"Type":"put","Key":"a/other","ModifyIndex":2,"Value":"MQ=="}
        {"Type":"sync","ID":"2","Index":2}
        {"Type":"put","ID":"3","Index":3,"Last":true,"Key":"a/same","ModifyIndex":3,"Value":"Cg=="}
        """;
    String second =
        """
        {"Type":"reset"}
        {"Type":"put","Index":9,"Key":"a/other","ModifyIndex":2,"Value":"Mg=="}
        {"Type":"put","Index":9,"Key":"a/same","ModifyIndex":3,"Value":"Cg=="}
        {"Type":"sync","ID":"9","Index":9}
        """;
    agent.on(REQUEST, 200, first, STREAM).onBytes(REQUEST, "").on(REQUEST, 200, second, STREAM);
    var out = new ByteArrayOutputStream();
    var watch =
        new KvWatch(
            new ScriptedClock(_ -> {
              if (agent.requests().size() == 3) {
                throw new CommandError("end of the test");
              }
            }));
    watch.execute(
        List.of("-http-addr=" + agent.address(), "a"),
        new Terminal(
            Map.of(), InputStream.nullInputStream(), out, OutputStream.nullOutputStream()));
    assertThat(out.toString(UTF_8).lines())
        .containsExactly("3 put a/same \"\\n\"", "9 put a/other \"2\"", "9 delete a/gone");
    assertThat(agent.lastHead()).contains("Last-Event-ID: 3");
  }

  @Test
  void saysThatAnEmptyStartMayBeDueToAMissingToken() {
    agent.on(
        REQUEST,
        200,
        "{\"Type\":\"sync\",\"ID\":\"2\"}\n",
        STREAM,
        "X-Consul-Default-Acl-Policy: deny");
    var err = new ByteArrayOutputStream();
    var watch =
        new KvWatch(
            new ScriptedClock(_ -> {
              throw new CommandError("end of the test");
            }));
    watch.execute(
        List.of("-http-addr=" + agent.address(), "a"),
        new Terminal(
            Map.of(), InputStream.nullInputStream(), OutputStream.nullOutputStream(), err));
    assertThat(err.toString(UTF_8)).contains("No token was given");
  }

  @Test
  void doesNotRetryAFailureAtTheStart() {
    agent.on(REQUEST, 403, "ACL not found");
    assertThat(shell.run("kv", "watch", "a")).isOne();
    assertThat(shell.err()).contains("ACL not found");
  }
}
