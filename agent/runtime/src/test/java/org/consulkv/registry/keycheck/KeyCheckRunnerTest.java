package org.consulkv.registry.keycheck;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.checks.CheckRunners;
import org.consulkv.checks.CheckSettings;
import org.consulkv.checks.schedule.AliasSource;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Time does not advance while a check is assigned, so no probe runs.
class KeyCheckRunnerTest {
  private final VirtualTime time = new VirtualTime();
  private final SeededRandomSource random = new SeededRandomSource(1);
  private final FakeKeyCheckClient client = new FakeKeyCheckClient();
  private final KeyCheckRunner runner =
      new KeyCheckRunner(
          "n",
          client,
          listener ->
              new CheckRunners(
                  CheckSettings.DEFAULT,
                  time,
                  time,
                  random,
                  AliasSource.NONE,
                  listener,
                  CheckRunners.Probers.SYSTEM.open(
                      () -> {
                        throw new AssertionError("no probe runs");
                      },
                      time,
                      false)),
          Duration.ZERO,
          new Account(30 << 10),
          time,
          random,
          Backoff.fixed(Duration.ofMillis(200)));

  @BeforeEach
  void start() {
    runner.start();
    time.advance(ofSeconds(1));
  }

  @AfterEach
  void close() {
    runner.close();
  }

  private static Assignment tcp(String id) {
    return new Assignment(
        id, "tcp", Bytes.utf8("{\"TCP\":\"127.0.0.1:1\",\"Interval\":\"10s\"}"), "");
  }

  @Test
  void startsTheChecksOfAllPagesAndReportsNothingBeforeTheirFirstProbe() {
    client.query.complete(new AssignmentPage(true, List.of(tcp("a")), "b", 1));
    time.advance(Duration.ZERO);
    assertThat(client.from).isEqualTo("b");
    client.query.complete(new AssignmentPage(true, List.of(tcp("b")), "", 1));
    assertThat(runner.size()).isEqualTo(2);

    runner.close();
    time.advance(ofSeconds(10));
    assertThat(runner.size()).isZero();
    assertThat(client.reports).isEmpty();
  }

  @Test
  void runsNoScriptWhateverTypeTheServersClaim() {
    var script =
        new Assignment("a", "tcp", Bytes.utf8("{\"Args\":[\"true\"],\"Interval\":\"1s\"}"), "");
    client.query.complete(new AssignmentPage(true, List.of(script), "", 1));
    assertThat(runner.size()).isZero();

    time.advance(ofSeconds(1));
    assertThat(client.digest).isEqualTo(script.digest());
    assertThat(client.reported())
        .singleElement()
        .matches(result -> result.status().equals("critical"))
        .matches(result -> result.output().startsWith("The agent cannot run this check"));

    client.query.complete(new AssignmentPage(true, List.of(), "", 1));
    time.advance(Duration.ofMinutes(5));
    assertThat(client.reported()).hasSize(1);
  }

  @Test
  void refusesNewChecksThatDoNotFitAndAsksForThemAgainWhenThereIsRoom() {
    client.query.complete(new AssignmentPage(true, List.of(broken("b"), broken("c")), "", 1));
    time.advance(ofSeconds(1));
    client.reports.clear();

    client.query.complete(
        new AssignmentPage(true, List.of(tcp("a"), broken("b"), broken("c")), "", 1));
    time.advance(ofSeconds(1));
    assertThat(client.reported())
        .singleElement()
        .matches(result -> result.ownId().equals("a") && result.output().contains("larger heap"));

    var remaining = new AssignmentPage(true, List.of(tcp("a"), broken("b")), "", 1);
    client.query.complete(remaining);
    time.advance(ofSeconds(1));
    assertThat(client.digest).isNotEqualTo(tcp("a").digest() + broken("b").digest());
    client.query.complete(remaining);
    assertThat(runner.size()).isOne();
  }

  @Test
  void reportsEveryCheckThatDoesNotFitAsCritical() {
    client.query.complete(new AssignmentPage(true, broken("a", 5000), "b", 1));
    time.advance(Duration.ZERO);
    client.query.complete(new AssignmentPage(true, broken("b", 5000), "", 1));
    time.advance(ofSeconds(1));

    assertThat(client.reported().stream().map(CheckResult::ownId).distinct().count())
        .isEqualTo(10_000);
    assertThat(client.reported()).allMatch(result -> result.status().equals("critical"));
  }

  @Test
  void readsNoFurtherPageWhileManyRefusalsAreUnsent() {
    client.failsReports = true;
    client.query.complete(new AssignmentPage(true, broken("a", 5000), "b", 1));
    time.advance(Duration.ZERO);
    client.query.complete(new AssignmentPage(true, broken("b", 5000), "c", 1));
    time.advance(ofSeconds(10));
    assertThat(client.from).isEqualTo("b");

    client.failsReports = false;
    time.advance(ofSeconds(10));
    assertThat(client.from).isEqualTo("c");
    assertThat(client.reported()).hasSize(10_000);
    runner.close();
    assertThat(client.query).isCancelled();
  }

  @Test
  void reportsItsRefusalsAgainAfterARestore() {
    var all = new AssignmentPage(true, broken("a", 100), "", 1);
    client.query.complete(all);
    time.advance(ofSeconds(1));
    client.reports.clear();

    client.query.complete(new AssignmentPage(false, List.of(), "", 7));
    time.advance(ofSeconds(1));
    assertThat(client.digest)
        .isNotEqualTo(all.checks().stream().mapToLong(Assignment::digest).sum());
    client.query.complete(new AssignmentPage(true, all.checks(), "", 7));
    time.advance(ofSeconds(1));
    assertThat(client.reported()).hasSize(100);
  }

  private static List<Assignment> broken(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> broken(prefix + number)).toList();
  }

  @Test
  void identifiesACheckInTheLogByItsTargetWithoutSecrets() {
    String json = "{\"HTTP\":\"http://user:secret@h:1/ready?token=secret\",\"Interval\":\"1s\"}";

    assertThat(runner.definition(new Assignment("a", "http", Bytes.utf8(json), "")).id())
        .isEqualTo("key-check:a:http://h:1/ready");
    assertThat(runner.definition(new Assignment("a", "http", Bytes.utf8(json), "backends/b")).id())
        .isEqualTo("key:backends/b (a)");
  }

  /// A check that takes memory and never probes.
  private static Assignment broken(String id) {
    return new Assignment(id, "tcp", Bytes.utf8("{}"), "");
  }

  @Test
  void asksAgainAfterAFailureAndEndsItsWaitWhenItIsClosed() {
    client.query.completeExceptionally(new IOException("no servers"));
    time.advance(ofSeconds(1));
    assertThat(client.query).isNotDone();

    runner.close();
    assertThat(client.query).isCancelled();
  }

  @Test
  void repeatsItsResultsAtOnceAfterARestore() {
    client.query.complete(new AssignmentPage(true, List.of(broken("a")), "", 1));
    time.advance(ofSeconds(1));
    client.query.complete(new AssignmentPage(false, List.of(), "", 1));
    time.advance(ofSeconds(1));
    assertThat(client.reported()).hasSize(1);

    client.query.complete(new AssignmentPage(false, List.of(), "", 7));
    time.advance(ofSeconds(1));
    assertThat(client.reported()).hasSize(2);
  }
}
