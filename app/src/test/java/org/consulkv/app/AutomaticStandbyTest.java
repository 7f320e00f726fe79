package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.interop.takeover.Mode;
import org.consulkv.interop.takeover.ModeController;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server with `consul_clients.standby = false` finds a server of Consul in its pool.
@Timeout(120)
@ProcessTier
class AutomaticStandbyTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void aServerThatHasServedOnlyRaisesAnAlarmAlsoAfterARestart() throws Exception {
    try (var consul = consulServer()) {
      try (var server = start()) {
        modeController(server).called("127.0.0.1:1");
        assertThat(modeBeside(consul, server)).isEqualTo(Mode.SERVING);
      }
      try (var server = start()) {
        assertThat(modeBeside(consul, server)).isEqualTo(Mode.SERVING);
        assertThat(modeController(server).isVisible()).isTrue();
      }
    }
  }

  @Test
  void aServerThatHasNotServedStandsByUntilAnOperatorSetsTheMode() throws Exception {
    try (var consul = consulServer();
        var server = start()) {
      Await.until(() -> server.put("/v1/kv/ready", "").equals("200 true"));
      // Everybody can make this call.
      assertThat(new ConsulCaller(server).call("AutoEncrypt.Sign", "{}").has("Error")).isTrue();
      assertThat(modeBeside(consul, server)).isEqualTo(Mode.STANDBY);
    }
    try (var server = start()) {
      assertThat(modeController(server).mode()).isEqualTo(Mode.STANDBY);
      assertThat(modeController(server).isVisible()).isFalse();
      server.takeover().orElseThrow().choose(Mode.SERVING).join();
    }
    try (var server = start()) {
      assertThat(modeController(server).isVisible()).isTrue();
    }
  }

  /// Returns the mode after the server has either raised the alarm or gone to standby.
  private static Mode modeBeside(ConsulAgent consul, TestAgent server) {
    server.agent.join(consul.gossip, false);
    ModeController modeController = modeController(server);
    Await.until(
        () -> modeController.conflicts().contains("old") || modeController.mode() != Mode.SERVING);
    return modeController.mode();
  }

  private ConsulAgent consulServer() throws IOException {
    return new ConsulAgent(folder, "old", "127.0.0.1", "", "server = true");
  }

  private TestAgent start() throws IOException {
    return new TestAgent(
        false,
        """
        server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%s/new"
        consul_clients { enabled = true standby = false }
        """
            .formatted(folder));
  }

  private static ModeController modeController(TestAgent server) {
    return server.takeover().orElseThrow().modeController();
  }
}
