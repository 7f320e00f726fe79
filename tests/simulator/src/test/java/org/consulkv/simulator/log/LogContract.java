package org.consulkv.simulator.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.LogStatus.Role;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.Startup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The behaviour of [ReplicatedLog] that a server can observe. It runs against Ratis and against
/// the model, so that they cannot drift apart. When you teach the model something, add it here.
abstract class LogContract {
  /// Long timeouts, so that a busy machine causes no election.
  static final int RAFT_MULTIPLIER = 10;

  private static final List<String> IDS = List.of("a", "b", "c");

  final Map<String, Server> running = new TreeMap<>();

  /// @param notifications of its leadership listener
  record Server(
      String id, ReplicatedLog<Integer> log, Commands state, List<Boolean> notifications) {}

  /// Starts a log that keeps no entries before a snapshot, and takes one only on request.
  abstract ReplicatedLog<Integer> open(String id, List<Peer> initialMembers, Commands state);

  abstract String address(String id);

  /// Cuts or restores all links of a server.
  abstract void setIsolated(String id, boolean isIsolated);

  abstract void await(String what, BooleanSupplier condition);

  @AfterEach
  void stopServers() {
    List.copyOf(running.values()).forEach(this::stop);
  }

  @Test
  void appliesCommandsInTheOrderOfTheirProposalsOnAllServers() {
    Server leader = startCluster();
    List<String> commands = IntStream.range(0, 30).mapToObj(Integer::toString).toList();

    var outcomes = commands.stream().map(command -> propose(leader, command)).toList();

    assertThat(outcomes.stream().map(it -> result(it).toString())).isEqualTo(commands);
    assertThat(leader.state().applied()).isEqualTo(commands);
    awaitEverywhere(commands);
  }

  @Test
  void refusesCommandsWithoutAnEffect() {
    Server leader = startCluster();
    Server follower = followers(leader).getFirst();
    var tooLong = Bytes.owning(new byte[LogLimits.DEFAULT_COMMAND_BYTES + 1]);

    assertThat(failure(leader.log().propose(tooLong))).isEqualTo(Reason.TOO_LARGE);
    assertThat(failure(propose(follower, "on a follower"))).isEqualTo(Reason.NO_LEADER);
    stop(follower);
    assertThat(failure(propose(follower, "on a closed log"))).isEqualTo(Reason.NO_LEADER);
    write(leader, "accepted");
    awaitEverywhere(List.of("accepted"));
  }

  @Test
  void aFollowerHasAllAcknowledgedCommandsAfterABarrier() {
    Server leader = startCluster();
    Server follower = followers(leader).getFirst();
    write(leader, "x");

    result(follower.log().readBarrier());

    assertThat(follower.state().applied()).containsExactly("x");
    assertThat(follower.log().health().startup()).isEqualTo(Startup.CONFIRMED);
    assertThat(result(follower.log().tryReadBarrier())).isTrue();
  }

  @Test
  void anAppliedIndexIsReachedOnOtherServers() {
    Server leader = startCluster();
    Server follower = followers(leader).getFirst();
    write(leader, "x");
    long index = leader.log().appliedIndex();

    result(follower.log().reached(index));
    assertThat(follower.state().applied()).containsExactly("x");
    CompletableFuture<Void> next = follower.log().reached(index + 1);
    assertThat(next).isNotDone();
    write(leader, "y");
    result(next);
  }

  @Test
  void reportsTheStatusOfASoleVoter() {
    start("a", List.of(peer("a", true)));
    Server leader = awaitLeader(running.values());
    write(leader, "x");
    await("the status has the command", () -> leader.log().status().appliedIndex() == 2);

    assertThat(leader.log().status())
        .isEqualTo(
            new LogStatus(
                "a",
                Role.LEADER,
                Optional.of("a"),
                List.of(peer("a", true)),
                1,
                1,
                2,
                1,
                2,
                2,
                0,
                0,
                0,
                Duration.ZERO));
    assertThat(leader.log().appliedIndex()).isEqualTo(1);
    assertThat(leader.state().term()).isEqualTo(1);
    assertThat(leader.log().readBarrier()).isCompleted();
    assertThat(failure(leader.log().membership().remove("a"))).isEqualTo(Reason.REFUSED);
    assertThat(failure(leader.log().membership().transferLeadership(""))).isEqualTo(Reason.REFUSED);
  }

  @Test
  void aNewLeaderIsAnnouncedWithAllCommandsAndALaterTerm() {
    Server first = startCluster();
    write(first, "x");
    awaitEverywhere(List.of("x"));
    long term = first.log().status().term();
    Set<String> announced = ConcurrentHashMap.newKeySet();
    followers(first).forEach(it -> it.log().onLeaderReady(() -> announced.add(it.id())));

    stop(first);
    Server next = awaitLeader(running.values());

    assertThat(next.state().term()).isGreaterThan(term).isEqualTo(next.log().status().term());
    assertThat(next.notifications()).containsExactly(true);
    assertThat(next.log().timeWithoutLeader(term, next.state().term())).isPositive();
    await("both servers announce the leader", () -> announced.size() == 2);
    var late = new CompletableFuture<Boolean>();
    next.log().onLeadership(late::complete);
    assertThat(result(late)).isTrue();
  }

  @Test
  void anIsolatedLeaderAcceptsACommandThatIsLost() {
    Server old = startCluster();
    write(old, "before");
    setIsolated(old.id(), true);

    CompletableFuture<Integer> lost = propose(old, "lost");
    assertThat(lost).isNotDone();
    assertThat(failure(old.log().readBarrier())).isEqualTo(Reason.NO_LEADER);
    assertThat(failure(lost)).isEqualTo(Reason.UNKNOWN);
    await("the old leader is notified", () -> !old.notifications().getLast());
    assertThat(old.log().leader()).isEmpty();

    write(awaitLeader(followers(old)), "after");
    setIsolated(old.id(), false);
    awaitEverywhere(List.of("before", "after"));
  }

  @Test
  void aCommandIsCommittedAfterItsProposalHasFailed() {
    Server leader = startCluster();
    List<Server> followers = followers(leader);
    followers.forEach(it -> setIsolated(it.id(), true));

    assertThat(failure(propose(leader, "late"))).isEqualTo(Reason.UNKNOWN);
    stop(followers.getLast());
    setIsolated(followers.getFirst().id(), false);

    awaitEverywhere(List.of("late"));
  }

  @Test
  void anIsolatedFollowerForgetsItsLeaderAndDoesNotDeposeIt() {
    Server leader = startCluster();
    Server follower = followers(leader).getFirst();
    long term = leader.log().status().term();

    setIsolated(follower.id(), true);
    await("the follower has no leader", () -> follower.log().leader().isEmpty());
    write(leader, "x");

    assertThat(follower.log().lastContact())
        .isGreaterThan(RatisLogConfig.heartbeatInterval(RAFT_MULTIPLIER));
    assertThat(failure(follower.log().tryReadBarrier())).isEqualTo(Reason.NO_LEADER);
    setIsolated(follower.id(), false);
    awaitEverywhere(List.of("x"));
    assertThat(follower.log().status().term()).isEqualTo(term);
  }

  /// Ratis purges only closed segments, and closes one when the term changes.
  @Test
  void aFollowerInstallsASnapshotIfItsEntriesArePurged() {
    Server first = startCluster();
    Server absent = followers(first).getFirst();
    stop(absent);
    write(first, "x");
    result(first.log().membership().transferLeadership(""));
    Server leader = awaitLeader(followers(first));
    write(leader, "y");
    result(leader.log().compact());
    write(leader, "z");

    Server returned = start(absent.id(), List.of());

    awaitEverywhere(List.of("x", "y", "z"));
    assertThat(returned.state().wasRestored()).isTrue();
    assertThat(returned.state().term()).isEqualTo(leader.state().term());
  }

  @Test
  void aRestartedServerHasItsSnapshotButNoConfirmationWithoutAMajority() {
    Server leader = startCluster();
    write(leader, "x");
    result(leader.log().compact());
    write(leader, "y");
    stopServers();

    Server alone = start(leader.id(), List.of());
    await("the files are loaded", () -> !alone.log().health().startup().isLoading());

    assertThat(alone.state().applied()).startsWith("x");
    assertThat(alone.log().health().startup()).isNotEqualTo(Startup.CONFIRMED);
    assertThat(alone.log().lastContact()).isGreaterThanOrEqualTo(Duration.ofDays(365));
    assertThat(failure(alone.log().readBarrier())).isEqualTo(Reason.NO_LEADER);
    IDS.stream().filter(id -> !id.equals(alone.id())).forEach(id -> start(id, members()));
    awaitEverywhere(List.of("x", "y"));
    await("it is confirmed", () -> alone.log().health().startup().equals(Startup.CONFIRMED));
  }

  @Test
  void transfersLeadershipWithoutAnUnknownOutcome() {
    Server old = startCluster();
    Server target = followers(old).getLast();
    LogMembership membership = old.log().membership();
    assertThat(failure(membership.transferLeadership("nobody"))).isEqualTo(Reason.REFUSED);

    CompletableFuture<Integer> before = propose(old, "before");
    CompletableFuture<Void> transfer = membership.transferLeadership(target.id());
    CompletableFuture<Integer> during = propose(old, "during");

    result(transfer);
    assertThat(result(before)).isZero();
    assertThat(failure(during)).isEqualTo(Reason.NO_LEADER);
    assertThat(awaitLeader(running.values())).isEqualTo(target);
    assertThat(failure(membership.remove(target.id()))).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void addsPromotesAndRemovesServersOneAtATime() {
    start("a", List.of(peer("a", true)));
    Server first = awaitLeader(running.values());
    LogMembership membership = first.log().membership();
    write(first, "x");

    CompletableFuture<Void> added = membership.put(peer("b", false));
    assertThat(membership.isChanging()).isTrue();
    assertThat(failure(membership.put(peer("c", true)))).isEqualTo(Reason.CHANGING);
    Server second = start("b", List.of());
    result(added);
    awaitEverywhere(List.of("x"));
    assertThat(failure(membership.put(peer("a", false)))).isEqualTo(Reason.REFUSED);

    result(membership.put(peer("b", true)));
    assertThat(first.log().status().peers())
        .containsExactlyInAnyOrder(peer("a", true), peer("b", true));

    result(membership.remove("a"));
    write(awaitLeader(List.of(second)), "y");
    assertThat(second.log().status().peers()).containsExactly(peer("b", true));
  }

  private Server startCluster() {
    IDS.forEach(id -> start(id, members()));
    Server leader = awaitLeader(running.values());
    Optional<String> known = Optional.of(leader.id());
    await(
        "all servers follow " + leader.id(),
        () ->
            running.values().stream()
                .allMatch(it -> it.log().leader().equals(known) && it.log().appliedIndex() >= 0));
    return leader;
  }

  private List<Peer> members() {
    return IDS.stream().map(id -> peer(id, true)).toList();
  }

  private Peer peer(String id, boolean voter) {
    return new Peer(id, address(id), voter);
  }

  private Server start(String id, List<Peer> initialMembers) {
    var state = new Commands();
    var server =
        new Server(id, open(id, initialMembers, state), state, new CopyOnWriteArrayList<>());
    server.log().onLeadership(server.notifications()::add);
    running.put(id, server);
    return server;
  }

  private void stop(Server server) {
    running.remove(server.id());
    server.log().close();
  }

  private Server awaitLeader(Collection<Server> candidates) {
    List<Server> leaders = new ArrayList<>();
    Predicate<Server> leads =
        it -> it.log().leads() && !it.notifications().isEmpty() && it.notifications().getLast();
    await("a server leads", () -> leaders.addAll(candidates.stream().filter(leads).toList()));
    return leaders.getFirst();
  }

  private List<Server> followers(Server leader) {
    return running.values().stream().filter(it -> !it.id().equals(leader.id())).toList();
  }

  private void awaitEverywhere(List<String> commands) {
    await(
        "all servers have " + commands,
        () -> running.values().stream().allMatch(it -> it.state().applied().equals(commands)));
  }

  private static CompletableFuture<Integer> propose(Server server, String command) {
    return server.log().propose(Bytes.utf8(command));
  }

  private void write(Server leader, String command) {
    result(propose(leader, command));
  }

  private <T> T result(CompletableFuture<T> future) {
    await("a future completes", future::isDone);
    return future.join();
  }

  private Reason failure(CompletableFuture<?> future) {
    await("a future fails", future::isDone);
    return ((LogException) future.exceptionNow()).reason();
  }
}
