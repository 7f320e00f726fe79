package org.consulkv.faults.sampling;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Lists the cases of the fault tier with a [DryRun], so a new test needs no registration.
///
/// Threading: confined to the thread that calls [#find].
final class CaseFinder implements TestExecutionListener {
  private final List<TestCase> cases = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  private CaseFinder() {}

  /// @throws IllegalStateException if a test cannot provide its arguments
  static List<TestCase> find(DiscoverySelector selector) {
    var finder = new CaseFinder();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selector)
                .filters(TagFilter.includeTags("faults & !upgrade"))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(
                    "junit.jupiter.extensions.autodetection.include", DryRun.class.getName())
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                .build(),
            finder);
    if (!finder.failures.isEmpty()) {
      throw new IllegalStateException("cannot list the cases", finder.failures.getFirst());
    }
    return List.copyOf(finder.cases);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    result.getThrowable().ifPresent(failures::add);
    if (!(test.getSource().orElse(null) instanceof MethodSource source)) {
      return;
    }
    String name = source.getJavaClass().getSimpleName() + "#" + source.getMethodName();
    boolean seeded = source.getJavaMethod().isAnnotationPresent(SeededTest.class);
    UniqueId.Segment last = test.getUniqueIdObject().getLastSegment();
    if (last.getType().equals("test-template-invocation")) {
      if (!seeded) {
        String number = last.getValue().replace('#', ':');
        cases.add(new TestCase(name + number, test.getDisplayName(), test.getUniqueId()));
      }
    } else if (seeded || !last.getType().equals("test-template")) {
      cases.add(new TestCase(name, "", test.getUniqueId()));
    }
  }
}
