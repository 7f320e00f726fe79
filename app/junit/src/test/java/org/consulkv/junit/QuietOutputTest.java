package org.consulkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs test classes, and reads what they print. Some fail on purpose; the build does not run them,
/// because they are static member classes.
@Isolated
@Timeout(120)
@ProcessTier
class QuietOutputTest {
  @ConsulTest
  static class Passing {
    @Test
    void logs(ConsulClient consul) {
      register(consul, "quiet");
      System.err.println("the user's own line");
    }
  }

  @ConsulTest
  static class Failing {
    @Test
    void passes(ConsulClient consul) {
      register(consul, "innocent");
    }

    @Test
    void fails(ConsulClient consul) {
      registerAndFail(consul);
    }

    private static void registerAndFail(ConsulClient consul) {
      register(consul, "culprit");
      throw new AssertionError();
    }

    @TestFactory
    Stream<DynamicTest> factory(ConsulClient consul) {
      return Stream.of(DynamicTest.dynamicTest("generated", () -> registerAndFail(consul)));
    }
  }

  @ConsulTest
  static class FailingFixture {
    @BeforeAll
    static void fails(ConsulClient consul) {
      register(consul, "fixture");
      throw new AssertionError();
    }

    @Test
    void neverRuns() {}
  }

  /// The agent logs its start, and then cannot bind the same port twice.
  @ConsulTest(config = "ports { http = 28999, dns = 28999 }")
  static class FailingStart {
    @Test
    void neverRuns() {}
  }

  @Test
  void printsOnlyTheUsersOutputIfNothingFails() {
    assertThat(output(Passing.class, 0).lines().filter(line -> !line.startsWith("WARNING: ")))
        .as("without the warnings of the JVM")
        .containsExactly("the user's own line");
  }

  @Test
  void printsTheLogOfAFailedTest() {
    assertThat(output(Failing.class, 2))
        .containsOnlyOnce("consul-kv log of fails(ConsulClient)")
        .containsOnlyOnce("consul-kv log of generated")
        .contains("culprit")
        .doesNotContain("innocent");
  }

  @Test
  void printsTheLogOfAFailedFixtureOrStart() {
    assertThat(output(FailingFixture.class, 1)).contains("consul-kv log of", "fixture");
    assertThat(output(FailingStart.class, 1)).containsOnlyOnce("consul-kv log of the failed start");
  }

  @Test
  void keepsOnlyTheEndOfALongLog() {
    var log = new TestLog();
    for (int i = 0; i < 1000; i++) {
      log.add(i + "\u001b" + "x".repeat(5000));
    }
    String printed = output(() -> log.print("a test"));

    assertThat(printed).contains("800 earlier lines omitted", " 999?x").hasLineCount(201);
    assertThat(printed.lines()).allMatch(line -> line.length() < 1010);
  }

  /// The agent logs the name of a service that is not valid in DNS.
  private static void register(ConsulClient consul, String name) {
    consul.request("PUT", "/v1/agent/service/register", "{\"Name\": \"" + name + "_1\"}");
  }

  private static String output(Class<?> tests, int failures) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(tests))
            .enableImplicitConfigurationParameters(false)
            .build();
    var results = new SummaryGeneratingListener();
    String output = output(() -> LauncherFactory.create().execute(request, results));
    assertThat(results.getSummary().getTotalFailureCount()).as(output).isEqualTo(failures);
    return output;
  }

  private static String output(Runnable action) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    var bytes = new ByteArrayOutputStream();
    try (var both = new PrintStream(bytes, true, UTF_8)) {
      System.setOut(both);
      System.setErr(both);
      action.run();
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    return bytes.toString(UTF_8);
  }
}
