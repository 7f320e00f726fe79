package org.consulkv.server.engine.load;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.collection.OrderedKey;

/// The recent load of one caller, on one server or summed over several. Rates are per second.
///
/// @param kind [#TOKEN], `address`, `system`, or [#OTHER]
/// @param name the accessor or the IP address; empty for the other kinds, and for a Unix socket
/// @param description that of the token, if the viewer may read it
/// @param limit the token's limit on each server; 0 if it has none
/// @param reads including those that were refused, as are `writes`
/// @param busy the average number of requests in progress, without blocking queries that wait
/// @param waiting the blocking queries that wait now
public record CallerRates(
    String kind,
    String name,
    String description,
    int limit,
    double reads,
    double writes,
    double refused,
    double busy,
    long waiting) {
  public static final String TOKEN = "token";

  /// The kind of the sum of all callers that are too light to be counted separately.
  public static final String OTHER = "other";

  private static final Comparator<CallerRates> HEAVIEST_FIRST =
      Comparator.comparingDouble(CallerRates::busy)
          .thenComparingDouble(CallerRates::requests)
          .thenComparingLong(CallerRates::waiting)
          .reversed();

  /// Adds the rates of equal callers, and sorts them by [#busy], highest first.
  public static List<CallerRates> sum(Collection<CallerRates> parts) {
    Map<OrderedKey, CallerRates> sums = new LinkedHashMap<>();
    parts.forEach(part -> sums.merge(OrderedKey.of(part.kind, part.name), part, CallerRates::plus));
    List<CallerRates> all = new ArrayList<>(sums.values());
    all.sort(HEAVIEST_FIRST);
    return List.copyOf(all);
  }

  public double requests() {
    return reads + writes;
  }

  public CallerRates withToken(String tokenDescription, int tokenLimit) {
    return new CallerRates(
        kind, name, tokenDescription, tokenLimit, reads, writes, refused, busy, waiting);
  }

  private CallerRates plus(CallerRates other) {
    return new CallerRates(
        kind,
        name,
        description.isEmpty() ? other.description : description,
        Math.max(limit, other.limit),
        reads + other.reads,
        writes + other.writes,
        refused + other.refused,
        busy + other.busy,
        waiting + other.waiting);
  }
}
