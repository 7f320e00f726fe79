package org.consulkv.differential;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.differential.Layout.Keys;
import org.consulkv.differential.Probe.Report;
import org.consulkv.differential.Stack.Application;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
@ConsulTest
class SameValuesTest {
  private static final String DISCOVERY_SWITCH = "spring.cloud.discovery.enabled";

  @SeededTest(runs = 200)
  void bindsWhatSpringCloudConsulBindsAndFollowsAPush(
      Gen gen, TestConsul consul, @TempDir Path directory) throws IOException {
    Testbed testbed = new Testbed(consul, directory);
    Layout layout = new Layout(gen);
    Launch launch = layout.launch().with(DISCOVERY_SWITCH, "false");
    Launch equivalent = layout.equivalentLaunch().with(DISCOVERY_SWITCH, "false");
    Keys keys = layout.keys();
    Map<String, String> pushed = layout.keys().written();
    String input = launch + Launch.describe("key", keys.written());

    testbed.write(keys.equivalent());
    Map<String, String> expected = testbed.values(Stack.SPRING_CLOUD_CONSUL, equivalent);
    testbed.write(keys.written());
    try (Application running = testbed.start(Stack.STARTER, launch)) {
      Testbed.assertSame(
          comparable(expected, keys),
          comparable(Testbed.values(running), keys),
          Stack.STARTER + ", apart from " + keys.differences() + ", with\n" + input);

      testbed.write(pushed);
      try (Application fresh = testbed.start(Stack.STARTER, launch)) {
        awaitSameValues(
            fresh,
            running,
            Stack.STARTER + " with\n" + input + Launch.describe("pushed key", pushed));
      }
    }
  }

  /// In Spring Boot's own files too, `Environment.getProperty` finds the elements of a list that a
  /// later document has replaced. One merged document cannot have them, and no bean gets them.
  private static Map<String, String> comparable(Map<String, String> values, Keys keys) {
    Map<String, String> comparable = new TreeMap<>(values);
    if (keys.differences().contains(Difference.DOCUMENTS)) {
      comparable.keySet().removeIf(name -> name.matches("probe\\.(hosts|routes).*"));
    }
    return comparable;
  }

  private static void awaitSameValues(Application fresh, Application running, String input) {
    Map<String, String> expected = fresh.report(Report.ENVIRONMENT);
    Await.until(
        Duration.ofMinutes(1),
        () -> running.report(Report.ENVIRONMENT).equals(expected),
        () ->
            "a push gives other values than a start: "
                + Testbed.mismatches(expected, running.report(Report.ENVIRONMENT))
                + " for "
                + input);
  }
}
