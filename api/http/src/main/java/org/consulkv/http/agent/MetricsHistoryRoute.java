package org.consulkv.http.agent;

import java.time.Instant;
import java.util.List;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.MetricsHistory;
import tools.jackson.core.JsonGenerator;

/// `GET /v1/agent/metrics/history`: selected metrics of the last hour. Consul has no such endpoint.
public record MetricsHistoryRoute(Metrics metrics) {

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/metrics/history")
        .on("GET", RouteGuard.AGENT_READ, this::history)
        .describe("readMetricsHistory", "Read the main metrics of the last hour", ApiType.OBJECT);
  }

  private void history(ApiRequest request) {
    MetricsHistory history = metrics.history();
    request.json(json -> {
      json.writeStartObject();
      json.writeStringProperty("Node", request.head().nodeName());
      json.writeArrayPropertyStart("Times");
      for (Instant time : history.times()) {
        json.writeNumber(time.getEpochSecond());
      }
      json.writeEndArray();
      json.writeObjectPropertyStart("Series");
      for (var series : history.series().entrySet()) {
        write(json, series.getKey(), series.getValue());
      }
      json.writeEndObject();
      json.writeEndObject();
    });
  }

  private static void write(JsonGenerator json, String name, List<Float> values) {
    json.writeArrayPropertyStart(name);
    for (float value : values) {
      if (Float.isFinite(value)) {
        json.writeNumber(value);
      } else {
        json.writeNull();
      }
    }
    json.writeEndArray();
  }
}
