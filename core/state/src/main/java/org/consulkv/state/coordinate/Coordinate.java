package org.consulkv.state.coordinate;

import java.util.List;

/// A network coordinate: a position in a space in which distances are estimated round-trip times,
/// in seconds.
///
/// @param vector the position in Euclidean space; all coordinates of a pool have the same number of
///   dimensions
/// @param error uncertainty of the position, from 0 (certain) to 1.5 (unknown)
/// @param adjustment correction for what the space cannot express
/// @param height latency of the node's access link
/// @see "Dabek et al., Vivaldi: A Decentralized Network Coordinate System"
public record Coordinate(List<Double> vector, double error, double adjustment, double height) {
  public static final int DIMENSIONS = 8;

  /// The coordinate of a node that has not measured anything yet.
  public static final Coordinate ORIGIN =
      new Coordinate(List.of(0.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0), 1.5, 0, 1.0e-5);

  public Coordinate {
    vector = List.copyOf(vector);
  }

  /// Whether it has the expected number of dimensions and only finite numbers.
  public boolean isValid() {
    return vector.size() == DIMENSIONS
        && vector.stream().allMatch(Double::isFinite)
        && Double.isFinite(error)
        && Double.isFinite(adjustment)
        && Double.isFinite(height);
  }

  /// The estimated round-trip time in seconds; infinite if the number of dimensions differs.
  public double secondsTo(Coordinate other) {
    if (vector.size() != other.vector.size()) {
      return Double.POSITIVE_INFINITY;
    }
    double squares = 0;
    for (int i = 0; i < vector.size(); i++) {
      double difference = vector.get(i) - other.vector.get(i);
      squares += difference * difference;
    }
    double raw = Math.sqrt(squares) + height + other.height;
    double adjusted = raw + adjustment + other.adjustment;
    return adjusted > 0 ? adjusted : raw;
  }
}
