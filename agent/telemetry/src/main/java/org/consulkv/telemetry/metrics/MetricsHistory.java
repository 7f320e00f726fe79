package org.consulkv.telemetry.metrics;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Selected metrics of the last hour, one value for each interval, oldest first.
///
/// @param times the end of each interval
/// @param series values by the name of the figure; NaN where there is none
public record MetricsHistory(List<Instant> times, Map<String, List<Float>> series) {
  public static final MetricsHistory EMPTY = new MetricsHistory(List.of(), Map.of());
}
