package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.RealConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Replaces and deletes the token of a running application. The agents have no token of their own.
@Timeout(120)
@ProcessTier
class TokenRotationTest {
  private static final String ACL =
      "acl { enabled = true, default_policy = \"deny\", tokens { %s = \"root\" } }";
  private static final String POLICY =
      """
      {"Name": "web", "Rules": "service \\"web\\" { policy = \\"write\\" } \
      key \\"lock\\" { policy = \\"write\\" } session_prefix \\"\\" { policy = \\"write\\" }"}
      """;

  private final Path file;
  private String accessor = "";

  TokenRotationTest(@TempDir Path directory) {
    file = directory.resolve("token");
  }

  @Test
  void aRegistrationAndALockFollowTheToken() throws Exception {
    try (var agent = EmbeddedAgent.builder().config(ACL.formatted("initial_management")).start()) {
      rotateTwice(agent.address());
    }
  }

  @Test
  void theyAlsoDoOnConsul() throws Exception {
    int port = FreePort.next();
    Process peer =
        new ProcessBuilder(
                RealConsul.executable(),
                "agent",
                "-dev",
                "-hcl=disable_update_check = true",
                "-hcl=ports { dns = -1, grpc = -1, serf_wan = -1 }",
                "-hcl=" + ACL.formatted("master"),
                "-http-port=" + port,
                "-serf-lan-port=" + FreePort.next(),
                "-server-port=" + FreePort.next())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      rotateTwice(URI.create("http://127.0.0.1:" + port));
    } finally {
      peer.destroyForcibly().onExit().join();
    }
  }

  private void rotateTwice(URI address) throws IOException, InterruptedException {
    try (ConsulClient root = ConsulClient.builder(address).token("root").build()) {
      Await.until(() -> isReady(root));
      root.request("PUT", "/v1/acl/policy", POLICY);
      rotate(root);
      AtomicBoolean healthy = new AtomicBoolean(true);
      try (ConsulClient client = ConsulClient.builder(address).tokenFile(file).build()) {
        var options =
            Registration.Options.DEFAULT
                .withTtl(Duration.ofHours(1))
                .withDrain(Duration.ZERO)
                .withHealth(healthy::get);
        Registration web = client.services().register(ServiceInstance.of("web", "a", 80), options);
        FencedLock lock = client.locks().acquire("lock");
        await("passing", () -> !root.services().healthy("web").isEmpty());

        rotate(root);
        healthy.set(false);
        web.update();
        await("critical", () -> root.services().healthy("web").isEmpty());
        healthy.set(true);
        web.update();
        await("passing again", () -> !root.services().healthy("web").isEmpty());
        assertThat(lock.isHeld()).isTrue();

        rotate(root); // no heartbeat follows
      }
      await("removed", () -> !root.request("GET", "/v1/catalog/services", "").contains("web"));
      assertThat(root.locks().holder("lock")).isEmpty();
    }
  }

  private void rotate(ConsulClient root) throws IOException {
    String token = root.request("PUT", "/v1/acl/token", "{\"Policies\": [{\"Name\": \"web\"}]}");
    Files.writeString(file, field(token, "SecretID"));
    if (!accessor.isEmpty()) {
      root.request("DELETE", "/v1/acl/token/" + accessor, "");
    }
    accessor = field(token, "AccessorID");
  }

  private static String field(String json, String name) {
    return json.replaceFirst("(?s).*\"" + name + "\": ?\"([^\"]+).*", "$1");
  }

  private static void await(String state, BooleanSupplier condition) {
    Await.until(Duration.ofSeconds(20), condition, () -> "the instance is not " + state);
  }

  private static boolean isReady(ConsulClient root) {
    try {
      root.request("GET", "/v1/acl/policies", "");
      return root.request("GET", "/v1/health/state/passing", "").contains("serfHealth");
    } catch (ConsulException e) {
      return false;
    }
  }
}
