package org.consulkv.telemetry.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.rpc.LineSender;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@IntegrationTier
class StatsdExporterTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int TIMEOUT_MILLIS = 60_000;

  private final VirtualTime time = new VirtualTime();
  private final DatagramSocket collector = new DatagramSocket(0, LOOPBACK);
  private final String address = "127.0.0.1:" + collector.getLocalPort();

  StatsdExporterTest() throws IOException {
    collector.setSoTimeout(TIMEOUT_MILLIS);
  }

  @AfterEach
  void close() {
    collector.close();
  }

  @Test
  void appendsLabelsToTheNamesForStatsd() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig(address, "", "", List.of()))) {
      assertThat(sendOneOfEach(metrics))
          .containsExactly(
              "consul.node1.state.nodes.dc1:30000000000|g",
              "consul.kvs.apply:1.5|ms",
              "consul.catalog.service.query.web:5|c");
    }
  }

  @Test
  void sendsLabelsAsTagsToDogstatsd() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig("", "", address, List.of("team:a")))) {
      assertThat(sendOneOfEach(metrics))
          .containsExactly(
              "consul.state.nodes:30000000000|g|#team:a,datacenter:dc1",
              "consul.kvs.apply:1.5|ms|#team:a",
              "consul.catalog.service.query:5|c|#team:a,service:web");
    }
  }

  @Test
  void sendsEachValueOnceAndOnlyIfItPassesTheFilters() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig(address, "", "", List.of()))) {
      assertThat(sendOneOfEach(metrics)).hasSize(3);
      metrics.sample(SampleMetric.TXN_APPLY).record(1);
      metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(1);
      time.advance(AgentMetrics.EXPORT_INTERVAL);

      assertThat(receive(1)).containsExactly("consul.catalog.service.query.web:1|c");
    }
  }

  @Test
  void sendsASelectionOfManyValuesWithItsRate() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig(address, "", "", List.of()))) {
      awaitConnections(metrics, 1);
      Metrics.Sample sample = metrics.sample(SampleMetric.KVS_APPLY);
      List<String> lines = burst(sample);
      assertThat(Collections.frequency(lines, "consul.kvs.apply:2|ms"))
          .isEqualTo(StatsdExporter.UNSAMPLED_PER_SECOND);
      assertThat(Collections.frequency(lines, "consul.kvs.apply:2|ms|@0.01")).isBetween(125, 375);
    }
  }

  /// Records more values than one second allows, and returns the lines that arrive.
  private List<String> burst(Metrics.Sample sample) throws IOException {
    time.advance(Duration.ofSeconds(1));
    for (int i = 0; i < StatsdExporter.UNSAMPLED_PER_SECOND + 25_000; i++) {
      sample.recordValue(2);
    }
    time.advance(Duration.ofSeconds(1));
    sample.recordValue(3);
    List<String> lines = new ArrayList<>();
    while (!lines.contains("consul.kvs.apply:3|ms")) {
      lines.addAll(receive(1));
    }
    return lines;
  }

  @Test
  void letsNoLabelForgeALineOrFailAPacket() throws IOException {
    var both = new StatsdConfig(address, "", address, List.of());
    try (AgentMetrics metrics = metrics(both)) {
      awaitConnections(metrics, 2);
      metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "a:1|c\nb,c").add(1);
      metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "x".repeat(70_000)).add(1);
      time.advance(AgentMetrics.EXPORT_INTERVAL);

      assertThat(receive(2))
          .containsExactlyInAnyOrder(
              "consul.catalog.service.query.a_1_c_b,c:1|c",
              "consul.catalog.service.query:1|c|#service:a:1_c_b_c");
    }
  }

  @Test
  void connectsToStatsiteAgainAfterItClosedTheConnection() throws IOException {
    try (var statsite = new ServerSocket(0, 5, LOOPBACK);
        AgentMetrics metrics =
            metrics(new StatsdConfig("", "127.0.0.1:" + statsite.getLocalPort(), "", List.of()))) {
      statsite.setSoTimeout(TIMEOUT_MILLIS);
      metrics.gauge(GaugeMetric.STATE_NODES, () -> 3, "dc1");
      time.advance(AgentMetrics.EXPORT_INTERVAL);
      assertThat(firstLine(statsite)).isEqualTo("consul.node1.state.nodes.dc1:3|g");

      try (Socket second = statsite.accept()) {
        Await.until(() -> {
          metrics.sample(SampleMetric.KVS_APPLY).recordValue(2);
          try {
            return second.getInputStream().available() > 0;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
        assertThat(firstLine(second)).isEqualTo("consul.kvs.apply:2|ms");
      }
    }
  }

  @Test
  void refusesAnAddressWithoutAPort() {
    assertThatThrownBy(() -> new StatsdConfig("localhost", "", "", List.of()))
        .hasMessageContaining("telemetry.statsd_address");
  }

  private AgentMetrics metrics(StatsdConfig collectors) {
    List<String> filters = List.of("-consul.txn");
    var config =
        new TelemetryConfig(
            "consul",
            false,
            Duration.ZERO,
            filters,
            true,
            false,
            collectors,
            TelemetryConfig.DEFAULT.otlp(),
            TelemetryConfig.DEFAULT.certificates());
    return new AgentMetrics(config, "node1", time, time);
  }

  /// Sends a gauge, and returns its lines.
  @CanIgnoreReturnValue
  private List<String> awaitConnections(Metrics metrics, int exporters) throws IOException {
    metrics.gauge(GaugeMetric.STATE_NODES, () -> 3e10, "dc1");
    time.advance(AgentMetrics.EXPORT_INTERVAL);
    return receive(exporters);
  }

  /// Returns the lines that arrive.
  private List<String> sendOneOfEach(Metrics metrics) throws IOException {
    List<String> lines = awaitConnections(metrics, 1);
    metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(2);
    metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(3);
    metrics.sample(SampleMetric.KVS_APPLY).record(1_500_000);
    time.advance(AgentMetrics.EXPORT_INTERVAL);
    lines.addAll(receive(2));
    return lines;
  }

  private List<String> receive(int atLeast) throws IOException {
    List<String> lines = new ArrayList<>();
    while (lines.size() < atLeast) {
      var packet = new DatagramPacket(new byte[65_536], 65_536);
      collector.receive(packet);
      assertThat(packet.getLength()).isLessThanOrEqualTo(LineSender.PACKET_BYTES);
      new String(packet.getData(), 0, packet.getLength(), UTF_8).lines().forEach(lines::add);
    }
    return lines;
  }

  private static String firstLine(ServerSocket server) throws IOException {
    try (Socket connection = server.accept()) {
      return firstLine(connection);
    }
  }

  private static String firstLine(Socket connection) throws IOException {
    connection.setSoTimeout(TIMEOUT_MILLIS);
    return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8)).readLine();
  }
}
