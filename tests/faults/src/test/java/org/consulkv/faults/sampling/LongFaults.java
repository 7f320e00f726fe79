package org.consulkv.faults.sampling;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;

/// The program behind `tests/run long-faults`. That script checks the options, passes them as the
/// system properties `faults.minutes`, `faults.seed` and `faults.only`, and starts this program in
/// the module's directory. The arguments are further `-Dname=value` options for the tests.
final class LongFaults {
  /// The time that a case may take beyond its slices. It exceeds the default timeout of the tier,
  /// which gives the better message if the test can be interrupted.
  private static final Duration HANG = Duration.ofMinutes(20);

  /// Without a budget, the longest case sends every input to every route.
  private static final Duration FULL_CASE = Duration.ofHours(12);

  private LongFaults() {}

  public static void main(String[] options) throws IOException {
    long seed = Long.getLong("faults.seed", 1);
    Optional<Duration> budget = TimeSlice.budget();
    List<String> properties = properties(budget, seed, options);
    for (String property : properties) {
      String[] parts = property.substring("-D".length()).split("=", 2);
      System.setProperty(parts[0], parts[1]);
    }
    List<TestCase> cases = Sampler.order(selectedCases(), seed);
    Path logs = Path.of("target", "long-faults", Long.toString(seed)).toAbsolutePath();
    Files.createDirectories(logs);
    System.out.printf("seed %d, %d cases, logs in %s%n", seed, cases.size(), logs);

    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> CaseProcess.killDescendants(ProcessHandle.current())));
    Duration limit = HANG.plus(TimeSlice.ofThisRun().cap(FULL_CASE).multipliedBy(2));
    var sampler =
        new Sampler(
            one -> CaseProcess.run(one, properties, limit, logs.resolve(logName(one))),
            System::nanoTime,
            System.out::println);
    System.exit(sampler.run(cases, budget, command(budget, seed, options)) ? 0 : 1);
  }

  private static List<String> properties(Optional<Duration> budget, long seed, String[] options) {
    List<String> all =
        new ArrayList<>(List.of("-Dfaults=long", "-Dfaults.seed=" + seed, "-Dseeds=" + seed));
    budget.ifPresent(time -> all.add("-Dfaults.minutes=" + time.toMinutes()));
    all.addAll(List.of(options));
    return all;
  }

  private static List<TestCase> selectedCases() {
    List<TestCase> all = CaseFinder.find(DiscoverySelectors.selectPackage("org.consulkv.faults"));
    String only = System.getProperty("faults.only", "");
    List<TestCase> selected =
        all.stream().filter(one -> only.isEmpty() || one.matches(only)).toList();
    if (selected.isEmpty()) {
      System.err.printf(
          "tests/run: --only %s matches no case. Name a CLASS, CLASS#METHOD or CLASS#METHOD:N"
              + " of:%n%s%n",
          only, all.stream().map(TestCase::className).distinct().sorted().collect(joining(" ")));
      System.exit(2);
    }
    return selected;
  }

  private static String logName(TestCase one) {
    return one.name().replaceAll("\\W", "-") + ".log";
  }

  private static String command(Optional<Duration> budget, long seed, String[] options) {
    return "tests/run long-faults"
        + budget.map(time -> " --minutes " + time.toMinutes()).orElse("")
        + " --seed "
        + seed
        + Stream.of(options)
            .map(option -> " '" + option.replace("'", "'\\''") + "'")
            .collect(joining());
  }
}
