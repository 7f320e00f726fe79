package org.consulkv.gossip.coordinate;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.ports.RandomSource;

/// Maintains this member's network coordinate. Each measured round-trip time moves it a little,
/// like a spring between the two members whose rest length is the measured time.
///
/// Threading: confined to the gossip loop.
///
/// @see "Vivaldi, section 3: the adaptive algorithm, with height vectors"
/// @see "Ledlie, Gardner, Seltzer: Network Coordinates in the Wild, NSDI 2007 (latency filter,
///   gravity)"
/// @see "Lee et al.: On Suitability of Euclidean Embedding for Host-Based Network Coordinate
///   Systems, 2010 (adjustment)"
public final class Vivaldi {
  /// How much one measurement changes the error estimate (c_e in the paper).
  private static final double ERROR_WEIGHT = 0.25;

  /// How much one measurement moves the coordinate (c_c in the paper).
  private static final double MOVE_WEIGHT = 0.25;

  private static final double GRAVITY_RHO = 150;
  private static final double ZERO = 1.0e-6;
  private static final int ADJUSTMENT_WINDOW = 20;
  private static final int LATENCY_WINDOW = 3;
  private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(10);

  private final RandomSource randomSource;
  private final Map<String, Deque<Double>> latencies = new HashMap<>();
  private final double[] adjustments = new double[ADJUSTMENT_WINDOW];
  private int nextAdjustment;
  private Coordinate own = Coordinate.ORIGIN;
  private int resets;

  public Vivaldi(RandomSource randomSource) {
    this.randomSource = randomSource;
  }

  public Coordinate own() {
    return own;
  }

  /// How often the coordinate became invalid and was reset to the origin.
  public int resets() {
    return resets;
  }

  /// Moves the coordinate after a measurement.
  ///
  /// @return false if the values are implausible and were ignored
  public boolean update(String member, Coordinate other, Duration roundTrip) {
    if (!other.isValid() || roundTrip.isNegative() || roundTrip.compareTo(MAX_ROUND_TRIP) > 0) {
      return false;
    }
    double seconds = Math.max(filtered(member, roundTrip.toNanos() / 1e9), ZERO);
    own = pull(own, other, seconds);
    own = adjusted(other, seconds);
    own = towardsOrigin(own);
    if (!own.isValid()) {
      resets++;
      own = Coordinate.ORIGIN;
    }
    return true;
  }

  public void forget(String member) {
    latencies.remove(member);
  }

  /// The median of the latest round-trip times to the member; it ignores single outliers.
  private double filtered(String member, double seconds) {
    Deque<Double> window = latencies.computeIfAbsent(member, _ -> new ArrayDeque<>());
    window.addLast(seconds);
    if (window.size() > LATENCY_WINDOW) {
      window.removeFirst();
    }
    List<Double> sorted = new ArrayList<>(window);
    sorted.sort(null);
    return sorted.get(sorted.size() / 2);
  }

  private Coordinate pull(Coordinate from, Coordinate other, double seconds) {
    double distance = from.rawDistanceTo(other);
    double wrongness = Math.abs(distance - seconds) / seconds;
    double totalError = Math.max(from.error() + other.error(), ZERO);
    double weight = from.error() / totalError;
    double error =
        Math.min(
            ERROR_WEIGHT * weight * wrongness + from.error() * (1 - ERROR_WEIGHT * weight),
            Coordinate.ERROR_MAX);
    double force = MOVE_WEIGHT * weight * (seconds - distance);
    return moved(from, force, other, error);
  }

  /// Moves the coordinate away from `other` by `force`, or towards it if `force` is negative.
  private Coordinate moved(Coordinate from, double force, Coordinate other, double error) {
    double[] direction = new double[Coordinate.DIMENSIONS];
    double length = 0;
    for (int i = 0; i < direction.length; i++) {
      direction[i] = from.vector().get(i) - other.vector().get(i);
      length += direction[i] * direction[i];
    }
    length = Math.sqrt(length);
    double height = from.height();
    if (length > ZERO) {
      height =
          Math.max(
              (from.height() + other.height()) * force / length + from.height(),
              Coordinate.HEIGHT_MIN);
    } else {
      length = randomDirection(direction);
    }
    List<Double> vector = new ArrayList<>();
    for (int i = 0; i < direction.length; i++) {
      vector.add(from.vector().get(i) + direction[i] * force / length);
    }
    return new Coordinate(vector, error, from.adjustment(), height);
  }

  private double randomDirection(double[] direction) {
    double length = 0;
    for (int i = 0; i < direction.length; i++) {
      direction[i] = (randomSource.below(2_000_001) - 1_000_000) / 2_000_000.0;
      length += direction[i] * direction[i];
    }
    return Math.max(Math.sqrt(length), ZERO);
  }

  private Coordinate adjusted(Coordinate other, double seconds) {
    adjustments[nextAdjustment] = seconds - own.rawDistanceTo(other);
    nextAdjustment = (nextAdjustment + 1) % adjustments.length;
    double adjustment = Arrays.stream(adjustments).sum() / (2.0 * adjustments.length);
    return new Coordinate(own.vector(), own.error(), adjustment, own.height());
  }

  /// A weak pull to the origin; without it all coordinates could drift away together.
  private Coordinate towardsOrigin(Coordinate from) {
    double distance = Coordinate.ORIGIN.rawDistanceTo(from);
    double force = -Math.pow(distance / GRAVITY_RHO, 2);
    return moved(from, force, Coordinate.ORIGIN, from.error());
  }
}
