package org.consulkv.telemetry.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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
      recordOneOfEach(metrics);

      assertThat(receive(3))
          .containsExactly(
              "consul.catalog.service.query.web:5|c",
              "consul.kvs.apply:1.5|ms",
              "consul.node1.state.nodes.dc1:30000000000|g");
    }
  }

  @Test
  void sendsLabelsAsTagsToDogstatsd() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig("", "", address, List.of("team:a")))) {
      recordOneOfEach(metrics);

      assertThat(receive(3))
          .containsExactly(
              "consul.catalog.service.query:5|c|#team:a,service:web",
              "consul.kvs.apply:1.5|ms|#team:a",
              "consul.state.nodes:30000000000|g|#team:a,datacenter:dc1");
    }
  }

  @Test
  void sendsEachValueOnceAndOnlyIfItPassesTheFilters() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig(address, "", "", List.of()))) {
      recordOneOfEach(metrics);
      assertThat(receive(3)).hasSize(3);
      metrics.sample(SampleMetric.TXN_APPLY).record(1);
      metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(1);
      time.advance(StatsdExporter.INTERVAL);

      assertThat(receive(1)).containsExactly("consul.catalog.service.query.web:1|c");
    }
  }

  @Test
  void sendsASelectionOfManyValuesWithItsRate() throws IOException {
    try (AgentMetrics metrics = metrics(new StatsdConfig(address, "", "", List.of()))) {
      for (int i = 0; i < 100 * Reservoir.CAPACITY; i++) {
        metrics.sample(SampleMetric.KVS_APPLY).recordValue(2);
      }
      time.advance(StatsdExporter.INTERVAL);

      assertThat(receive(Reservoir.CAPACITY))
          .hasSize(Reservoir.CAPACITY)
          .containsOnly("consul.kvs.apply:2|ms|@0.01");
    }
  }

  @Test
  void letsNoLabelForgeALineOrFailAPacket() throws IOException {
    var both = new StatsdConfig(address, "", address, List.of());
    try (AgentMetrics metrics = metrics(both)) {
      metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "a:1|c\nb,c").add(1);
      metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "x".repeat(70_000)).add(1);
      time.advance(StatsdExporter.INTERVAL);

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
      recordOneOfEach(metrics);
      assertThat(firstLine(statsite)).isEqualTo("consul.catalog.service.query.web:5|c");

      statsite.setSoTimeout(10);
      Await.until(() -> {
        recordOneOfEach(metrics);
        try {
          return firstLine(statsite).endsWith("web:5|c");
        } catch (IOException _) {
          return false;
        }
      });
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
            TelemetryConfig.DEFAULT.certificates());
    return new AgentMetrics(config, "node1", time, time);
  }

  private void recordOneOfEach(Metrics metrics) {
    metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(2);
    metrics.counter(CounterMetric.CATALOG_SERVICE_QUERY, "web").add(3);
    metrics.sample(SampleMetric.KVS_APPLY).record(1_500_000);
    metrics.gauge(GaugeMetric.STATE_NODES, () -> 3e10, "dc1");
    time.advance(StatsdExporter.INTERVAL);
  }

  private List<String> receive(int atLeast) throws IOException {
    List<String> lines = new ArrayList<>();
    while (lines.size() < atLeast) {
      var packet = new DatagramPacket(new byte[65_536], 65_536);
      collector.receive(packet);
      assertThat(packet.getLength()).isLessThanOrEqualTo(StatsdExporter.PACKET_BYTES);
      new String(packet.getData(), 0, packet.getLength(), UTF_8).lines().forEach(lines::add);
    }
    return lines;
  }

  private static String firstLine(ServerSocket server) throws IOException {
    try (Socket connection = server.accept()) {
      connection.setSoTimeout(TIMEOUT_MILLIS);
      return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))
          .readLine();
    }
  }
}
