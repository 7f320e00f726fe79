package org.consulkv.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Connects a [FuzzTarget] to Jazzer, which finds these methods by their names. Adds the limit on
/// processor time, which would make a unit test depend on the machine.
///
/// Threading: confined to the thread of the fuzzer.
public final class FuzzDriver {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long LIMIT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Pattern WORD = Pattern.compile("[A-Za-z][A-Za-z_-]{2,30}");
  private static final List<String> EXTREMES =
      List.of(
          "<*",
          "*>",
          "null",
          "[]",
          "{}",
          "[null]",
          "-1",
          "2147483648",
          "9223372036854775807",
          "18446744073709551615",
          "1e999",
          "2562047h",
          "\\xff\\xff\\xff\\xff\\x07",
          "\\xff\\xff\\xff\\xff\\xff\\xff\\xff\\xff\\x7f",
          "\\xf0\\x9f\\x98\\x80");

  private static @Nullable FuzzTarget target;

  private FuzzDriver() {}

  /// Writes the corpus and a dictionary of its words into the working directory.
  ///
  /// @param arguments the name of the target's class
  public static void fuzzerInitialize(String[] arguments) throws Exception {
    target =
        Class.forName(arguments[0]).asSubclass(FuzzTarget.class).getConstructor().newInstance();
    Set<String> words = new TreeSet<>(EXTREMES);
    int count = 0;
    for (byte[] input : target.corpus()) {
      Files.write(Path.of("corpus", "seed-" + count++), input);
      WORD.matcher(new String(input, ISO_8859_1))
          .results()
          .forEach(word -> words.add(word.group()));
    }
    Files.write(Path.of("dictionary"), words.stream().map(word -> '"' + word + '"').toList());
  }

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    try {
      // The first attempt may have loaded and instrumented classes.
      if (processorNanos(input) > LIMIT_NANOS) {
        assertThat(processorNanos(input)).as("processor time in ns").isLessThan(LIMIT_NANOS);
      }
    } catch (Exception | Error e) {
      e.addSuppressed(new AssertionError("corpus line: " + Corpus.line(input)));
      throw e;
    }
  }

  private static long processorNanos(byte[] input) throws Exception {
    long before = THREADS.getCurrentThreadCpuTime();
    Objects.requireNonNull(target).check(input);
    return THREADS.getCurrentThreadCpuTime() - before;
  }
}
