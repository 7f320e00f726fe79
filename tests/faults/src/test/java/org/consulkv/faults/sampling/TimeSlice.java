package org.consulkv.faults.sampling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The share of the time budget that one case may spend on repetitions, or on a list of faults or
/// inputs. It only decides whether a further one starts, and never fails a test. Without a budget,
/// every method leaves the work unchanged.
///
/// Each method counts from its own call, so a slow start of the cluster does not use up the slice.
public final class TimeSlice {
  /// One second for each minute of the budget, so that a run reaches most classes.
  private static final int SLICES_PER_BUDGET = 60;

  private final Optional<Duration> length;
  private final long seed;
  private final LongSupplier clockNanos;

  TimeSlice(Optional<Duration> budget, long seed, LongSupplier clockNanos) {
    this.length = budget.map(all -> all.dividedBy(SLICES_PER_BUDGET));
    this.seed = seed;
    this.clockNanos = clockNanos;
  }

  public static TimeSlice ofThisRun() {
    return new TimeSlice(budget(), Long.getLong("faults.seed", 1), System::nanoTime);
  }

  /// Returns the time budget of the whole run.
  static Optional<Duration> budget() {
    return Optional.ofNullable(Long.getLong("faults.minutes")).map(Duration::ofMinutes);
  }

  /// Returns this duration, or the slice if that is shorter.
  public Duration cap(Duration full) {
    return length.filter(slice -> slice.compareTo(full) < 0).orElse(full);
  }

  /// Returns a condition that holds until one of so many equal parts of the slice has passed.
  public BooleanSupplier startPart(int parts) {
    long startNanos = clockNanos.getAsLong();
    return () ->
        length.isEmpty() || clockNanos.getAsLong() - startNanos < length.get().toNanos() / parts;
  }

  /// Returns the numbers from 0 to `atMost - 1`. After `atLeast` of them, they end with the slice.
  public Iterable<Integer> repetitions(int atLeast, int atMost) {
    return () -> indexes(atLeast, atMost).iterator();
  }

  /// Returns the items in an order that the seed chooses, until the slice ends, but at least one.
  /// Process each item before you take the next.
  public <T> Stream<T> sample(List<T> items) {
    List<T> order = new ArrayList<>(items);
    if (length.isPresent()) {
      Collections.shuffle(order, Sampler.random(seed));
    }
    return indexes(1, order.size()).map(order::get);
  }

  /// Returns the [#sample] for a loop.
  public <T> Iterable<T> each(List<T> items) {
    return () -> sample(items).iterator();
  }

  private Stream<Integer> indexes(int atLeast, int atMost) {
    BooleanSupplier hasTime = startPart(1);
    return IntStream.range(0, atMost)
        .boxed()
        .takeWhile(index -> index < atLeast || hasTime.getAsBoolean());
  }
}
