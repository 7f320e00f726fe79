package org.consulkv.node.outage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.acl.RemoteTokens;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class LastAnswersTest {
  private final VirtualTime time = new VirtualTime();
  private final Map<String, Duration> lifetimes =
      new HashMap<>(Map.of("alice", RemoteTokens.FOREVER, "bob", Duration.ofMinutes(1)));
  private final TokenLifetimes tokens =
      new TokenLifetimes(
          secret -> CompletableFuture.completedFuture(Optional.ofNullable(lifetimes.get(secret))),
          time::nanos);
  private long timeline = 1;
  private final AtomicInteger served = new AtomicInteger();
  private final LastAnswers answers =
      new LastAnswers(
          Duration.ofHours(1),
          tokens,
          () -> timeline,
          () -> 10_000,
          time,
          time,
          served::incrementAndGet);
  private final FakeRead web = new FakeRead("alice", "web");

  @Test
  void givesTheLatestAnswerWithItsAgeUntilTheMaximumAge() {
    assertThat(web.refused(answers)).isEqualTo("failed");
    assertThat(web.answered(answers, "one")).isEqualTo("one");
    assertThat(web.answered(answers, "two")).isEqualTo("two");
    time.advance(Duration.ofHours(1));
    assertThat(web.refused(answers)).isEqualTo("two 3600s old");
    time.advance(Duration.ofSeconds(1));
    assertThat(web.refused(answers)).isEqualTo("failed");
    assertThat(served).hasValue(1);
  }

  @Test
  void countsTheAgeOfTheServersStateTowardsTheLimitOfTheCaller() {
    web.serverAge = Duration.ofSeconds(7);
    web.maxAge = Duration.ofSeconds(10);
    web.answered(answers, "one");
    time.advance(Duration.ofSeconds(3));
    assertThat(web.refused(answers)).isEqualTo("one 10s old");
    time.advance(Duration.ofSeconds(1));
    assertThat(web.refused(answers)).isEqualTo("failed");
  }

  @Test
  void prefersItsAnswerToThatOfAServerWithAnOlderState() {
    web.answered(answers, "one");
    time.advance(Duration.ofSeconds(30));
    web.serverAge = Duration.ofDays(365);
    assertThat(web.answered(answers, "empty")).isEqualTo("one 30s old");
    assertThat(web.refused(answers)).isEqualTo("one 30s old");
    web.serverAge = Duration.ofSeconds(31);
    assertThat(web.answered(answers, "two")).isEqualTo("two");
  }

  @Test
  void givesNoAnswerFromAnotherHistoryOfTheCluster() {
    web.answered(answers, "one");
    timeline = 2;
    assertThat(web.refused(answers)).isEqualTo("failed");
    assertThat(answers.save()).isEmpty();
  }

  @Test
  void givesNoAnswerToAnotherTokenOrQuestion() {
    web.answered(answers, "one");
    new FakeRead("bob", "db").answered(answers, "two");
    assertThat(new FakeRead("bob", "web").refused(answers)).isEqualTo("failed");
    assertThat(new FakeRead("", "web").refused(answers)).isEqualTo("failed");
    assertThat(new FakeRead("alice", "db").refused(answers)).isEqualTo("failed");
  }

  @Test
  void givesNoAnswerAfterTheTokenHasExpiredOrIfItsLifetimeIsUnknown() {
    var expiring = new FakeRead("bob", "web");
    var unknown = new FakeRead("carol", "web");
    expiring.answered(answers, "one");
    unknown.answered(answers, "one");
    time.advance(Duration.ofSeconds(59));
    assertThat(expiring.refused(answers)).isEqualTo("one 59s old");
    assertThat(unknown.refused(answers)).isEqualTo("failed");
    time.advance(Duration.ofSeconds(1));
    assertThat(expiring.refused(answers)).isEqualTo("failed");
  }

  @Test
  void forgetsADeniedAnswerAndAllAnswersOfADeletedToken() {
    var db = new FakeRead("alice", "db");
    web.answered(answers, "one");
    db.answered(answers, "two");
    web.answered(answers, "DENIED");
    assertThat(web.refused(answers)).isEqualTo("failed");
    assertThat(db.refused(answers)).isEqualTo("two 0s old");
    lifetimes.remove("alice");
    web.answered(answers, "DENIED");
    assertThat(db.refused(answers)).isEqualTo("failed");
  }

  @Test
  void replacesOnlyErrorsThatMeanAnOutage() {
    web.answered(answers, "one");
    assertThat(web.answered(answers, "UNRELATED")).isEqualTo("UNRELATED");
    var limited = answers.read(web);
    web.calls
        .getLast()
        .completeExceptionally(new ApiException(ErrorKind.TOO_MANY_REQUESTS, "limit"));
    assertThat(limited).isCompletedExceptionally();
    assertThat(web.answered(answers, "UNAVAILABLE")).isEqualTo("one 0s old");
    web.answered(answers, "OUTDATED");
    assertThat(web.answered(answers, "UNAVAILABLE")).isEqualTo("UNAVAILABLE");
  }

  @Test
  void waitsOnlyOnceForServersThatHangAndProbesThemOnceASecond() {
    web.answered(answers, "one");
    var first = answers.read(web);
    assertThat(first).isNotDone();
    time.advance(FakeRead.TIMEOUT);
    assertThat(FakeRead.text(first)).isEqualTo("one 1s old");

    web.calls.clear();
    for (int i = 0; i < 600; i++) {
      assertThat(answers.read(web)).isCompleted();
      time.advance(Duration.ofMillis(100));
    }
    assertThat(web.calls).hasSize(60);

    web.calls.getLast().complete(Bytes.utf8("two"));
    time.advance(FakeRead.TIMEOUT);
    assertThat(web.answered(answers, "three")).isEqualTo("three");
  }

  @Test
  void aSlowCallOrAnotherDatacenterThatHangsMakesNoOtherAnswerStale() {
    var remote = new FakeRead("alice", "web.dc2");
    var slow = new FakeRead("alice", "slow");
    List.of(web, remote, slow).forEach(read -> read.answered(answers, "one"));
    var waiting = List.of(answers.read(remote), answers.read(slow));
    web.answered(answers, "two");
    time.advance(FakeRead.TIMEOUT);
    assertThat(waiting).allMatch(CompletableFuture::isDone);
    assertThat(web.answered(answers, "three")).isEqualTo("three");
  }

  @Test
  void staysWithinItsMemoryAndForgetsAnAnswerThatHasGrownTooLarge() {
    web.answered(answers, "one");
    web.answered(answers, "x".repeat(5_000));
    assertThat(web.refused(answers)).isEqualTo("failed");
    for (int i = 0; i < 100; i++) {
      new FakeRead("", "name" + i).answered(answers, "x".repeat(1_000));
    }
    assertThat(answers.size()).isBetween(5, 10);
  }
}
