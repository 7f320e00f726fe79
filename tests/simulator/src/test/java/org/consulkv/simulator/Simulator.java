package org.consulkv.simulator;

import java.io.PrintStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.consulkv.simulator.machine.Situations;

/// The command `tests/run simulator`: runs consecutive seeds, and stops at the first that fails.
public final class Simulator {
  private static final String USAGE =
      """
      usage: tests/run simulator [OPTION...]
        --seed N           the first seed; by default a new one. Alone, it runs one seed and saves its trace
        --seeds N          runs so many seeds
        --minutes N        starts seeds for so many minutes
        --workload NAME    runs only this workload, such as Registers
        --all-situations   fails unless the seeds reach every rare situation
      """;

  private static final long MAX_NEW_SEED = 1_000_000_000_000L;

  private Simulator() {}

  static long newSeed() {
    return new SecureRandom().nextLong(1, MAX_NEW_SEED);
  }

  /// @param maxSeeds and `maxTime` both end the run
  /// @param workload empty if the seed chooses them
  record Options(
      long firstSeed, long maxSeeds, Duration maxTime, String workload, boolean allSituations) {

    /// @throws IllegalArgumentException with the reason
    static Options parse(List<String> arguments) {
      Map<String, Long> numbers = new HashMap<>();
      String workload = "";
      boolean allSituations = false;
      for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
        String option = rest.next();
        switch (option) {
          case "--seed", "--seeds", "--minutes" ->
              numbers.put(option, number(option, rest.hasNext() ? rest.next() : ""));
          case "--workload" -> workload = knownWorkload(rest.hasNext() ? rest.next() : "");
          case "--all-situations" -> allSituations = true;
          default -> throw new IllegalArgumentException("unknown option " + option);
        }
      }
      return new Options(
          numbers.getOrDefault("--seed", newSeed()),
          numbers.getOrDefault("--seeds", numbers.containsKey("--minutes") ? Long.MAX_VALUE : 1),
          Duration.ofMinutes(numbers.getOrDefault("--minutes", (long) Integer.MAX_VALUE)),
          workload,
          allSituations);
    }

    private static String knownWorkload(String name) {
      List<String> known = Swarm.allWorkloads().stream().map(Swarm::nameOf).toList();
      if (!known.contains(name)) {
        throw new IllegalArgumentException("--workload needs one of " + known);
      }
      return name;
    }

    private static long number(String option, String text) {
      if (!text.matches("[1-9][0-9]{0,14}")) {
        throw new IllegalArgumentException(
            option + " needs a whole number above 0, such as " + option + " 7");
      }
      return Long.parseLong(text);
    }
  }

  public static void main(String[] arguments) {
    System.exit(run(List.of(arguments), System.out));
  }

  /// Returns the exit status.
  static int run(List<String> arguments, PrintStream out) {
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException e) {
      out.println(e.getMessage());
      out.print(USAGE);
      return 2;
    }
    return run(options, out) ? 0 : 1;
  }

  private static boolean run(Options options, PrintStream out) {
    out.println("starting with seed " + options.firstSeed());
    var situations = new Situations();
    Swarm.workloads(options.workload())
        .forEach(workload -> situations.expect(workload.situations()));
    Swarm.allFaults().forEach(fault -> situations.expect(fault.situations()));
    long startNanos = System.nanoTime();
    Duration simulated = Duration.ZERO;
    long seeds = 0;
    while (seeds < options.maxSeeds() && since(startNanos).compareTo(options.maxTime()) < 0) {
      Result result = Simulation.run(options.firstSeed() + seeds++, options.workload());
      if (result.failure().isPresent()) {
        result.failure().get().printStackTrace(out);
        out.println(result.report());
        out.printf(
            Locale.ROOT, "failed after %d seeds and %d s%n", seeds, since(startNanos).toSeconds());
        return false;
      }
      if (options.maxSeeds() == 1) {
        out.println("it has " + result.swarm());
        out.println("the trace is in " + result.saveTrace());
      }
      situations.addAll(result.situations());
      simulated = simulated.plus(result.time());
    }
    out.println("rare situations, and how often they occurred:");
    situations.counts().entrySet().stream()
        .filter(it -> it.getValue() > 0 || options.maxSeeds() > 1)
        .forEach(it -> out.printf(Locale.ROOT, "%9d %s%n", it.getValue(), it.getKey()));
    out.printf(
        Locale.ROOT,
        "%d seeds passed: %d simulated seconds in %d s%n",
        seeds,
        simulated.toSeconds(),
        since(startNanos).toSeconds());
    if (options.allSituations() && !situations.missed().isEmpty()) {
      out.println("failed to reach " + situations.missed());
      return false;
    }
    return true;
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
