package org.consulkv.telemetry.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.consulkv.config.telemetry.LogConfig;
import org.consulkv.telemetry.log.AgentLog;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// A collector that fails costs one warning, and nothing else.
@Isolated
@IntegrationTier
class FailingCollectorTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final VirtualTime time = new VirtualTime();

  @Test
  void abandonsAnEndlessResponse() throws IOException {
    String log =
        exportTo(exchange -> {
          exchange.sendResponseHeaders(200, 0);
          while (true) { // until the agent closes the connection
            exchange.getResponseBody().write(new byte[8192]);
          }
        });

    assertThat(log).contains("exceeds").doesNotContain("timed out");
  }

  @Test
  void abandonsAResponseThatNeverEnds() throws IOException {
    String log =
        exportTo(exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().flush();
        });

    assertThat(log).contains("timed out");
  }

  @Test
  void logsTheStatusOfARefusalButNotItsBody() throws IOException {
    String log =
        exportTo(exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(401, 0);
            exchange.getResponseBody().write("Authorization: secret".getBytes(UTF_8));
          }
        });

    assertThat(log).contains("status 401").doesNotContain("secret");
  }

  @Test
  void warnsOfAnAbsentStatsite() throws IOException {
    String address = "127.0.0.1:" + FreePort.next();
    try (var _ = AgentLog.start(LogConfig.DEFAULT, new PrintStream(out, true, UTF_8), time);
        var _ = metrics("statsite_address = \"" + address + "\"")) {
      Await.until(() -> out.toString(UTF_8).contains(address));
    }

    assertThat(out.toString(UTF_8))
        .containsOnlyOnce("cannot connect to a metrics collector")
        .contains(address);
  }

  /// Returns the log after the first warning.
  private String exportTo(HttpHandler handler) throws IOException {
    var collector =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", handler);
    collector.start();
    String settings =
        "otlp_endpoint = \"http://127.0.0.1:%d/v1/metrics\" otlp_interval = \"1s\""
            .formatted(collector.getAddress().getPort());
    try (var _ = AgentLog.start(LogConfig.DEFAULT, new PrintStream(out, true, UTF_8), time);
        AgentMetrics metrics = metrics(settings)) {
      metrics.counter(CounterMetric.RPC_QUERY).add(1);
      time.advance(AgentMetrics.EXPORT_INTERVAL);
      Await.until(() -> out.toString(UTF_8).contains("failed to send metrics to a collector"));
    } finally {
      collector.stop(0);
    }
    return out.toString(UTF_8);
  }

  private AgentMetrics metrics(String settings) {
    return new AgentMetrics(TestTelemetry.config(settings), "n1", time, time);
  }
}
