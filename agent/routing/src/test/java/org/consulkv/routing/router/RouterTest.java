package org.consulkv.routing.router;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouterTest {
  private static final CallerId NOISY = CallerId.ofToken("noisy");
  private static final CallerId OTHER = CallerId.ofToken("other");
  private final FakeCluster cluster = new FakeCluster();
  private final Router router = cluster.router(1, 100);

  @Test
  void callsTheLeader() {
    cluster.server("s2", "dc1");
    cluster.leader = Optional.of("s2");

    assertThat(router.toLeader(cluster.routedCall(false)).join()).contains(Bytes.utf8("s2"));
  }

  @Test
  void leavesTheRequestToThisAgentIfItIsTheLeader() {
    cluster.leads = true;

    assertThat(router.toLeader(cluster.routedCall(false)).join()).isEmpty();
    assertThat(cluster.asked).isEmpty();
  }

  @Test
  void keepsPlacesForThisDatacenterWhileAnotherIsDown() {
    for (int i = 0; i < 88; i++) {
      assertThat(router.toDatacenter("dc2", cluster.routedCall(true))).isNotDone();
    }
    assertThat(router.toDatacenter("dc2", cluster.routedCall(true))).isCompletedExceptionally();
    assertThat(router.toLeader(cluster.routedCall(false))).isNotDone();
  }

  @Test
  void keepsPlacesForAThirdDatacenterWhileAnotherIsDown() {
    for (int i = 0; i < 100; i++) {
      var _ = router.toDatacenter("dc2", cluster.routedCall(true));
    }

    assertThat(router.toDatacenter("dc3", cluster.routedCall(true))).isNotDone();
  }

  @Test
  void aMethodThatNoServerHasIsNoOutage() {
    cluster.server("s1", "dc1");
    cluster.answers.put("s1", () -> CompletableFuture.failedFuture(RpcMethods.missing("")));

    assertThat(router.toServer(cluster.routedCall(true).withoutWaiting()))
        .isCompletedExceptionally();
    assertThat(router.serversInReach()).isTrue();
  }

  @Test
  void failuresOfIndirectCallsDoNotMoveTheOthers() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    Bytes first = any.toServer(three.routedCall(true)).join();
    List.of("s1", "s2", "s3").forEach(name -> three.fails(name, Reason.LOST));
    three.answers.put(
        "s" + (first.toUtf8().equals("s1") ? 2 : 1),
        () -> CompletableFuture.completedFuture(Bytes.EMPTY));

    assertThat(any.toServer(three.routedCall(true).indirect(true))).isCompleted();

    three.answers.put(first.toUtf8(), () -> CompletableFuture.completedFuture(first));
    assertThat(any.toServer(three.routedCall(true))).isCompletedWithValue(first);
  }

  @Test
  void usesTheAnswerOfAServerWithoutALeaderIfTheOthersHang() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    Bytes first = any.toServer(three.routedCall(true)).join();
    three.answers.replaceAll(
        (name, answer) -> name.equals(first.toUtf8()) ? answer : CompletableFuture::new);
    var query = new RoutedCall.Query(false, () -> Bytes.EMPTY, _ -> true);

    CompletableFuture<Bytes> answer = any.toServer(three.routedCall(true).asQuery(query));
    assertThat(answer).isNotDone();
    three.time.advance(Duration.ofSeconds(1));

    assertThat(answer).isCompletedWithValue(first);
    assertThat(any.toServer(three.routedCall(true).asQuery(query))).isCompletedWithValue(first);
  }

  /// Starts a blocking query that its only server ends after a minute, for lack of a leader.
  private CompletableFuture<Bytes> waitUntilTheLeaderIsLost(UnaryOperator<RoutedCall> change) {
    cluster.server("s1", "dc1");
    var parked = new CompletableFuture<Bytes>();
    cluster.answers.put("s1", () -> parked);
    RoutedCall call =
        new RoutedCall("api", Bytes.EMPTY, true, Duration.ofMinutes(5), cluster.time.nanos())
            .asQuery(new RoutedCall.Query(true, () -> Bytes.EMPTY, _ -> false));
    CompletableFuture<Bytes> answer = router.toServer(change.apply(call));
    cluster.time.advance(Duration.ofMinutes(1));
    cluster.fails("s1", Reason.NO_LEADER);
    parked.completeExceptionally(new RpcException(Reason.NO_LEADER, "as the test says"));
    return answer;
  }

  @Test
  void aQueryLeavesAFrozenLeaderAsSoonAsAnotherOneIsReported() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    any.leaderReported(server -> server.id().equals("s1"));
    var frozen = new CompletableFuture<Bytes>();
    three.answers.put("s1", () -> frozen);
    var query = new RoutedCall.Query(true, () -> Bytes.EMPTY, _ -> false);
    CompletableFuture<Bytes> answer = any.toServer(three.routedCall(true).asQuery(query));
    assertThat(answer).isNotDone();

    any.leaderReported(server -> server.id().equals("s2"));

    assertThat(answer).isCompletedWithValue(Bytes.utf8("s2"));
    assertThat(frozen).isCancelled();
  }

  @Test
  void anAgentOfALargeClusterLeavesAServerThatHasLedAndLostTheLeadership() {
    FakeCluster three = threeServers();
    three.agents = 5_000;
    Router any = three.router(1, 100);
    String own = any.toServer(three.routedCall(true)).join().toUtf8();
    Predicate<ServerInfo> isOwn = server -> server.id().equals(own);
    any.leaderReported(isOwn.negate());
    three.answers.put(own, CompletableFuture::new);
    var query = new RoutedCall.Query(true, () -> Bytes.EMPTY, _ -> false);
    CompletableFuture<Bytes> waiting = any.toServer(three.routedCall(true).asQuery(query));
    any.leaderReported(isOwn);
    assertThat(waiting).isNotDone();

    any.leaderReported(isOwn.negate());

    assertThat(waiting).isCompleted();
  }

  @Test
  void anAgentOfALargeClusterSendsNoFurtherWriteToAFormerLeader() {
    FakeCluster three = threeServers();
    three.agents = 5_000;
    Router any = three.router(1, 100);
    String own = any.toServer(three.routedCall(true)).join().toUtf8();
    any.leaderReported(server -> server.id().equals(own));
    three.answers.put(own, CompletableFuture::new);

    any.leaderReported(server -> !server.id().equals(own));

    assertThat(any.toServer(three.routedCall(false))).isCompleted();
  }

  @Test
  void aBlockingQueryOutlastsASlowElection() {
    CompletableFuture<Bytes> answer = waitUntilTheLeaderIsLost(call -> call);

    cluster.time.advance(Duration.ofSeconds(2));
    cluster.answers.put("s1", () -> CompletableFuture.completedFuture(Bytes.utf8("changed")));
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(answer).isCompletedWithValue(Bytes.utf8("changed"));
  }

  @Test
  void aBlockingQueryFailsIfNoLeaderIsElectedInTime() {
    CompletableFuture<Bytes> answer = waitUntilTheLeaderIsLost(call -> call);

    cluster.time.advance(FakeCluster.HOLD.plusSeconds(1));

    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void aBlockingQueryThatIsNotHeldFailsWithTheLeader() {
    assertThat(waitUntilTheLeaderIsLost(RoutedCall::withoutWaiting)).isCompletedExceptionally();
  }

  @Test
  void retriesLessOftenInALargeCluster() {
    cluster.server("s1", "dc1");
    cluster.fails("s1", Reason.UNREACHABLE);

    assertThat(attemptsInACluster(100)).isGreaterThan(15);
    assertThat(attemptsInACluster(5_000)).isBetween(5, 9);
  }

  private int attemptsInACluster(int agents) {
    cluster.agents = agents;
    cluster.asked.clear();
    CompletableFuture<Bytes> answer = router.toServer(cluster.routedCall(true));
    cluster.time.advance(FakeCluster.HOLD);
    assertThat(answer).isCompletedExceptionally();
    return cluster.asked.size();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leavesASlowServerUnlessTheCallWasMeantToWait(boolean waits) {
    cluster.server("s1", "dc1");
    cluster.server("s2", "dc1");
    Bytes first = router.toServer(cluster.routedCall(true)).join();
    var late = new CompletableFuture<Bytes>();
    cluster.answers.put(first.toUtf8(), () -> late);
    var slow =
        router.toServer(
            new RoutedCall(
                "api", Bytes.EMPTY, true, Duration.ofMinutes(1), router.nanos(), _ -> !waits));

    cluster.time.advance(Duration.ofSeconds(2));
    late.complete(first);

    assertThat(slow).isCompletedWithValue(first);
    assertThat(router.toServer(cluster.routedCall(true)).join().equals(first)).isEqualTo(waits);
  }

  @Test
  void waitsForALeader() {
    cluster.server("s2", "dc1");
    CompletableFuture<Optional<Bytes>> answer = router.toLeader(cluster.routedCall(false));

    cluster.time.advance(Duration.ofSeconds(3));
    assertThat(answer).isNotDone();

    cluster.leader = Optional.of("s2");
    cluster.time.advance(Duration.ofMillis(30));
    assertThat(answer.join()).contains(Bytes.utf8("s2"));
  }

  @Test
  void continuesHeldRequestsAsSoonAsALeaderIsReady() {
    cluster.server("s2", "dc1");
    CompletableFuture<Optional<Bytes>> answer = router.toLeader(cluster.routedCall(false));
    var held = new CompletableFuture<Boolean>();
    assertThat(router.hold(OTHER, router.nanos(), () -> held.complete(true))).isTrue();
    cluster.leader = Optional.of("s2");

    cluster.leaderReady.run();
    cluster.time.advance(Duration.ZERO);

    assertThat(answer).isCompletedWithValue(Optional.of(Bytes.utf8("s2")));
    assertThat(held).isDone();
  }

  @SeededTest
  void aQuietAgentOfASmallClusterStaysWithTheReportedLeader(Gen gen) {
    FakeCluster three = threeServers();
    Router any = three.router(gen.number(), 100);

    for (String leader : List.of("s2", "s3")) {
      any.leaderReported(server -> server.id().equals(leader));
      any.leaderReported(server -> server.id().equals("unknown"));
      assertThat(serversOverTime(three, any, 1)).containsExactly(leader);
    }
  }

  @Test
  void anAgentOfALargeClusterIgnoresTheLeader() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    any.leaderReported(server -> server.id().equals("s2"));

    three.agents = ServerSelector.SMALL_CLUSTER + 1;

    assertThat(serversOverTime(three, any, 1)).hasSize(3);
  }

  @Test
  void aBusyAgentIgnoresTheLeaderUntilItIsQuiet() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    any.leaderReported(server -> server.id().equals("s2"));

    assertThat(serversOverTime(three, any, ServerSelector.MAX_QUIET_CALLS + 1)).hasSize(3);

    three.time.advance(Duration.ofMinutes(10));
    any.leaderReported(server -> server.id().equals("s2"));
    assertThat(serversOverTime(three, any, 1)).containsExactly("s2");
  }

  @Test
  void doesNotReturnToALeaderThatItCannotReach() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    three.fails("s2", Reason.UNREACHABLE);

    for (int i = 0; i < 5; i++) {
      any.leaderReported(server -> server.id().equals("s2"));
      assertThat(any.toServer(three.routedCall(true))).isCompleted();
    }

    assertThat(three.asked).containsOnlyOnce("s2");
  }

  @Test
  void retriesAnUnreachableLeaderAtFewerThanTwoThirdsOfTheShuffles() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100);
    three.fails("s2", Reason.UNREACHABLE);
    any.leaderReported(server -> server.id().equals("s2"));

    for (int i = 0; i < 10; i++) {
      assertThat(serversOverTime(three, any, 1)).doesNotContain("s2");
    }

    int shuffles = 10 * 60 * 2 / 5; // in ten hours
    assertThat(three.asked).filteredOn("s2"::equals).hasSizeLessThan(shuffles * 2 / 3);
  }

  /// Returns the servers that answer within an hour.
  private static Set<String> serversOverTime(FakeCluster three, Router any, int callsEachTime) {
    Set<String> answered = new HashSet<>();
    for (int time = 0; time < 30; time++) {
      for (int call = 0; call < callsEachTime; call++) {
        answered.add(any.toServer(three.routedCall(true)).join().toUtf8());
      }
      three.time.advance(Duration.ofMinutes(2));
    }
    return answered;
  }

  @Test
  void callsTheNextLeaderIfAServerIsNotTheLeader() {
    cluster.server("s2", "dc1");
    cluster.fails("s1", Reason.NO_LEADER);
    cluster.leader = Optional.of("s1");
    CompletableFuture<Optional<Bytes>> answer = router.toLeader(cluster.routedCall(false));

    cluster.leader = Optional.of("s2");
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(answer.join()).contains(Bytes.utf8("s2"));
  }

  @Test
  void claimsToKnowNoServerOnlyIfNoneIsAlive() {
    cluster.server("s2", "dc1");
    cluster.fails("s2", Reason.LOST);
    assertThat(errorOfACall()).isEqualTo("rpc error: no server answered: as the test says");
    cluster.fails("s2", Reason.NO_LEADER);
    assertThat(errorOfACall()).isEqualTo("No cluster leader");
    cluster.dead("s2");
    assertThat(errorOfACall()).isEqualTo("No known Consul servers");
  }

  private String errorOfACall() {
    CompletableFuture<String> error =
        router
            .toServer(cluster.routedCall(true))
            .handle((_, failure) -> AsyncErrors.cause(failure).getMessage());
    cluster.time.advance(FakeCluster.HOLD);
    return error.getNow("no answer");
  }

  @Test
  void failsAfterTheHoldTimeout() {
    CompletableFuture<Optional<Bytes>> answer = router.toLeader(cluster.routedCall(false));

    cluster.time.advance(FakeCluster.HOLD);

    assertThat(kind(answer)).isEqualTo(ErrorKind.NO_LEADER);
  }

  @Test
  void doesNotRepeatACallWhoseAnswerWasLost() {
    cluster.fails("s1", Reason.LOST);
    cluster.leader = Optional.of("s1");

    CompletableFuture<Optional<Bytes>> answer = router.toLeader(cluster.routedCall(false));
    cluster.time.advance(Duration.ofMinutes(1));

    assertThat(kind(answer)).isEqualTo(ErrorKind.UNKNOWN_OUTCOME);
    assertThat(cluster.asked).containsExactly("s1");
  }

  @SeededTest
  void repeatsAnIdempotentCallOnAnotherServer(Gen gen) {
    FakeCluster three = threeServers();
    Router any = three.router(gen.number(), 100);
    three.fails("s1", Reason.LOST);
    three.fails("s2", Reason.UNREACHABLE);

    assertThat(any.toServer(three.routedCall(true)).join()).isEqualTo(Bytes.utf8("s3"));

    // From now on the one that answered is asked first.
    three.asked.clear();
    assertThat(any.toServer(three.routedCall(true)).join()).isEqualTo(Bytes.utf8("s3"));
    assertThat(three.asked).containsExactly("s3");
  }

  @Test
  void skipsFailedServers() {
    FakeCluster three = threeServers();
    three.dead("s1");
    three.dead("s3");
    Router any = three.router(1, 100);

    assertThat(any.toServer(three.routedCall(true)).join()).isEqualTo(Bytes.utf8("s2"));
    assertThat(three.asked).containsExactly("s2");
  }

  @Test
  void waitsForAServer() {
    CompletableFuture<Bytes> answer = router.toServer(cluster.routedCall(true));
    cluster.time.advance(Duration.ofSeconds(2));

    cluster.server("s1", "dc1");
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(answer.join()).isEqualTo(Bytes.utf8("s1"));
  }

  @Test
  void callsServersOfTheGivenDatacenter() {
    cluster.server("s1", "dc1");
    cluster.server("far", "dc2");

    assertThat(router.knows("dc2")).isTrue();
    assertThat(router.knows("dc3")).isFalse();
    assertThat(router.toDatacenter("dc2", cluster.routedCall(true)).join())
        .isEqualTo(Bytes.utf8("far"));
  }

  @Test
  void cancelsTheCallWithItsFuture() {
    CompletableFuture<Bytes> open = new CompletableFuture<>();
    cluster.server("s1", "dc1");
    cluster.answers.put("s1", () -> open);
    CompletableFuture<Bytes> answer = router.toServer(cluster.routedCall(true));

    answer.cancel(false);

    assertThat(open).isCancelled();
  }

  @Test
  void refusesCallsWhenTooManyAreWaiting() {
    Router full = cluster.router(1, 2);
    List<CompletableFuture<Optional<Bytes>>> held =
        List.of(full.toLeader(cluster.routedCall(false)), full.toLeader(cluster.routedCall(false)));

    assertThat(kind(full.toLeader(cluster.routedCall(false)))).isEqualTo(ErrorKind.OVERLOADED);

    cluster.leads = true;
    cluster.time.advance(Duration.ofSeconds(1));
    assertThat(held).allSatisfy(one -> assertThat(one.join()).isEmpty());
    assertThat(full.toLeader(cluster.routedCall(false)).join()).isEmpty();
  }

  @SeededTest
  void usesAllServersOverTime(Gen gen) {
    FakeCluster three = threeServers();
    Router any = three.router(gen.number(), 100);
    Set<Bytes> answered = new HashSet<>();

    for (int minute = 0; minute < 120; minute++) {
      answered.add(any.toServer(three.routedCall(true)).join());
      three.time.advance(Duration.ofMinutes(1));
    }

    assertThat(answered).hasSize(3);
  }

  @Test
  void holdsTheRequestOfASecondCallerWhenOneHasTakenAllItCan() {
    assertThat(IntStream.range(0, 100).filter(_ -> !router.toLeader(callOf(NOISY)).isDone()))
        .hasSize(88);
    assertThat(router.hold(NOISY, router.nanos(), () -> {})).isFalse();

    CompletableFuture<Optional<Bytes>> other = router.toLeader(callOf(OTHER));
    cluster.leads = true;
    cluster.time.advance(Duration.ofSeconds(2));

    assertThat(other).isCompletedWithValue(Optional.empty());
    assertThat(router.waitingPlaces("").usedBytes()).isZero();
  }

  private RoutedCall callOf(CallerId caller) {
    return new RoutedCall(
        "api", Bytes.EMPTY, false, Duration.ofMinutes(1), router.nanos(), _ -> false, () -> caller);
  }

  private static FakeCluster threeServers() {
    FakeCluster three = new FakeCluster();
    three.server("s1", "dc1");
    three.server("s2", "dc1");
    three.server("s3", "dc1");
    return three;
  }

  private static ErrorKind kind(CompletableFuture<?> answer) {
    try {
      Object found = answer.getNow(null);
      throw new AssertionError("answered with " + found);
    } catch (CompletionException e) {
      return ((ApiException) requireNonNull(e.getCause())).kind();
    }
  }
}
