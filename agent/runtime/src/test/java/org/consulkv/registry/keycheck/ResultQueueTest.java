package org.consulkv.registry.keycheck;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.registry.local.DeferredOutputs;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ResultQueueTest {
  private static final CheckResult OK = new CheckResult("a", "passing", "ok");
  private static final CheckResult FAILED = new CheckResult("a", "critical", "refused");

  private final VirtualTime time = new VirtualTime();
  private final SeededRandomSource random = new SeededRandomSource(1);
  private final FakeKeyCheckClient client = new FakeKeyCheckClient();
  private final ResultQueue queue =
      new ResultQueue(client, time, random, new DeferredOutputs(time, random, ofMinutes(5)));

  private void add(CheckResult result) {
    queue.add(result);
    time.advance(ofSeconds(1));
  }

  @Test
  void reportsWithoutResultsWhileACheckHasNoneYet() {
    queue.expect("a");
    time.advance(ofMinutes(3));
    assertThat(client.reports).hasSizeGreaterThan(1).allMatch(List::isEmpty);

    queue.remove("a");
    client.reports.clear();
    time.advance(ofMinutes(3));
    assertThat(client.reports).isEmpty();
  }

  @Test
  void sendsANewStatusAtOnceAndDefersNewOutput() {
    var otherOutput = new CheckResult("a", "critical", "timed out");
    List.of(OK, OK, FAILED, otherOutput).forEach(this::add);
    assertThat(client.reported()).containsExactly(OK, FAILED);

    time.advance(ofMinutes(2));
    assertThat(client.reported()).doesNotContain(otherOutput);
    time.advance(ofMinutes(6));
    assertThat(client.reported()).endsWith(otherOutput);
  }

  @Test
  void retriesWithTheLatestResult() {
    client.failsReports = true;
    add(OK);
    add(FAILED);
    client.failsReports = false;
    time.advance(ofSeconds(3));

    assertThat(client.reported()).containsExactly(FAILED);
  }

  @Test
  void repeatsAResultUntilItsCheckIsRemoved() {
    add(OK);
    time.advance(ofSeconds(90));
    assertThat(client.reported()).startsWith(OK, OK);

    queue.remove("a");
    client.reports.clear();
    time.advance(ofMinutes(10));
    assertThat(client.reports).isEmpty();
  }

  @Test
  void sendsManyResultsInBoundedBatches() {
    for (int i = 0; i < 2_000; i++) {
      queue.add(new CheckResult("c" + i, "passing", i < 1_900 ? "" : "x".repeat(6_000)));
    }
    time.advance(ofSeconds(1));

    assertThat(client.reported()).hasSize(2_000);
    assertThat(client.reports)
        .hasSizeLessThan(20)
        .allSatisfy(batch -> {
          assertThat(batch).hasSizeLessThanOrEqualTo(KeyCheckClient.MAX_RESULTS);
          assertThat(batch.stream().mapToInt(result -> result.output().length()).sum())
              .isLessThanOrEqualTo(KeyCheckClient.MAX_OUTPUTS_LENGTH);
        });
  }
}
