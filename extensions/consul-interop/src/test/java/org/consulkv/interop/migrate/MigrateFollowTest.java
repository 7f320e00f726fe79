package org.consulkv.interop.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.consulkv.cli.CliRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MigrateFollowTest {
  /// The listener never accepts, like an agent whose process is stopped.
  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void endsARequestThatIsNotAnswered(String scheme) throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      var shell = new CliRunner();
      assertThat(
              shell.run(
                  "migrate",
                  "follow",
                  "-timeout=300ms",
                  "-from=" + scheme + "://127.0.0.1:" + listener.getLocalPort()))
          .isEqualTo(1);
      assertThat(shell.err()).contains("/v1/status/leader", "timed out after 300ms");
    }
  }
}
