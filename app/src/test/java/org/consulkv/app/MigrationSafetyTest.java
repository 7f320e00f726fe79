package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.tar.Tar;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/// A migration must not lose protections or data without notice.
@ProcessTier
class MigrationSafetyTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void restoresWithoutAnIntentionOnlyIfForced() throws Exception {
    MsgWriter state = new MsgWriter().map(1).text("LastIndex").integer(9).type(12).map(4);
    state.text("SourceNS").text("team").text("SourceName").text("web");
    state.text("DestinationName").text("db").text("Action").text("deny");
    byte[] archive = archive(state.toBytes().toArray());
    String file = Files.write(folder.resolve("old.snap"), archive).toString();
    try (var agent = new TestAgent("")) {
      assertThat(agent.consul("kv", "put", "before", "kept")).startsWith("Success");
      for (String flag : List.of("-dry-run", "-force=false")) {
        assertThat(agent.consul("snapshot", "restore", flag, file))
            .startsWith("1 ")
            .contains("service-intentions/db", "-force");
      }
      for (String suffix : List.of("", "?force=false", "/follow")) {
        try (Response response = agent.client().put("/v1/snapshot" + suffix).body(archive).send()) {
          assertThat(response.status()).isEqualTo(400);
          assertThat(response.text()).contains("service-intentions/db");
        }
      }
      assertThat(agent.get("/v1/kv/before?raw")).isEqualTo("200 kept");

      assertThat(agent.consul("snapshot", "restore", "-force", file))
          .contains("\nRestored snapshot\nWarning: server ");
      assertThat(agent.get("/v1/kv/before?raw")).startsWith("404");
    }
  }

  @Test
  void doesNotFollowIntoAClusterWithoutAccessControl() throws IOException {
    Path token = Files.writeString(folder.resolve("token"), "root");
    try (var old = new TestAgent("acl { enabled = true, tokens { master = \"root\" } }");
        var next = new TestAgent("")) {
      Await.until(() -> old.get("/v1/acl/policies?token=root").startsWith("200"));
      assertThat(next.consul("migrate", "follow", "-from=127.0.0.1:" + old.port))
          .startsWith("1 ")
          .contains("CONSUL_FROM_TOKEN");
      assertThat(
              next.consul(
                  "migrate",
                  "follow",
                  "-switch",
                  "-overwrite",
                  "-from=127.0.0.1:" + old.port,
                  "-from-token-file=" + token))
          .startsWith("1 ")
          .contains("acl.enabled")
          .doesNotContain("Copied");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          default_policy = "deny"       |     | acl.default_policy differs
          enable_key_list_policy = true |     | acl.enable_key_list_policy differs
          down_policy = "deny"          | dc2 | datacenter differs
          """)
  void doesNotFollowIntoAClusterThatGrantsMore(
      String oldSetting, @Nullable String datacenter, String reason) throws IOException {
    Path token = Files.writeString(folder.resolve("token"), "root");
    String acl = "acl { enabled = true, tokens { master = \"root\" } %s }\n";
    String place = datacenter == null ? "" : "datacenter = \"" + datacenter + '"';
    try (var old = new TestAgent(acl.formatted(oldSetting));
        var next = new TestAgent(acl.formatted("") + place)) {
      Await.until(() ->
          old.get("/v1/acl/tokens?token=root").contains("Anonymous")
              && next.get("/v1/acl/tokens?token=root").contains("Anonymous"));
      assertThat(old.consul("kv", "put", "-token=root", "secret", "1")).startsWith("Success");

      assertThat(
              next.consul(
                  "migrate",
                  "follow",
                  "-switch",
                  "-overwrite",
                  "-token=root",
                  "-from=127.0.0.1:" + old.port,
                  "-from-token-file=" + token))
          .startsWith("1 ")
          .contains("Refused", reason);
      assertThat(next.get("/v1/kv/secret?token=root")).startsWith("404");
    }
  }

  @ParameterizedTest
  @CsvSource({"false, -ttl=1h, expiring=1", "true, -flags=1, earlier versions of keys"})
  void followsASourceWhoseDataWouldBeLostOnlyIfForced(boolean history, String flag, String lost)
      throws IOException {
    try (var old = new TestAgent("kv_history { enabled = " + history + " }");
        var next = new TestAgent("")) {
      Await.until(() -> !history || old.get("/v1/kv-history/a").startsWith("404"));
      for (String value : List.of("1", "2")) {
        assertThat(old.consul("kv", "put", flag, "a", value)).startsWith("Success");
      }
      String from = "-from=127.0.0.1:" + old.port;

      assertThat(next.consul("migrate", "follow", "-switch", from))
          .startsWith("1 ")
          .contains(lost, "-force", "docs/guides/second-site.md");
      assertThat(next.get("/v1/kv/a")).startsWith("404");
      assertThat(next.consul("migrate", "follow", "-switch", "-force", from)).contains("Switched");
    }
  }

  @Test
  void warnsThatConsulGetsNoHistoryOrFencingNumbers() throws IOException {
    try (var agent = new TestAgent("kv_history { enabled = true }\nconnect { enabled = true }")) {
      Await.until(() ->
          agent.get("/v1/kv-history/lock").startsWith("404")
              && agent.get("/v1/health/state/passing").contains("serfHealth"));
      assertThat(agent.get("/v1/agent/connect/ca/leaf/web")).startsWith("200");
      String session =
          new ObjectMapper()
              .readTree(agent.client().put("/v1/session/create").sendOk().text())
              .path("ID")
              .asString();
      for (String value : List.of("1", "2")) {
        assertThat(agent.consul("kv", "put", "-acquire", "-session=" + session, "lock", value))
            .startsWith("Success");
      }
      assertThat(
              agent.consul(
                  "snapshot", "save", "-format=consul", folder.resolve("back.snap").toString()))
          .contains("Saved and verified")
          .contains("earlier versions of keys", "1 fencing numbers")
          .doesNotContain("rows of", "certificate authority");
    }
  }

  static byte[] archive(byte[] state) throws IOException {
    var archive = new ByteArrayOutputStream();
    try (var tar = new GZIPOutputStream(archive)) {
      String sums = add(tar, "meta.json", "{}".getBytes(UTF_8)) + add(tar, "state.bin", state);
      var _ = add(tar, "SHA256SUMS", sums.getBytes(UTF_8));
      Tar.writeEnd(tar);
    }
    return archive.toByteArray();
  }

  /// Returns the file's line for `SHA256SUMS`.
  private static String add(OutputStream tar, String name, byte[] content) throws IOException {
    Tar.writeHeader(tar, name, content.length, 0);
    tar.write(content);
    Tar.writePadding(tar, content.length);
    return HexFormat.of().formatHex(Sha256.of(content)) + "  " + name + "\n";
  }
}
