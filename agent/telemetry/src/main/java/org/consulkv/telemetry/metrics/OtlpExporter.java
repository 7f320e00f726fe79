package org.consulkv.telemetry.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import io.micrometer.registry.otlp.OtlpMetricsSender;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.http.HttpClients;
import org.consulkv.config.telemetry.OtlpConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends metrics to an OpenTelemetry collector, as protobuf over HTTP. The values are cumulative,
/// so the next request makes up for a failed one.
///
/// Threading: thread-safe. The registry sends on its own thread.
final class OtlpExporter extends RegistryExporter {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpExporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_RESPONSE_BYTES = 1 << 16;
  private static final int CLOSE_SECONDS = 2;

  private OtlpExporter(MeterRegistry registry, AgentMetrics source) {
    super(registry, source);
  }

  static Exporter start(OtlpConfig config, String node, AgentMetrics source) {
    var registry = OtlpMeterRegistry.builder(new Settings(config, node)).metricsSender(sender());
    return new OtlpExporter(registry.build(), source);
  }

  /// Logs the first failure of a series of them.
  private static OtlpMetricsSender sender() {

    var failing = new AtomicBoolean();
    return request -> {
      try {
        send(request);
        failing.set(false);
      } catch (IOException | IllegalArgumentException e) {
        if (!failing.getAndSet(true)) {
          LOG.atWarn()
              .addKeyValue("address", request.getAddress())
              .setCause(e)
              .log("failed to send metrics to a collector");
        }
      }
    };
  }

  /// Micrometer's own sender reads a response of any length and duration, and logs its body, which
  /// may repeat the credentials.
  private static void send(OtlpMetricsSender.Request metrics) throws IOException {
    URI uri = URI.create(metrics.getAddress());
    var request = HttpClients.request(uri).header("Content-Type", "application/x-protobuf");
    metrics.getHeaders().forEach(request::setHeader);
    var post = request.POST(BodyPublishers.ofByteArray(metrics.getMetricsData())).build();
    var client = HttpClients.client(uri, List.of()).version(HttpClient.Version.HTTP_1_1);
    var response = HttpClients.exchange(client, post, TIMEOUT, MAX_RESPONSE_BYTES, uri.getHost());
    if (response.statusCode() / 100 != 2) {
      throw new IOException("the collector responded with status " + response.statusCode());
    }
  }

  /// Sends the last values, but does not let a hanging collector delay the stop of the agent.
  @Override
  void close() {
    var _ =
        CompletableFuture.runAsync(registry::close, Thread::startVirtualThread)
            .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
            .join();
  }

  /// Sets everything that Micrometer would otherwise read from the variables `OTEL_*`, which may be
  /// meant for another program.
  private record Settings(OtlpConfig config, String node)
      implements io.micrometer.registry.otlp.OtlpConfig {
    @Override
    public @Nullable String get(String key) {
      return switch (key) {
        case "otlp.url" -> config.endpoint();
        case "otlp.step" -> config.interval().toString();
        case "otlp.aggregationTemporality" -> "cumulative";
        case "otlp.compressionMode" -> "none";
        case "otlp.histogramFlavor" -> "explicit_bucket_histogram";
        case "otlp.publishMaxGaugeForHistograms" -> "false";
        default -> null;
      };
    }

    @Override
    public Map<String, String> headers() {
      return config.headers();
    }

    @Override
    public Map<String, String> resourceAttributes() {
      return Map.of("service.name", "consul", "service.instance.id", node);
    }
  }
}
