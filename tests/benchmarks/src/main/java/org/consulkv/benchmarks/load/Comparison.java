package org.consulkv.benchmarks.load;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.consulkv.benchmarks.load.Workload.Measurement;

/// Compares the results of two builds in one row. It compares within each round, because the speed
/// of the machine changes between rounds.
///
/// @param loss the median of the rounds; 0.1 if the same work takes a tenth longer than before
/// @param noise the difference between the highest and the lowest loss, but at least 0.03
record Comparison(String row, double loss, double noise) {
  /// A few rounds may agree by coincidence.
  private static final double MIN_NOISE = 0.03;

  /// Both lists have one result for each round, in the order of the rounds.
  static Comparison of(String row, List<Measurement> earlier, List<Measurement> current) {
    double[] losses =
        IntStream.range(0, earlier.size())
            .mapToDouble(round -> loss(earlier.get(round), current.get(round)))
            .sorted()
            .toArray();
    int last = losses.length - 1;
    double median = (losses[last / 2] + losses[losses.length / 2]) / 2;
    return new Comparison(row, median, Math.max(MIN_NOISE, losses[last] - losses[0]));
  }

  private static double loss(Measurement earlier, Measurement current) {
    double before = earlier.sortedBy();
    double now = current.sortedBy();
    return before == now ? 0 : (current.isRate() ? before / now : now / before) - 1;
  }

  /// Also true if a build did no work at all in a round, so that the loss is infinite.
  boolean isWorse() {
    return loss > noise || !Double.isFinite(noise);
  }

  String tableRow() {
    return String.format(
        Locale.ROOT,
        "| %s | %+.1f %% | %.1f %% | %s |",
        row,
        loss * 100,
        noise * 100,
        isWorse() ? "**worse**" : "");
  }
}
