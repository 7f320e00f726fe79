package org.consulkv.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.VersionNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FolderSecretTest {
  private static final FolderWatch.Keys KEYS =
      new FolderWatch.Keys(new Revision("3fa2c07be1d4", 5), Map.of(), 5, false, Revision.NONE, "");

  private final Surroundings agent = new Surroundings();
  private final FolderSecret secret = new FolderSecret(agent, "app/", agent);

  @ParameterizedTest
  @CsvSource({"403,blocked", "403,''", "401,''", "405,''"})
  void aBlockedRouteDoesNotHoldTheKeysBack(int status, String kind) {
    agent.answer(status, kind, "no");

    assertThat(secret.applyTo(KEYS)).isEqualTo(KEYS);
    assertThat(secret.applyTo(KEYS)).isEqualTo(KEYS);

    assertThat(secret.names()).isEqualTo(VersionNames.PLAIN);
    assertThat(agent.lines).singleElement().asString().contains("Allow PUT /v1/kv-secret/");
  }

  @Test
  void aBlockedRouteLeavesTheSecretThatIsKnown() {
    agent.answer(200, "", "\"s\"");
    var _ = secret.applyTo(KEYS);
    agent.answer(403, "", "no");

    assertThat(secret.applyTo(KEYS)).isEqualTo(KEYS);

    assertThat(secret.names().secret()).isEqualTo("s");
  }

  @ParameterizedTest
  @CsvSource({"403,forbidden", "403,unverified-token", "429,''", "500,no-leader", "502,''"})
  void aDenialOrAnOutageRevealsNoDigest(int status, String kind) {
    agent.answer(status, kind, "no");

    assertThatThrownBy(() -> secret.applyTo(KEYS)).isInstanceOf(ClientError.class);

    assertThat(secret.names()).isNotEqualTo(VersionNames.PLAIN);
  }

  /// Gives each request the same answer, and records the output.
  private static final class Surroundings implements Transport, ClientClock, Output {
    private final List<String> lines = new ArrayList<>();
    private int status;
    private List<String> headers = List.of();
    private String body = "";

    void answer(int newStatus, String kind, String newBody) {
      status = newStatus;
      headers = kind.isEmpty() ? List.of() : List.of(FailureKind.HEADER + ": " + kind);
      body = newBody;
    }

    @Override
    public Response send(Request request) {
      var bytes = new ByteArrayInputStream(body.getBytes(UTF_8));
      return new Response(request, Response.Source.NONE, status, headers, bytes);
    }

    @Override
    public ClientClock clock() {
      return this;
    }

    @Override
    public String token() {
      return "";
    }

    @Override
    public Transport withTimeout(Duration limit) {
      return this;
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public Instant now() {
      return Instant.EPOCH;
    }

    @Override
    public double random() {
      return 0;
    }

    @Override
    public String newId() {
      return "random";
    }

    @Override
    public boolean await(CompletableFuture<?> event, Duration limit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Thread start(String name, Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void print(String line) {
      lines.add(line);
    }

    @Override
    public void log(String line) {
      lines.add(line);
    }

    @Override
    public void error(String line) {
      lines.add(line);
    }
  }
}
