package org.consulkv.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Without its native libraries the agent only gets slower, which no other test would notice.
@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
@ProcessTier
class NativeLibrariesTest {
  @Test
  void loadsConscryptFromTheDistributionForTheFirstLeaf(@TempDir Path folder) throws Exception {
    try (DevAgent agent = DevAgent.start(folder);
        HttpClient client = HttpClient.newHttpClient()) {
      Path mapped = Path.of("/proc", Long.toString(agent.pid()), "maps");
      assertThat(Files.readString(mapped)).doesNotContain("libconscrypt");

      URI leaf = URI.create("http://127.0.0.1:" + agent.http() + "/v1/agent/connect/ca/leaf/web");
      assertThat(client.send(HttpRequest.newBuilder(leaf).build(), BodyHandlers.ofString()).body())
          .contains("BEGIN CERTIFICATE");

      assertThat(Files.readString(mapped)).contains("/lib/native/libconscrypt");
    }
  }
}
