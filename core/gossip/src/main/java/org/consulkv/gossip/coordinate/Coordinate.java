package org.consulkv.gossip.coordinate;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgWriter;

/// A network coordinate: a position in a space in which distances are round-trip times in seconds.
///
/// @param vector has [#DIMENSIONS] elements
/// @param error how uncertain the position is, from 0 to 1.5
/// @param adjustment added to distances from this position, to compensate for their average error
/// @param height the part of the round-trip time between the node and its network, for example of a
///   slow access link
/// @see "Dabek, Cox, Kaashoek, Morris: Vivaldi, SIGCOMM 2004"
public record Coordinate(List<Double> vector, double error, double adjustment, double height) {
  public static final int DIMENSIONS = 8;

  static final double HEIGHT_MIN = 10.0e-6;
  static final double ERROR_MAX = 1.5;

  /// The initial coordinate of every node.
  public static final Coordinate ORIGIN = new Coordinate(zeros(), ERROR_MAX, 0, HEIGHT_MIN);

  public Coordinate {
    vector = List.copyOf(vector);
  }

  private static List<Double> zeros() {
    return Collections.nCopies(DIMENSIONS, 0.0);
  }

  /// Estimates the latency of a round trip from this coordinate to the other.
  public Duration distanceTo(Coordinate other) {
    double distance = rawDistanceTo(other);
    double adjusted = distance + adjustment + other.adjustment;
    return Duration.ofNanos((long) ((adjusted > 0 ? adjusted : distance) * 1e9));
  }

  double rawDistanceTo(Coordinate other) {
    double sum = 0;
    for (int i = 0; i < vector.size(); i++) {
      double difference = vector.get(i) - other.vector.get(i);
      sum += difference * difference;
    }
    return Math.sqrt(sum) + height + other.height;
  }

  boolean isValid() {
    return vector.size() == DIMENSIONS
        && vector.stream().allMatch(Double::isFinite)
        && Double.isFinite(error)
        && Double.isFinite(adjustment)
        && Double.isFinite(height);
  }

  public void writeTo(MsgWriter out) {
    out.map(4).text("Adjustment").real(adjustment).text("Error").real(error);
    out.text("Height").real(height).text("Vec").array(vector.size());
    vector.forEach(out::real);
  }

  /// @throws MalformedException if a value has the wrong type
  public static Coordinate of(MsgMap map) throws MalformedException {
    return new Coordinate(
        Arrays.stream(map.reals("Vec")).boxed().toList(),
        map.real("Error"),
        map.real("Adjustment"),
        map.real("Height"));
  }
}
