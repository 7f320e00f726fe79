package org.consulkv.routing.router;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.routing.router.RoutedCall.Trait.BLOCKS;
import static org.consulkv.routing.router.RoutedCall.Trait.IDEMPOTENT;
import static org.consulkv.routing.router.RoutedCall.Trait.INDIRECT;
import static org.consulkv.routing.router.RoutedCall.Trait.QUERY;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.Router.Leadership;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Destination;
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
  private final Router client = cluster.router(1, 100, Leadership.NONE);

  @Test
  void callsTheLeader() {
    cluster.server("s2", "dc1");
    cluster.leader = Optional.of("s2");

    assertThat(FakeRequest.write().toLeader(router).join()).isEqualTo(Bytes.utf8("s2"));
  }

  @Test
  void leavesTheRequestToThisAgentIfItIsTheLeader() {
    cluster.leads = true;

    assertThat(FakeRequest.write().toLeader(router).join()).isEqualTo(FakeRequest.HERE);
    assertThat(cluster.asked).isEmpty();
  }

  @Test
  void keepsPlacesForThisDatacenterWhileAnotherIsDown() {
    for (int i = 0; i < 88; i++) {
      assertThat(FakeRequest.of(QUERY).toDatacenter(router, "dc2")).isNotDone();
    }
    assertThat(FakeRequest.of(QUERY).toDatacenter(router, "dc2")).isCompletedExceptionally();
    assertThat(FakeRequest.write().toLeader(router)).isNotDone();
  }

  @Test
  void keepsPlacesForAThirdDatacenterWhileAnotherIsDown() {
    for (int i = 0; i < 100; i++) {
      var _ = FakeRequest.of(QUERY).toDatacenter(router, "dc2");
    }

    assertThat(FakeRequest.of(QUERY).toDatacenter(router, "dc3")).isNotDone();
  }

  @Test
  void aMethodThatNoServerHasIsNoOutage() {
    cluster.server("s1", "dc1");
    cluster.answers.put("s1", () -> CompletableFuture.failedFuture(RpcMethods.missing("")));

    assertThat(FakeRequest.of(QUERY).withoutWaiting().toServer(client)).isCompletedExceptionally();
    assertThat(client.serversInReach()).isTrue();
  }

  @Test
  void failuresOfIndirectCallsDoNotMoveTheOthers() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
    Bytes first = FakeRequest.of(QUERY).toServer(any).join();
    List.of("s1", "s2", "s3").forEach(name -> three.fails(name, Reason.LOST));
    three.answers.put(
        "s" + (first.toUtf8().equals("s1") ? 2 : 1),
        () -> CompletableFuture.completedFuture(Bytes.EMPTY));

    assertThat(FakeRequest.of(IDEMPOTENT, INDIRECT).toServer(any)).isCompleted();

    three.answers.put(first.toUtf8(), () -> CompletableFuture.completedFuture(first));
    assertThat(FakeRequest.of(QUERY).toServer(any)).isCompletedWithValue(first);
  }

  @Test
  void usesTheAnswerOfAServerWithoutALeaderIfTheOthersHang() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
    Bytes first = FakeRequest.of(QUERY).toServer(any).join();
    three.answers.replaceAll(
        (name, answer) -> name.equals(first.toUtf8()) ? answer : CompletableFuture::new);

    CompletableFuture<Bytes> answer = FakeRequest.of(QUERY).answeredWithoutLeader().toServer(any);
    assertThat(answer).isNotDone();
    three.time.advance(Duration.ofSeconds(1));

    assertThat(answer).isCompletedWithValue(first);
    assertThat(FakeRequest.of(QUERY).answeredWithoutLeader().toServer(any))
        .isCompletedWithValue(first);
  }

  /// Starts a blocking query that its only server ends after a minute, for lack of a leader.
  private CompletableFuture<Bytes> waitUntilTheLeaderIsLost(FakeRequest call) {
    cluster.server("s1", "dc1");
    var parked = new CompletableFuture<Bytes>();
    cluster.answers.put("s1", () -> parked);
    CompletableFuture<Bytes> answer = call.toServer(client);
    cluster.time.advance(Duration.ofMinutes(1));
    cluster.fails("s1", Reason.NO_LEADER);
    parked.completeExceptionally(new RpcException(Reason.NO_LEADER, "as the test says"));
    return answer;
  }

  @Test
  void aQueryLeavesAFrozenLeaderAsSoonAsAnotherOneIsReported() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
    any.leaderReported(server -> server.id().equals("s1"));
    var frozen = new CompletableFuture<Bytes>();
    three.answers.put("s1", () -> frozen);
    CompletableFuture<Bytes> answer = FakeRequest.of(QUERY, BLOCKS).toServer(any);
    assertThat(answer).isNotDone();

    any.leaderReported(server -> server.id().equals("s2"));

    assertThat(answer).isCompletedWithValue(Bytes.utf8("s2"));
    assertThat(frozen).isCancelled();
  }

  @Test
  void anAgentOfALargeClusterLeavesAServerThatHasLedAndLostTheLeadership() {
    FakeCluster three = threeServers();
    three.agents = 5_000;
    Router any = three.router(1, 100, Leadership.NONE);
    String own = FakeRequest.of(QUERY).toServer(any).join().toUtf8();
    Predicate<ServerInfo> isOwn = server -> server.id().equals(own);
    any.leaderReported(isOwn.negate());
    three.answers.put(own, CompletableFuture::new);
    CompletableFuture<Bytes> waiting = FakeRequest.of(QUERY, BLOCKS).toServer(any);
    any.leaderReported(isOwn);
    assertThat(waiting).isNotDone();

    any.leaderReported(isOwn.negate());

    assertThat(waiting).isCompleted();
  }

  @Test
  void anAgentOfALargeClusterSendsNoFurtherWriteToAFormerLeader() {
    FakeCluster three = threeServers();
    three.agents = 5_000;
    Router any = three.router(1, 100, Leadership.NONE);
    String own = FakeRequest.of(QUERY).toServer(any).join().toUtf8();
    any.leaderReported(server -> server.id().equals(own));
    three.answers.put(own, CompletableFuture::new);

    any.leaderReported(server -> !server.id().equals(own));

    assertThat(FakeRequest.write().toServer(any)).isCompleted();
  }

  @Test
  void aBlockingQueryOutlastsASlowElection() {
    CompletableFuture<Bytes> answer = waitUntilTheLeaderIsLost(FakeRequest.of(QUERY, BLOCKS));

    cluster.time.advance(Duration.ofSeconds(2));
    cluster.answers.put("s1", () -> CompletableFuture.completedFuture(Bytes.utf8("changed")));
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(answer).isCompletedWithValue(Bytes.utf8("changed"));
  }

  @Test
  void aBlockingQueryFailsIfNoLeaderIsElectedInTime() {
    CompletableFuture<Bytes> answer = waitUntilTheLeaderIsLost(FakeRequest.of(QUERY, BLOCKS));

    cluster.time.advance(FakeCluster.HOLD.plusSeconds(1));

    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void aBlockingQueryThatIsNotHeldFailsWithTheLeader() {
    assertThat(waitUntilTheLeaderIsLost(FakeRequest.of(QUERY, BLOCKS).withoutWaiting()))
        .isCompletedExceptionally();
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
    CompletableFuture<Bytes> answer = FakeRequest.of(QUERY).toServer(client);
    cluster.time.advance(FakeCluster.HOLD);
    assertThat(answer).isCompletedExceptionally();
    return cluster.asked.size();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leavesASlowServerUnlessTheCallWasMeantToWait(boolean waits) {
    cluster.server("s1", "dc1");
    cluster.server("s2", "dc1");
    Bytes first = FakeRequest.of(QUERY).toServer(client).join();
    var late = new CompletableFuture<Bytes>();
    cluster.answers.put(first.toUtf8(), () -> late);
    var slow = FakeRequest.of(QUERY).dueAtOnce(!waits).toServer(client);

    cluster.time.advance(Duration.ofSeconds(2));
    late.complete(first);

    assertThat(slow).isCompletedWithValue(first);
    assertThat(FakeRequest.of(QUERY).toServer(client).join().equals(first)).isEqualTo(waits);
  }

  @Test
  void waitsForALeader() {
    cluster.server("s2", "dc1");
    CompletableFuture<Bytes> answer = FakeRequest.write().toLeader(router);

    cluster.time.advance(Duration.ofSeconds(3));
    assertThat(answer).isNotDone();

    cluster.leader = Optional.of("s2");
    cluster.time.advance(Duration.ofMillis(30));
    assertThat(answer.join()).isEqualTo(Bytes.utf8("s2"));
  }

  @Test
  void aStartingServerLooksForALeaderLessOften() {
    cluster.isStarting = true;
    cluster.server("s2", "dc1");
    CompletableFuture<Bytes> answer = FakeRequest.write().toLeader(router);
    cluster.time.advance(Duration.ofSeconds(3));
    int before = cluster.leaderLookups;

    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(answer).isNotDone();
    assertThat(cluster.leaderLookups - before).isBetween(1, 15);
  }

  @Test
  void continuesHeldRequestsAsSoonAsALeaderIsReady() {
    cluster.server("s2", "dc1");
    CompletableFuture<Bytes> answer = FakeRequest.write().toLeader(router);
    cluster.leader = Optional.of("s2");

    cluster.leaderReady.run();
    cluster.time.advance(Duration.ZERO);

    assertThat(answer).isCompletedWithValue(Bytes.utf8("s2"));
  }

  @SeededTest
  void aQuietAgentOfASmallClusterStaysWithTheReportedLeader(Gen gen) {
    FakeCluster three = threeServers();
    Router any = three.router(gen.number(), 100, Leadership.NONE);

    for (String leader : List.of("s2", "s3")) {
      any.leaderReported(server -> server.id().equals(leader));
      any.leaderReported(server -> server.id().equals("unknown"));
      assertThat(serversOverTime(three, any, 1)).containsExactly(leader);
    }
  }

  @Test
  void anAgentOfALargeClusterIgnoresTheLeader() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
    any.leaderReported(server -> server.id().equals("s2"));

    three.agents = ServerSelector.SMALL_CLUSTER + 1;

    assertThat(serversOverTime(three, any, 1)).hasSize(3);
  }

  @Test
  void aBusyAgentIgnoresTheLeaderUntilItIsQuiet() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
    any.leaderReported(server -> server.id().equals("s2"));

    assertThat(serversOverTime(three, any, ServerSelector.MAX_QUIET_CALLS + 1)).hasSize(3);

    three.time.advance(Duration.ofMinutes(10));
    any.leaderReported(server -> server.id().equals("s2"));
    assertThat(serversOverTime(three, any, 1)).containsExactly("s2");
  }

  @Test
  void doesNotReturnToALeaderThatItCannotReach() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
    three.fails("s2", Reason.UNREACHABLE);

    for (int i = 0; i < 5; i++) {
      any.leaderReported(server -> server.id().equals("s2"));
      assertThat(FakeRequest.of(QUERY).toServer(any)).isCompleted();
    }

    assertThat(three.asked).containsOnlyOnce("s2");
  }

  @Test
  void retriesAnUnreachableLeaderAtFewerThanTwoThirdsOfTheShuffles() {
    FakeCluster three = threeServers();
    Router any = three.router(1, 100, Leadership.NONE);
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
        answered.add(FakeRequest.of(QUERY).toServer(any).join().toUtf8());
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
    CompletableFuture<Bytes> answer = FakeRequest.write().toLeader(router);

    cluster.leader = Optional.of("s2");
    cluster.time.advance(Duration.ofSeconds(1));

    assertThat(answer.join()).isEqualTo(Bytes.utf8("s2"));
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
        FakeRequest.of(QUERY)
            .toServer(client)
            .handle((_, failure) -> AsyncErrors.cause(failure).getMessage());
    cluster.time.advance(FakeCluster.HOLD);
    return error.getNow("no answer");
  }

  @Test
  void failsAfterTheHoldTimeout() {
    CompletableFuture<Bytes> answer = FakeRequest.write().toLeader(router);

    cluster.time.advance(FakeCluster.HOLD);

    assertThat(kind(answer)).isEqualTo(ErrorKind.NO_LEADER);
  }

  @Test
  void doesNotRepeatACallWhoseAnswerWasLost() {
    cluster.fails("s1", Reason.LOST);
    cluster.leader = Optional.of("s1");

    CompletableFuture<Bytes> answer = FakeRequest.write().toLeader(router);
    cluster.time.advance(Duration.ofMinutes(1));

    assertThat(kind(answer)).isEqualTo(ErrorKind.UNKNOWN_OUTCOME);
    assertThat(cluster.asked).containsExactly("s1");
  }

  @SeededTest
  void repeatsAnIdempotentCallOnAnotherServer(Gen gen) {
    FakeCluster three = threeServers();
    Router any = three.router(gen.number(), 100, Leadership.NONE);
    three.fails("s1", Reason.LOST);
    three.fails("s2", Reason.UNREACHABLE);

    assertThat(FakeRequest.of(QUERY).toServer(any).join()).isEqualTo(Bytes.utf8("s3"));

    // From now on the one that answered is asked first.
    three.asked.clear();
    assertThat(FakeRequest.of(QUERY).toServer(any).join()).isEqualTo(Bytes.utf8("s3"));
    assertThat(three.asked).containsExactly("s3");
  }

  @Test
  void skipsFailedServers() {
    FakeCluster three = threeServers();
    three.dead("s1");
    three.dead("s3");
    Router any = three.router(1, 100, Leadership.NONE);

    assertThat(FakeRequest.of(QUERY).toServer(any).join()).isEqualTo(Bytes.utf8("s2"));
    assertThat(three.asked).containsExactly("s2");
  }

  @Test
  void waitsForAServer() {
    CompletableFuture<Bytes> answer = FakeRequest.of(QUERY).toServer(client);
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
    assertThat(FakeRequest.of(QUERY).toDatacenter(router, "dc2").join())
        .isEqualTo(Bytes.utf8("far"));
  }

  @Test
  void cancelsTheCallWithItsFuture() {
    CompletableFuture<Bytes> open = new CompletableFuture<>();
    cluster.server("s1", "dc1");
    cluster.answers.put("s1", () -> open);
    CompletableFuture<Bytes> answer = FakeRequest.of(QUERY).toServer(client);

    answer.cancel(false);

    assertThat(open).isCancelled();
  }

  @Test
  void refusesCallsWhenTooManyAreWaiting() {
    Router full = cluster.router(1, 2);
    List<CompletableFuture<Bytes>> held =
        List.of(FakeRequest.write().toLeader(full), FakeRequest.write().toLeader(full));

    assertThat(kind(FakeRequest.write().toLeader(full))).isEqualTo(ErrorKind.OVERLOADED);

    cluster.leads = true;
    cluster.time.advance(Duration.ofSeconds(1));
    assertThat(held).allSatisfy(one -> assertThat(one.join()).isEqualTo(FakeRequest.HERE));
    assertThat(FakeRequest.write().toLeader(full).join()).isEqualTo(FakeRequest.HERE);
  }

  @SeededTest
  void usesAllServersOverTime(Gen gen) {
    FakeCluster three = threeServers();
    Router any = three.router(gen.number(), 100, Leadership.NONE);
    Set<Bytes> answered = new HashSet<>();

    for (int minute = 0; minute < 120; minute++) {
      answered.add(FakeRequest.of(QUERY).toServer(any).join());
      three.time.advance(Duration.ofMinutes(1));
    }

    assertThat(answered).hasSize(3);
  }

  @Test
  void holdsTheRequestOfASecondCallerWhenOneHasTakenAllItCan() {
    assertThat(
            IntStream.range(0, 100)
                .filter(_ -> !FakeRequest.write().by(NOISY).toLeader(router).isDone()))
        .hasSize(88);

    CompletableFuture<Bytes> other = FakeRequest.write().by(OTHER).toLeader(router);
    cluster.leads = true;
    cluster.time.advance(Duration.ofSeconds(2));

    assertThat(other).isCompletedWithValue(FakeRequest.HERE);
    assertThat(router.waitingPlaces(Destination.LEADER).usedBytes()).isZero();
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
