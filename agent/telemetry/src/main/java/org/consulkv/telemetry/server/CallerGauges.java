package org.consulkv.telemetry.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.consulkv.server.engine.load.CallerRates;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;

/// Reports the heaviest callers of a server as metrics.
public final class CallerGauges {
  private static final int NAMED_CALLERS = 10;

  private CallerGauges() {}

  public static void register(Metrics metrics, Supplier<List<CallerRates>> rates) {
    metrics.gauges(out -> {
      List<CallerRates> all = rates.get();
      heaviest(all, CallerRates::busy)
          .forEach((caller, value) -> out.add(GaugeMetric.CALLERS_BUSY, value, caller));
      heaviest(all, CallerRates::requests)
          .forEach((caller, value) -> out.add(GaugeMetric.CALLERS_REQUESTS, value, caller));
    });
  }

  /// The greatest values by the label of their caller, and the sum of the rest as `other`.
  static Map<String, Double> heaviest(List<CallerRates> all, ToDoubleFunction<CallerRates> value) {
    Map<String, Double> values = new HashMap<>(Map.of(CallerRates.OTHER, 0.0));
    List<CallerRates> sorted = new ArrayList<>(all);
    sorted.sort((a, b) -> Double.compare(value.applyAsDouble(b), value.applyAsDouble(a)));
    for (CallerRates it : sorted) {
      String label = it.name().isEmpty() ? it.kind() : it.kind() + ":" + it.name();
      values.merge(
          values.size() > NAMED_CALLERS ? CallerRates.OTHER : label,
          value.applyAsDouble(it),
          Double::sum);
    }
    return values;
  }
}
