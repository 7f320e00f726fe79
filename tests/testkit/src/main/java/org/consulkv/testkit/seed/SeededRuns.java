package org.consulkv.testkit.seed;

import java.security.SecureRandom;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/// Creates the runs of a [SeededTest]. The lowest byte of a seed is the size of the run, so that
/// the seed alone is enough to repeat it.
final class SeededRuns implements TestTemplateInvocationContextProvider {
  private static final int LARGEST = 100;
  private static final int SMALLEST_SAMPLE = 3;

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    @Nullable String replayed = System.getProperty("seed");
    if (replayed != null) {
      return Stream.of(new Run(Long.parseLong(replayed)));
    }
    SeededTest test = context.getRequiredTestMethod().getAnnotation(SeededTest.class);
    int runs = Integer.getInteger("runs", test.runs());
    String seeds = System.getProperty("seeds", "all");
    long base =
        (context.getRequiredTestMethod().getName().hashCode() & 0xffff_ffffL) + offsetOf(seeds);
    boolean sample = seeds.equals("sample") && System.getProperty("runs") == null;
    return (sample ? sampleOf(runs) : IntStream.range(0, runs))
        .mapToObj(run -> new Run(seed(base, run, runs)));
  }

  /// Returns the distance from the fixed seeds. The long fault tests pass a number, so that their
  /// whole run can be repeated.
  static long offsetOf(String seeds) {
    return switch (seeds) {
      case "sample", "all" -> 0;
      case "new" -> new SecureRandom().nextLong();
      case String number when number.matches("[0-9]{1,18}") -> Long.parseLong(number);
      default ->
          throw new IllegalArgumentException(
              "test.seeds must be sample, all, new or a number, not " + seeds);
    };
  }

  /// Selects a tenth of the runs, but at least three, evenly from the smallest to the largest.
  static IntStream sampleOf(int runs) {
    int count = Math.min(runs, Math.max(SMALLEST_SAMPLE, runs / 10));
    return IntStream.range(0, count).map(i -> (int) (i * (runs - 1L) / Math.max(1, count - 1)));
  }

  private static long seed(long base, int run, int runs) {
    int size = 1 + run * (LARGEST - 1) / Math.max(1, runs - 1);
    return ((base * 1_000_003L + run) & 0xff_ffff_ffffL) << 8 | size;
  }

  private record Run(long seed)
      implements TestTemplateInvocationContext, ParameterResolver, TestExecutionExceptionHandler {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed=" + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == Gen.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return new Gen(seed, (int) (seed & 0xff));
    }

    /// Puts the seed into the message, because Maven reports a failure without the display name.
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
      String test =
          context.getRequiredTestClass().getSimpleName()
              + "#"
              + context.getRequiredTestMethod().getName();
      throw new AssertionError(
          "replay with -Dtest='" + test + "' -Dseed=" + seed + "\n" + failure, failure);
    }
  }
}
