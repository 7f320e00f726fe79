package org.consulkv.faults.sampling;

import static java.util.Comparator.comparing;
import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Runs cases in a seeded order until the time budget is used, and reports each as it ends.
final class Sampler {
  private final Function<TestCase, Optional<String>> runner;
  private final LongSupplier clockNanos;
  private final Consumer<String> out;

  /// @param runner runs a case, and describes its failure
  /// @param out receives the lines of the report
  Sampler(
      Function<TestCase, Optional<String>> runner, LongSupplier clockNanos, Consumer<String> out) {
    this.runner = runner;
    this.clockNanos = clockNanos;
    this.out = out;
  }

  /// Returns all cases in rounds, each of which has one case of every class that has any left. So a
  /// short run reaches as many classes as it can. Classes with many cases tend to come first.
  static List<TestCase> order(List<TestCase> cases, long seed) {
    List<TestCase> order = new ArrayList<>(cases);
    order.sort(comparing(TestCase::name));
    Collections.shuffle(order, random(seed));
    Map<String, Integer> counts = new HashMap<>();
    Map<TestCase, Integer> rounds = new HashMap<>();
    order.forEach(one -> rounds.put(one, counts.merge(one.className(), 1, Integer::sum)));
    order.sort(comparing(one -> requireNonNull(rounds.get(one))));
    return order;
  }

  /// Mixes the seed, because the first numbers of a [Random] are alike for consecutive seeds.
  static Random random(long seed) {
    return new Random(new SplittableRandom(seed).nextLong());
  }

  /// Runs the cases in this order, also after a failure. Starts none after the budget.
  ///
  /// @param command repeats this run
  /// @return whether all that ran have passed
  boolean run(List<TestCase> cases, Optional<Duration> budget, String command) {
    long startNanos = clockNanos.getAsLong();
    List<TestCase> started = new ArrayList<>();
    List<TestCase> failed = new ArrayList<>();
    for (TestCase one : cases) {
      if (budget.isPresent() && since(startNanos).compareTo(budget.get()) >= 0) {
        break;
      }
      started.add(one);
      if (!passes(one)) {
        failed.add(one);
      }
    }
    out.accept(
        "%d cases run, %d failed, %d not sampled; %d of %d classes; %d min"
            .formatted(
                started.size(),
                failed.size(),
                cases.size() - started.size(),
                classes(started),
                classes(cases),
                since(startNanos).toMinutes()));
    failed.forEach(one -> out.accept("replay: " + command + " --only '" + one.name() + "'"));
    return failed.isEmpty();
  }

  private boolean passes(TestCase one) {
    long startNanos = clockNanos.getAsLong();
    Optional<String> failure = runner.apply(one);
    out.accept(
        "%s %4d s  %s %.150s"
            .formatted(
                failure.isEmpty() ? "passed" : "FAILED",
                since(startNanos).toSeconds(),
                one.name(),
                one.arguments())
            .strip());
    failure.ifPresent(text -> out.accept(text.indent(4).stripTrailing()));
    return failure.isEmpty();
  }

  private Duration since(long startNanos) {
    return Duration.ofNanos(clockNanos.getAsLong() - startNanos);
  }

  private static long classes(List<TestCase> cases) {
    return cases.stream().map(TestCase::className).distinct().count();
  }
}
