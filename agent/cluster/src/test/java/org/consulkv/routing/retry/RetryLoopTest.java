package org.consulkv.routing.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.retry.Routable.Role;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.routing.router.FakeRequest;
import org.consulkv.routing.router.Positions;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.router.RoutedCall;
import org.consulkv.routing.router.Router;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Lost writes, later agents and deadlines. `RouterTest` has the choice of servers.
class RetryLoopTest {
  private static final WriteAttempt FIRST =
      new WriteAttempt(7, 0, new TermPosition(1, 1, 1), false);

  private final FakeCluster cluster = new FakeCluster();
  private final Router client = cluster.router(1, 100, Router.Leadership.NONE);
  private final Router follower = cluster.router(1, 100);

  /// Lets the one server reply with these texts, or fail for these reasons, and repeat the last.
  private void replies(Object... inOrder) {
    cluster.server("s1", "dc1");
    cluster.leader = Optional.of("s1");
    cluster.answers.put(
        "s1",
        () -> {
          Object next = inOrder[Math.min(cluster.asked.size(), inOrder.length) - 1];
          return next instanceof Reason reason
              ? CompletableFuture.failedFuture(new RpcException(reason, "as the test says"))
              : CompletableFuture.completedFuture(Bytes.utf8(next.toString()));
        });
  }

  private ErrorKind kindAtLast(CompletableFuture<?> result) {
    cluster.time.advance(FakeCluster.HOLD);
    return ((ApiException) result.exceptionNow()).kind();
  }

  @Test
  void asksAboutALostAttemptAndMakesAnotherOnceThatIsRefused() {
    replies(Reason.LOST, Reason.NO_LEADER, "refused 2", "done");
    FakeRequest write = FakeRequest.write().attempting(FIRST);
    var _ = write.toServer(client);
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(write.result).isCompletedWithValue(Bytes.utf8("done"));
    assertThat(write.attempts)
        .extracting(it -> (it.isInquiry() ? "inquiry " : "attempt ") + it.after().term())
        .containsExactly("attempt 1", "inquiry 1", "inquiry 1", "attempt 2");
  }

  @ParameterizedTest
  @EnumSource
  void anInquiryThatFailsLeavesTheOutcomeUnknown(Reason reason) {
    replies(Reason.LOST, reason);

    assertThat(kindAtLast(FakeRequest.write().attempting(FIRST).toServer(client)))
        .isEqualTo(ErrorKind.UNKNOWN_OUTCOME);
  }

  @Test
  void theOutcomeStaysUnknownIfTooManyRequestsWait() {
    replies(Reason.LOST, Reason.NO_LEADER);
    Router full = cluster.router(1, 0, Router.Leadership.NONE);

    assertThat(kindAtLast(FakeRequest.write().attempting(FIRST).toServer(full)))
        .isEqualTo(ErrorKind.UNKNOWN_OUTCOME);
  }

  @Test
  void asksAgainAfterAServerHasSaidThatNoOutcomeWillCome() {
    replies(Reason.LOST, Reason.REFUSED, "refused 2", "done");
    FakeRequest write = FakeRequest.write().attempting(FIRST);
    var _ = write.toServer(client);
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(write.result).isCompletedWithValue(Bytes.utf8("done"));
  }

  @Test
  void theAnswerToAnInquiryMayBeAnError() {
    replies(Reason.LOST, "error");

    assertThat(kindAtLast(FakeRequest.write().attempting(FIRST).toServer(client)))
        .isEqualTo(ErrorKind.TOO_MANY_REQUESTS);
  }

  @Test
  void anAttemptThatIsProvedLostHasHadNoEffect() {
    replies(Reason.LOST, "refused 2", Reason.NO_LEADER);

    assertThat(kindAtLast(FakeRequest.write().attempting(FIRST).toServer(client)))
        .isEqualTo(ErrorKind.NO_LEADER);
  }

  @Test
  void stopsAttemptsThatAreAlwaysRefused() {
    replies("refused 2");

    assertThat(kindAtLast(FakeRequest.write().attempting(FIRST).toServer(client)))
        .isEqualTo(ErrorKind.NO_LEADER);
    assertThat(cluster.asked).hasSizeLessThan(50);
  }

  @Test
  void noErrorHidesThatAnIdempotentWriteWasLost() {
    replies(Reason.LOST, "error");

    assertThat(kindAtLast(FakeRequest.idempotent().toServer(client)))
        .isEqualTo(ErrorKind.UNKNOWN_OUTCOME);
  }

  @Test
  void stopsWaitingForAnAttemptWhenAnyReplyShowsALaterTerm() {
    replies("done");
    var frozen = new CompletableFuture<Bytes>();
    Supplier<CompletableFuture<Bytes>> working = cluster.answers.put("s1", () -> frozen);
    FakeRequest write = FakeRequest.write().attempting(FIRST);
    var _ = write.toServer(client);
    cluster.answers.put("s1", working);

    new Positions(client, Optional.empty()).add(new ReplyHeader("", 1, 5, false, 2, 0), false);

    assertThat(frozen).isCancelled();
    assertThat(write.attempts).containsExactly(FIRST, FIRST.inquiry());
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_LEADER", "UNREACHABLE"})
  void aFollowerForwardsOnceAndDoesNotWait(Reason reason) {
    replies(reason);
    FakeRequest write = FakeRequest.write().as(Role.RELAY);
    var _ = write.toLeader(follower);

    assertThat(write.wasReturned).isTrue();
    assertThat(kindAtLast(write.result)).isEqualTo(ErrorKind.NO_LEADER);
    assertThat(cluster.asked).hasSize(1);
  }

  @Test
  void aServerThatWasTakenForTheLeaderForwardsNothing() {
    replies("done");
    FakeRequest write = FakeRequest.write().as(Role.LAST);
    var _ = write.toLeader(follower);

    assertThat(write.wasReturned).isTrue();
    assertThat(cluster.asked).isEmpty();
  }

  @Test
  void theServerThatCallsAnotherDatacenterWaitsForIt() {
    FakeRequest write = FakeRequest.write().as(Role.RELAY);

    assertThat(write.toDatacenter(follower, "dc2")).isNotDone();
    assertThat(kindAtLast(write.result)).isEqualTo(ErrorKind.NO_SERVER);
    assertThat(write.wasReturned).isFalse();
  }

  @Test
  void aQueryThatHasWaitedOnTheLeaderIsHeldInItsFailover() {
    replies("done");
    var parked = new CompletableFuture<Bytes>();
    Supplier<CompletableFuture<Bytes>> working = cluster.answers.put("s1", () -> parked);
    var result = FakeRequest.of(RoutedCall.Trait.QUERY, RoutedCall.Trait.BLOCKS).toLeader(follower);
    cluster.time.advance(Duration.ofMinutes(1));

    cluster.answers.put("s1", working);
    parked.completeExceptionally(new RpcException(Reason.LOST, "killed"));
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(result).isCompletedWithValue(Bytes.utf8("done"));
  }

  @Test
  void passesOnTheTimeThatIsLeftAndStopsAtTheDeadline() {
    replies(Reason.NO_LEADER);
    Duration left = Duration.ofSeconds(1);
    FakeRequest write =
        FakeRequest.write().until(Deadline.after(left, client.nanos(), () -> false));
    var _ = write.toServer(client);
    cluster.time.advance(left.multipliedBy(2));

    assertThat(write.result).isCompletedExceptionally();
    assertThat(write.timeouts).startsWith(left).isSortedAccordingTo(Comparator.reverseOrder());
    assertThat(write.timeouts.getLast()).isLessThan(left);
  }
}
