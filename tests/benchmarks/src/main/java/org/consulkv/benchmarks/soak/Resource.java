package org.consulkv.benchmarks.soak;

import java.util.List;
import java.util.stream.DoubleStream;

/// A resource that must not grow, and the rule that decides whether it does: the last quarter of a
/// run may exceed the third one by 5 %, or by a constant for the noise of small values.
enum Resource {
  HEAP("heap, MiB", 1),
  NATIVE("native, MiB", 2),
  THREADS("threads", 3),
  DESCRIPTORS("descriptors", 10),
  DISK("disk, MiB", 2);

  private static final double TOLERANCE = 0.05;

  private final String title;
  private final double noise;

  Resource(String title, double noise) {
    this.title = title;
    this.noise = noise;
  }

  String title() {
    return title;
  }

  /// The level in one quarter of the samples: their mean, or for the disk, which is a sawtooth
  /// between truncations of the log, their minimum.
  ///
  /// @param quarter from 1 to 4
  double level(List<Double> samples, int quarter) {
    DoubleStream values = quarters(samples, quarter, quarter);
    return (this == DISK ? values.min() : values.average()).orElseThrow();
  }

  /// @param samples at least four, at equal intervals
  boolean isFlat(List<Double> samples) {
    return isWithin(level(samples, 3), level(samples, 4))
        && (this != DISK || hasBoundedPeaks(samples));
  }

  /// A peak depends on the size of its storm, so the highest of all earlier ones is the bound.
  private boolean hasBoundedPeaks(List<Double> samples) {
    return isWithin(
        quarters(samples, 1, 3).max().orElseThrow(), quarters(samples, 4, 4).max().orElseThrow());
  }

  private boolean isWithin(double before, double after) {
    return after - before <= Math.max(noise, TOLERANCE * before);
  }

  private static DoubleStream quarters(List<Double> samples, int first, int last) {
    return samples.subList(samples.size() * (first - 1) / 4, samples.size() * last / 4).stream()
        .mapToDouble(Double::doubleValue);
  }
}
