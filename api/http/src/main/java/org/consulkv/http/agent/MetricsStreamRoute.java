package org.consulkv.http.agent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.http.listener.ResponseStream;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.server.format.json.Json;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.jspecify.annotations.Nullable;

/// `GET /v1/agent/metrics/stream`: sends the metrics of each interval as one line of JSON,
/// beginning with the current one.
///
/// @param mayBlock reads the metrics, which may visit many checks
public record MetricsStreamRoute(Metrics metrics, Executor mayBlock) {

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/metrics/stream")
        .on("GET", RouteGuard.AGENT_READ, this::stream)
        .describe(
            "streamMetrics", "Stream the metrics, one JSON object for each interval", ApiType.TEXT);
  }

  private void stream(ApiRequest request) {
    ResponseStream answer = request.exchange().stream(request.reply(200).headerLines(Headers.JSON));
    Lines lines = new Lines(metrics, mayBlock, answer);
    lines.run();
    EndlessResponse.start(request, answer, lines, () -> {});
  }

  /// Sends each interval once.
  ///
  /// Threading: started on the connection's event loop; one reading runs at a time, on the
  /// executor.
  private static final class Lines implements Runnable {
    private final Metrics metrics;
    private final ResponseStream answer;
    private final Executor mayBlock;
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private @Nullable String last;

    Lines(Metrics metrics, Executor mayBlock, ResponseStream answer) {
      this.mayBlock = mayBlock;
      this.metrics = metrics;
      this.answer = answer;
    }

    @Override
    public void run() {
      if (reading.isDone()) {
        reading = CompletableFuture.runAsync(this::sendIfNew, mayBlock);
        AsyncErrors.report(reading);
      }
    }

    private void sendIfNew() {
      MetricsDump dump = metrics.dump();
      if (dump.timestamp().equals(last)) {
        return;
      }
      last = dump.timestamp();
      byte[] line =
          Json.bytes(
              false,
              json -> {
                AgentJson.METRICS.write(json, dump);
                json.writeRaw('\n');
              });
      var _ = answer.offer(line); // a slow client misses an interval
    }
  }
}
